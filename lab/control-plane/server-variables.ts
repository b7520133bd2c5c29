import type { Environment } from "#platform/process/environment.ts";

/**
 * Environment of servers that are written in Go and live for minutes. Collecting their garbage a quarter as often takes a quarter of the processor time off
 * an API server's start; the limit keeps one that lives longer from growing. Not for compilers, which need more memory than that. `GOMAXPROCS` is the caller's.
 */
export function serverVariables(environment: Environment): Record<string, string> {
  const processors = environment.get("GOMAXPROCS");
  return { GOGC: "400", GOMEMLIMIT: "800MiB", ...(processors !== undefined && { GOMAXPROCS: processors }) };
}
