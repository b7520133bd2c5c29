import { createHash } from "node:crypto";
import { mkdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { cached, exists } from "#lab/control-plane/asset-cache.ts";
import { findGo } from "#lab/control-plane/go-toolchain.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import {
  lastLogLines,
  startSupervised,
  type SupervisedProcess,
} from "#lab/control-plane/supervised-process.ts";
import type { Environment } from "#platform/process/environment.ts";
import { projectFiles } from "#platform/project-files.ts";

/** A program that is built from one of the Go modules in `modules/`. */
export interface GoProgram {
  /** Name in messages. */
  readonly name: string;
  /** Folder below `modules/`, or an absolute path. */
  readonly module: string;
  /** Package as `go build` takes it. */
  readonly package: string;
  /** String variables to set at link time, by their full names, e.g. the version that the program reports. */
  readonly linkVariables?: Readonly<Record<string, string>>;
  /** Build tags. */
  readonly tags?: readonly string[];
  /** Said while it is built, e.g. "about 3 minutes". On a 2-core machine with nothing cached. */
  readonly duration: string;
  /** `linux-amd64` and the like; this machine's when absent. */
  readonly architecture?: string | undefined;
}

/** How often a build tells how far it is. */
const TELL_MS = 10_000;

/** What `go build -v` says of each package that it compiles. */
const PACKAGE = /^[\w./~-]+$/;

/** Folder of a Go module that pins what is built from it, in a clone. */
export function modulePath(module: string): string {
  return resolve(import.meta.dirname, "modules", module);
}

/** The same wherever capfn runs: the built program has no such folder beside it, and writes the module into the cache. */
export async function moduleFolder(host: ControlPlaneHost, module: string): Promise<string> {
  const path = modulePath(module);
  if (await exists(path)) return path;
  const prefix = `lab/control-plane/modules/${module}/`;
  const files = [...(await projectFiles())].filter(([file]) => file.startsWith(prefix));
  if (files.length === 0) throw new Error(`there is no Go module ${module} in capfn`);
  const digest = createHash("sha256").update(JSON.stringify(files)).digest("hex").slice(0, 16);
  return cached(host, join("modules", `${module}-${digest}`), async (target) => {
    for (const [file, text] of files) {
      const written = join(target, file.slice(prefix.length));
      await mkdir(dirname(written), { recursive: true });
      await writeFile(written, text);
    }
  });
}

/** What the go command may learn from the environment: where its caches are and how to reach module proxies. */
const GO_VARIABLES = [
  "HOME PATH XDG_CACHE_HOME XDG_CONFIG_HOME GOPATH GOMODCACHE GOCACHE",
  "GOPROXY GONOPROXY GOSUMDB GONOSUMDB GOPRIVATE GOINSECURE GOAUTH NETRC",
  "HTTP_PROXY HTTPS_PROXY NO_PROXY http_proxy https_proxy no_proxy SSL_CERT_FILE SSL_CERT_DIR",
].flatMap((names) => names.split(" "));

/**
 * Builds a program into `target`. The build dies with this process and leaves no files then. Throws an Error with the end of the
 * compiler's output, or one that says why there is no Go.
 */
export async function buildGoProgram(
  host: ControlPlaneHost,
  program: GoProgram,
  target: string,
): Promise<void> {
  const go = await findGo(host);
  const variables = Object.entries(program.linkVariables ?? {}).map(([name, value]) => `-X=${name}=${value}`);
  host.progress(`building ${program.name} from Go modules, ${program.duration}, once`);
  // Beside the target: a rename does not cross file systems, and a compiler's scratch files may be too many for /tmp.
  const directory = `${target}.build`;
  await mkdir(directory, { recursive: true });
  try {
    const output = join(directory, "program");
    const build = startSupervised({
      name: `go build of ${program.name}`,
      command: go,
      args: [
        "build",
        "-v",
        "-trimpath",
        ...compilerFlags(program),
        `-tags=${program.tags?.join() ?? ""}`,
        `-ldflags=${["-s", "-w", ...variables].join(" ")}`,
        "-o",
        output,
        program.package,
      ],
      workingDirectory: await moduleFolder(host, program.module),
      variables: goVariables(host.environment, directory, program.architecture),
      directory,
      logPath: join(directory, "build.log"),
      clock: host.clock,
    });
    const stopTelling = tellProgress(host, program.name, build.logPath);
    const code = await build.exited.finally(stopTelling);
    if (code !== 0) throw new Error(`go build ended with code ${code}:\n${complaintsIn(build)}`);
    await rename(output, target);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Modules whose programs work hard, or share their compiled packages with one that does. */
const BUSY = new Set(["etcd", "control-plane", "kubernetes"]);

/** The linker drops debugging information, so the compiler writes none. Inlining takes a quarter of its time, and pays only in busy programs. */
function compilerFlags({ module }: GoProgram): readonly string[] {
  return [`-gcflags=all=-dwarf=false${BUSY.has(module) ? "" : " -l"}`, "-gcflags=std=-dwarf=false"];
}

/** Returns what ends it. */
function tellProgress(host: ControlPlaneHost, name: string, logPath: string): () => void {
  const tell = async (): Promise<void> => {
    const lines = (await readFile(logPath, "utf8").catch(() => "")).split("\n");
    const packages = lines.filter((line) => PACKAGE.test(line)).length;
    if (!over) host.progress(`building ${name}: ${packages} packages compiled`);
  };
  let over = false;
  let cancel = (): void => undefined;
  const next = (): void => {
    cancel = host.clock.schedule(TELL_MS, () => {
      void tell();
      next();
    });
  };
  next();
  return () => {
    over = true;
    cancel();
  };
}

/** The end of its output, without the packages that went well. */
function complaintsIn(build: SupervisedProcess): string {
  return lastLogLines(build, Infinity)
    .split("\n")
    .filter((line) => !PACKAGE.test(line))
    .slice(-15)
    .join("\n");
}

function goVariables(
  environment: Environment,
  directory: string,
  architecture: string | undefined,
): Record<string, string> {
  const variables: Record<string, string> = {};
  for (const name of GO_VARIABLES) {
    const value = environment.get(name);
    if (value !== undefined) variables[name] = value;
  }
  const [system = "", processor = ""] = architecture?.split("-") ?? [];
  return {
    ...variables,
    ...(architecture === undefined ? {} : { GOOS: system, GOARCH: processor }),
    CGO_ENABLED: "0",
    GOFLAGS: "-buildvcs=false -mod=readonly",
    // The compiler collects garbage less often while it stays below this size.
    GOGC: "400",
    GOMEMLIMIT: "2GiB",
    GOTMPDIR: directory,
    GOTOOLCHAIN: "local",
    GOWORK: "off",
  };
}
