#!/bin/bash
# machine-image.sh PROGRAMS OUT WORK SYSTEM: an image of a system container with all that `kubeadm init` and `join` need, as LXD and Incus import it.
# PROGRAMS holds kubeadm, kubelet, kubectl, kube-apiserver, kube-controller-manager, kube-scheduler, kube-proxy, etcd, coredns and pause.
# SYSTEM is a Debian as a tar file. Root; needs jq and zstd. Nothing is installed on this machine.
set -euo pipefail
programs=$1 out=$2 work=$3 system=$4
own=$(realpath "$(dirname "$0")")/image
kubernetes=$("$programs/kubeadm" version -o short)
root=$work/image/rootfs layers=$work/layers
libraries=usr/lib/$(uname -m)-linux-gnu
mkdir -p "$root" "$layers/blobs/sha256"

# So that no file here need name a tag; inside, etcd may be another patch release.
names() { "$programs/kubeadm" config images list --kubernetes-version "$kubernetes"; }

# Settings of the container, and what the server writes into it when it makes one.
settings() {
  cp -rT --remove-destination "$own/root" "$root"
  cp -rT "$own/metadata" "$work/image"
  sed -i "s/CREATED/$(date +%s)/; s/VERSION/$kubernetes/g" "$work/image/metadata.yaml"
  install -m755 "$programs"/{kubeadm,kubelet,kubectl} -t "$root/usr/bin/"
  mkdir -p "$root/opt/cni" "$root/etc/kubernetes/manifests"
  ln -sfn /usr/lib/cni "$root/opt/cni/bin"
  sed -i "s#PAUSE#$(names | grep /pause:)#" "$root/etc/containerd/config.toml"
  chroot "$root" systemctl --quiet enable kubelet containerd pod-network
  # A container has neither disks to check nor packages to renew, and must leave the devices of its host alone.
  chroot "$root" systemctl --quiet mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer fstrim.timer e2scrub_all.timer \
    e2scrub_reap.service systemd-udevd.service systemd-udev-trigger.service systemd-udevd-kernel.socket systemd-udevd-control.socket \
    systemd-timesyncd.service systemd-binfmt.service systemd-modules-load.service
  rm -f "$root"/etc/{hostname,resolv.conf,machine-id}
  touch "$root/etc/machine-id"
}

# An OCI layout of images without a registry: blobs by their digests, and an index that names them.
blob() {
  local digest
  digest=$(sha256sum "$1" | cut -d' ' -f1)
  mv "$1" "$layers/blobs/sha256/$digest"
  echo "$digest"
}

part() { # TYPE DIGEST
  jq -n --arg t "$1" --arg d "$2" --argjson s "$(stat -c %s "$layers/blobs/sha256/$2")" '{mediaType: $t, digest: "sha256:\($d)", size: $s}'
}

# Its program has one processor, like those that systemd starts: see lab.conf.
image() { # NAME FOLDER PROGRAM
  local layer content config manifest type=application/vnd.oci.image
  tar -C "$2" --owner=0 --group=0 --sort=name -cf "$layers/layer.tar" .
  content=$(sha256sum "$layers/layer.tar" | cut -d' ' -f1)
  zstd -q -1 --rm "$layers/layer.tar"
  layer=$(blob "$layers/layer.tar.zst")
  jq -n --arg d "sha256:$content" --arg p "/usr/local/bin/$3" '{architecture: "amd64", os: "linux", rootfs: {type: "layers", diff_ids: [$d]},
    config: {Entrypoint: [$p], Env: ["PATH=/usr/local/bin:/usr/sbin:/usr/bin", "GOMAXPROCS=1", "GOGC=200"]}}' > "$layers/config"
  config=$(blob "$layers/config")
  jq -n --argjson c "$(part $type.config.v1+json "$config")" --argjson l "$(part $type.layer.v1.tar+zstd "$layer")" --arg t $type.manifest.v1+json \
    '{schemaVersion: 2, mediaType: $t, config: $c, layers: [$l]}' > "$layers/manifest"
  manifest=$(blob "$layers/manifest")
  part $type.manifest.v1+json "$manifest" | jq --arg n "$1" '. + {annotations: {"io.containerd.image.name": $n}}' >> "$layers/manifests"
}

add_libraries() { # FILES, as the Debian has them
  local library
  for library in $(chroot "$root" sh -c "ldd $1" 2> /dev/null | grep -oE '/lib[^ :]*\.so[^ :]*' | sort -u); do
    install -D "$root$(chroot "$root" readlink -f "$library")" "$work/one$library"
  done
}

one() { # NAME PROGRAM
  mkdir -p "$work/one/usr/local/bin" "$work/one/tmp"
  cp -L "$programs/$2" "$work/one/usr/local/bin/"
  # A position-independent program needs the loader, even when it is static.
  add_libraries /bin/true
  image "$1" "$work/one" "$2"
  rm -rf "$work/one"
}

# kube-proxy calls iptables, nft and conntrack, which load libraries.
proxy_tools() {
  local folder=$work/one name
  mkdir -p "$folder"/{usr/sbin,usr/bin,usr/lib64,etc,run,"$libraries"}
  for name in lib lib64 bin sbin; do ln -s "usr/$name" "$folder/$name"; done
  cp "$root"/usr/sbin/{xtables-nft-multi,nft,conntrack} "$folder/usr/sbin/"
  cp -r "$root/$libraries/xtables" "$folder/$libraries/"
  cp "$root"/etc/{protocols,services} "$folder/etc/"
  for name in ip{,6}tables{,-save,-restore}; do ln -s xtables-nft-multi "$folder/usr/sbin/$name"; done
  add_libraries "/usr/sbin/xtables-nft-multi /usr/sbin/nft /usr/sbin/conntrack /$libraries/xtables/*.so"
}

control_plane_images() {
  local name program
  proxy_tools
  one "$(names | grep /kube-proxy:)" kube-proxy
  for name in $(names | grep -v /kube-proxy:); do
    program=${name##*/}
    one "$name" "${program%:*}"
  done
  jq -s '{schemaVersion: 2, manifests: .}' "$layers/manifests" > "$layers/index.json"
  echo '{"imageLayoutVersion":"1.0.0"}' > "$layers/oci-layout"
}

# Into the tree's containerd, unpacked, by a containerd that runs here on that root.
preload() {
  local state=$work/containerd pid
  mkdir -p "$state"
  printf 'version = 2\nroot = "%s"\nstate = "%s"\ndisabled_plugins = ["io.containerd.grpc.v1.cri"]\n[grpc]\naddress = "%s"\n' \
    "$root/var/lib/containerd" "$state/state" "$state/sock" > "$state/config.toml"
  "$root/usr/bin/containerd" -c "$state/config.toml" -l warn > "$state/log" 2>&1 &
  pid=$!
  for _ in $(seq 100); do
    [ -S "$state/sock" ] && break
    sleep .1
  done
  tar -C "$layers" -c blobs index.json oci-layout |
    "$root/usr/bin/ctr" -a "$state/sock" -n k8s.io images import --snapshotter overlayfs - > /dev/null
  kill "$pid"
  wait "$pid" || true
}

tar -C "$root" --numeric-owner -xf "$system"
settings
control_plane_images
preload
# Unpacking is part of making each instance, so little is packed; one thread reads it anyway.
tar -C "$work/image" --numeric-owner --xattrs --sort=name -c metadata.yaml templates rootfs | zstd -q -1 -fo "$out"
