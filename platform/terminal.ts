import { isatty } from "node:tty";
import { styleText } from "node:util";
import { printable } from "#platform/printable.ts";
import { systemClock, type Clock } from "#platform/process/clock.ts";
import { containStrays, type Contain } from "#platform/process/stray-rejections.ts";
import { processEnvironment, type Environment } from "#platform/process/environment.ts";

/** Any time that is long; the timer only has to exist. */
const LONG_MS = 1 << 30;

/** Moves the cursor home and empties the screen. */
const CLEAR = "\u001B[H\u001B[2J";

export type Style = "bold" | "dim" | "cyan" | "green" | "yellow";

/** The process as commands see it: where they print, what time it is, when they are asked to end. */
export interface Terminal {
  readonly clock: Clock;
  readonly environment: Environment;
  readonly random: () => number;
  /** Standard output: results. Control characters are escaped. */
  print(line: string, how?: { readonly clearsScreen: boolean }): void;
  /** Standard error: progress and errors. Control characters are escaped. The style applies only on a terminal. */
  say(line: string, style?: Style): void;
  /** Whether a person watches, so that lines may be redrawn and coloured. */
  readonly interactive: boolean;
  /** Whether a person started it: standard input or output is a terminal. */
  readonly attended: boolean;
  /**
   * Keeps the process alive until the returned function is called: timers of the clock do not, so that a command that waits would otherwise
   * end in the middle.
   */
  stayAwake(): () => void;
  /** Lets acts run so that rejections they leave behind do not end the process; `told` hears of each. */
  contain(told: (error: unknown) => void): Contain;
  /** Resolves with the name of the signal that asks the process to end. The second signal ends it at once. */
  ended(): Promise<string>;
}

export function processTerminal(): Terminal {
  return {
    clock: systemClock(),
    environment: processEnvironment(),
    random: Math.random,
    print: (line, how) =>
      void process.stdout.write(`${how?.clearsScreen === true ? CLEAR : ""}${printable(line)}\n`),
    say: (line, style) => {
      const text = printable(line);
      process.stderr.write(
        `${style === undefined ? text : styleText(style, text, { stream: process.stderr })}\n`,
      );
    },
    interactive: process.stderr.isTTY,
    attended: isatty(0) || isatty(1),
    stayAwake: () => {
      const awake = setInterval(() => undefined, LONG_MS);
      return () => clearInterval(awake);
    },
    contain: (told) => containStrays(process, told),
    ended: () => {
      return new Promise((resolve) => {
        for (const name of ["SIGINT", "SIGTERM"] as const) {
          process.once(name, () => {
            resolve(name);
          });
        }
      });
    },
  };
}
