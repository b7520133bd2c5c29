import { randomInt } from "node:crypto";
import { createServer, type Server } from "node:net";

/** Below the ports that the operating system gives to whoever asks for any, and below Kubernetes' node ports. */
const FIRST_PORT = 20_000;
const BLOCK = 250;
const BLOCKS = 40;

/** Ports that one process has for itself. */
interface Block {
  readonly first: number;
  turn: number;
}

let taken: Promise<Block> | undefined;

/**
 * Distinct TCP ports of the loopback interface that nobody listens on. Each process takes them in turn from a block of its own, so another lab
 * does not get one before it is used, or while its program restarts. Another program may: start again with new ones when an address is in use.
 */
export async function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, () => freePort()));
}

/** Like {@link freePorts}, for the common case of one. */
export async function freePort(): Promise<number> {
  const block = await (taken ??= takeBlock());
  for (let left = BLOCK - 1; left > 0; left -= 1) {
    const port = block.first + 1 + (block.turn++ % (BLOCK - 1));
    const server = await listen(port);
    if (server === undefined) continue;
    await new Promise((resolve) => server.close(resolve));
    return port;
  }
  throw new Error(`no port from ${block.first + 1} to ${block.first + BLOCK - 1} is free on 127.0.0.1`);
}

/** A block belongs to the process that listens on its first port, until it ends. */
async function takeBlock(): Promise<Block> {
  for (let index = 0; index < BLOCKS; index += 1) {
    const first = FIRST_PORT + ((process.pid + index) % BLOCKS) * BLOCK;
    const server = await listen(first);
    if (server === undefined) continue;
    server.unref();
    // Not the ports of the last lab: kubectl remembers what it found at an address.
    return { first, turn: randomInt(BLOCK) };
  }
  throw new Error(
    `no block of ports from ${FIRST_PORT} on is free on 127.0.0.1: ${BLOCKS} labs can run at once, so end one`,
  );
}

/** Undefined when the port cannot be had. */
function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once("error", () => resolve(undefined));
    server.listen(port, "127.0.0.1", () => resolve(server));
  });
}
