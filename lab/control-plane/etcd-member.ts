import { randomInt } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { CertificateFiles } from "#lab/control-plane/certificates.ts";
import {
  lastLogLines,
  startSupervised,
  type SupervisedProcess,
} from "#lab/control-plane/supervised-process.ts";
import { createEtcdClient, type EtcdClient } from "#platform/etcd/client.ts";
import type { EtcdCredentials } from "#platform/etcd/endpoint.ts";
import { callByGrpc } from "#platform/etcd/grpc.ts";
import { type Clock, sleep } from "#platform/process/clock.ts";

export const CLIENT_PORT = 2379;
export const PEER_PORT = 2380;

/** A member's name and its loopback address. */
export interface EtcdPeer {
  readonly name: string;
  readonly address: string;
}

/** One etcd process with TLS towards clients and peers, as on a control plane machine. */
export interface EtcdMember extends EtcdPeer {
  readonly process: SupervisedProcess;
  readonly client: EtcdClient;
}

export interface EtcdMemberOptions extends EtcdPeer {
  readonly binary: string;
  /** For its certificates, data and log. */
  readonly directory: string;
  readonly serving: CertificateFiles;
  /** For the member's `client`. Their authority also verifies the peers. */
  readonly credentials: EtcdCredentials;
  /** All members, this one included. */
  readonly peers: readonly EtcdPeer[];
  /** Further flags of etcd. They override the defaults. */
  readonly flags?: readonly string[];
}

/** The first three octets of a random loopback network, so that etcd clusters on one machine do not collide. */
export function loopbackNetwork(): string {
  return `127.${randomInt(16, 250)}.${randomInt(1, 250)}`;
}

/** Starts the process. It serves once it has a quorum: see {@link untilServing}. */
export async function startEtcdMember(clock: Clock, options: EtcdMemberOptions): Promise<EtcdMember> {
  const { name, address, directory, serving, credentials, peers, flags = [] } = options;
  const file = (suffix: string): string => join(directory, `${address}.${suffix}`);
  await Promise.all([
    writeFile(file("crt"), serving.certPem),
    writeFile(file("key"), serving.keyPem, { mode: 0o600 }),
    writeFile(file("ca"), credentials.caPem),
  ]);
  const url = `https://${address}:${CLIENT_PORT}`;
  const process = startSupervised({
    name: `etcd ${name}`,
    command: options.binary,
    args: [
      `--name=${name}`,
      `--data-dir=${file("data")}`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=https://${address}:${PEER_PORT}`,
      `--initial-advertise-peer-urls=https://${address}:${PEER_PORT}`,
      `--initial-cluster=${peers.map((peer) => `${peer.name}=https://${peer.address}:${PEER_PORT}`).join(",")}`,
      ...["", "peer-"].flatMap((kind) => [
        `--${kind}cert-file=${file("crt")}`,
        `--${kind}key-file=${file("key")}`,
        `--${kind}trusted-ca-file=${file("ca")}`,
        `--${kind}client-cert-auth=true`,
      ]),
      "--log-level=warn",
      ...flags,
    ],
    // A member is idle between heartbeats, and each heartbeat would wake a second thread for nothing.
    variables: { GOMAXPROCS: "1" },
    directory,
    logPath: file("log"),
    clock,
  });
  const { signal } = new AbortController();
  const client = createEtcdClient({ url, credentials, timeoutMs: 5_000, signal, call: callByGrpc });
  return { name, address, process, client };
}

/** Resolves when the member knows a leader or, with `needsLeader` false, when it responds at all. */
export async function untilServing(clock: Clock, member: EtcdMember, needsLeader = true): Promise<void> {
  let hasExited = false;
  void member.process.exited.then(() => (hasExited = true));
  for (let tries = 0; ; tries += 1) {
    const status = await member.client.status().catch(() => undefined);
    if (status?.leader !== undefined || (!needsLeader && status !== undefined)) return;
    if (hasExited || tries > 600)
      throw new Error(`etcd ${member.name} does not serve: ${lastLogLines(member.process)}`);
    await sleep(clock, 100);
  }
}
