import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findBinary } from "#lab/control-plane/assets.ts";
import { type CertificateFiles, createCertificateAuthority } from "#lab/control-plane/certificates.ts";
import {
  type EtcdMember,
  loopbackNetwork,
  startEtcdMember,
  untilServing,
} from "#lab/control-plane/etcd-member.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";

/** The etcd of a workload cluster's control plane. */
export interface EtcdQuorum extends AsyncDisposable {
  /** What Cluster API keeps in the Secret `<cluster>-etcd`. */
  readonly authority: CertificateFiles;
  readonly members: readonly EtcdMember[];
}

/** Starts one member for each name, and resolves when they have a leader. etcd rejects membership changes for five more seconds. */
export async function startEtcdQuorum(host: ControlPlaneHost, names: readonly string[]): Promise<EtcdQuorum> {
  const { clock } = host;
  const binary = await findBinary(host, "etcd");
  await using started = new AsyncDisposableStack();
  const directory = await mkdtemp(join(tmpdir(), "capfn-etcd-members-"));
  started.defer(() => rm(directory, { recursive: true, force: true }));
  const authority = await createCertificateAuthority("etcd-ca", clock.now());
  const network = loopbackNetwork();
  const peers = names.map((name, index) => ({ name, address: `${network}.${index + 2}` }));
  const members: EtcdMember[] = [];
  for (const peer of peers) {
    // Peers connect from 127.0.0.1 whatever address they listen on, and etcd checks the source address.
    const serving = await authority.issue(`CN=${peer.name}`, [{ ip: peer.address }, { ip: "127.0.0.1" }]);
    const credentials = { caPem: authority.certPem, ...serving };
    const options = { ...peer, binary, directory, serving, credentials, peers, flags: ["--unsafe-no-fsync"] };
    members.push(started.adopt(await startEtcdMember(clock, options), ({ process }) => process.stop()));
  }
  await Promise.all(members.map((member) => untilServing(clock, member)));
  const running = started.move();
  return { authority, members, [Symbol.asyncDispose]: () => running.disposeAsync() };
}
