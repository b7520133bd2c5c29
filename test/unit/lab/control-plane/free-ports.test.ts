import { once } from "node:events";
import { createServer } from "node:net";
import { expect, test } from "vitest";
import { freePort, freePorts } from "#lab/control-plane/free-ports.ts";

test("ports that nobody has bound yet are not given out again, and the operating system gives out none of them", async () => {
  const ports = [...(await freePorts(50)), ...(await freePorts(50))];
  expect(new Set(ports).size).toBe(100);
  expect(Math.max(...ports)).toBeLessThan(30_000);
});

test("a port on which somebody listens is passed over when its turn comes again", async () => {
  const port = await freePort();
  await using server = createServer().listen(port, "127.0.0.1");
  await once(server, "listening");
  const later: number[] = [];
  while (later.length < 300) later.push(await freePort());
  expect(later).not.toContain(port);
  expect(new Set(later).size).toBeLessThan(300);
});
