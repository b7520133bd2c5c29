import { execFile, execFileSync, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it, type TestContext, vi } from "vitest";
import { imageArchive } from "#release/image/oci-archive.ts";
import { runConfig } from "#release/image/run-config.ts";
import { freePort } from "#lab/control-plane/free-ports.ts";
import { checksums, provenance } from "#release/provenance.ts";
import { signatures } from "#release/signatures.ts";
import { signingKey } from "#release/signing-key.ts";
import { cosignPackage } from "#test/support/cosign.ts";
import { deployTool, runTool } from "#test/support/deploy-tools.ts";

const PASSWORD = "of-the-tests";
const crane = await deployTool("crane");
const cosign = await cosignPackage();
const folder = mkdtempSync(join(tmpdir(), "capfn-signatures-"));
let repository = "";
let digest = "";
let registry: ReturnType<typeof spawn> | undefined;

/** What cosign said; rejects when it refuses. It has no home and no network beyond the registry. */
async function run(...args: readonly string[]): Promise<string> {
  if ("missing" in cosign) throw new Error(cosign.missing);
  const env = { COSIGN_PASSWORD: PASSWORD, HOME: folder };
  const program = join(cosign.root, "usr", "bin", "cosign");
  const { stdout, stderr } = await promisify(execFile)(program, args, { cwd: folder, env });
  return stdout + stderr;
}

function needsCosign(context: TestContext): void {
  if ("missing" in cosign) context.skip(cosign.missing);
}

/** An image of two platforms with a file each. */
function smallImage() {
  const images = ["amd64", "arm64"].map((architecture) => {
    const content = Buffer.from(architecture);
    return {
      architecture,
      layers: [[{ type: "file" as const, path: "architecture", content, uid: 0, mode: 0o644 }]],
    };
  });
  return imageArchive({ images, config: runConfig("abc"), reference: "capfn:1", time: 1 });
}

beforeAll(async () => {
  const port = await freePort();
  registry = spawn(crane, ["registry", "serve", "--address", `127.0.0.1:${port}`], { stdio: "ignore" });
  repository = `127.0.0.1:${port}/capfn`;
  const image = smallImage();
  ({ digest } = image);
  writeFileSync(join(folder, "image.tar"), image.archive);
  mkdirSync(join(folder, "layout"));
  execFileSync("tar", ["-xf", join(folder, "image.tar"), "-C", join(folder, "layout")]);
  const push = () => runTool("crane", ["push", join(folder, "layout"), `${repository}:1`]);
  await vi.waitUntil(async () => (await push()).code === 0, { timeout: 30_000, interval: 200 });
  if ("missing" in cosign) return;

  await run("generate-key-pair");
  const key = signingKey(readFileSync(join(folder, "cosign.key"), "utf8"), PASSWORD);
  const files = [{ name: "image.tar", content: image.archive }];
  const published = { name: repository, digest };
  const source = { revision: "abc", changed: false, time: 1 };
  const made = { files, image: published, source, lockFile: Buffer.from("{}"), platform: "linux/amd64" };
  const statement = Buffer.from(JSON.stringify(provenance(made)));
  const sums = Buffer.from(checksums(files));
  writeFileSync(join(folder, "SHA256SUMS"), sums);
  for (const { name, content } of signatures(key, {
    image: published,
    provenance: statement,
    checksums: sums,
  }))
    writeFileSync(join(folder, name), content);
}, 300_000);

afterAll(() => {
  registry?.kill();
  rmSync(folder, { recursive: true, force: true });
});

/** As docs/releasing.md has it. */
const WITHOUT_LOG = "--insecure-ignore-tlog";

describe("a release", () => {
  it("has an image that a registry keeps under the digest the release names, for both platforms [check 141]", async () => {
    expect((await runTool("crane", ["digest", `${repository}:1`])).stdout.trim()).toBe(digest);
    for (const architecture of ["amd64", "arm64"]) {
      const { stdout } = await runTool("crane", [
        "config",
        "--platform",
        `linux/${architecture}`,
        `${repository}:1`,
      ]);
      expect(JSON.parse(stdout)).toMatchObject({ architecture, config: { User: "65532:65532" } });
    }
  });

  it("has an image whose signature cosign verifies by the public key, and by no other [check 141]", async (context) => {
    needsCosign(context);
    const verify = (key: string) => run("verify", "--key", key, WITHOUT_LOG, `${repository}:1`);
    await expect(verify("capfn.pub")).rejects.toThrow("no signatures found");
    const signed = `${repository}@${digest}`;
    await run("attach", "signature", "--payload", "image.json", "--signature", "image.json.sig", signed);
    expect(await verify("capfn.pub")).toContain(digest);
    await run("generate-key-pair", "--output-key-prefix", "other");
    await expect(verify("other.pub")).rejects.toThrow("no matching signatures");
  });

  it("has checksums whose signature cosign verifies, until one is changed", async (context) => {
    needsCosign(context);
    const verify = (file: string) =>
      run("verify-blob", "--key", "capfn.pub", WITHOUT_LOG, "--signature", "SHA256SUMS.sig", file);
    expect(await verify("SHA256SUMS")).toContain("Verified OK");
    writeFileSync(
      join(folder, "changed"),
      readFileSync(join(folder, "SHA256SUMS"), "utf8").replace(/^./, "x"),
    );
    await expect(verify("changed")).rejects.toThrow("invalid signature");
  });

  it("has a signed provenance that cosign finds a file of the release in, and no other file", async (context) => {
    needsCosign(context);
    const signature = ["--type", "slsaprovenance1", "--signature", "provenance.dsse.json"];
    const verify = (file: string) =>
      run("verify-blob-attestation", "--key", "capfn.pub", WITHOUT_LOG, ...signature, file);
    expect(await verify("image.tar")).toContain("Verified OK");
    await expect(verify("SHA256SUMS")).rejects.toThrow("no matching subject digest found");
  });
});
