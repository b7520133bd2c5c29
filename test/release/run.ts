import { spawnSync } from "node:child_process";
import { Argument, Command } from "commander";
import { parts } from "#test/release/parts.ts";

/** Runs every chosen part, also after a failure, and prints one line for each at the end. */
function runParts(chosen: readonly string[]): void {
  const lines: string[] = [];
  for (const [name, { commands }] of Object.entries(parts)) {
    if (chosen.length > 0 && !chosen.includes(name)) continue;
    const startedAt = performance.now();
    const failures = commands.filter((command) => {
      console.log(`\n+ ${command}`);
      return spawnSync(command, { shell: true, stdio: "inherit" }).status !== 0;
    });
    if (failures.length > 0) process.exitCode = 1;
    const seconds = String(Math.round((performance.now() - startedAt) / 1000));
    lines.push(`${failures.length > 0 ? "FAILED" : "ok    "} ${seconds.padStart(5)} s  ${name}`);
  }
  console.log(`\n${lines.join("\n")}`);
}

const list = Object.entries(parts).map(([name, { summary }]) => `  ${name.padEnd(16)} ${summary}`);

new Command("npm run test:release --")
  .description("Runs the tests that a release needs. They need root on Debian 12, and kind needs Docker.")
  .addArgument(new Argument("[parts...]", "all when left out").choices(Object.keys(parts)))
  .addHelpText("after", `\nParts:\n${list.join("\n")}`)
  .action(runParts)
  .parse();
