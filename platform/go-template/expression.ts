import { checkDepth, type Spend, workBudget } from "#platform/go-template/limits.ts";
import {
  builtins,
  fieldOf,
  TemplateError,
  type TemplateFunction,
  type Value,
} from "#platform/go-template/value.ts";

/** What an expression sees: the value in view, and variables of its own and of what is around it. */
export class Scope {
  readonly dot: Value;
  readonly functions: Readonly<Record<string, TemplateFunction>>;
  /** Shared by all scopes of one rendering. */
  readonly spend: Spend;
  readonly #around: Scope | undefined;
  readonly #variables = new Map<string, Value>();

  constructor(dot: Value, from: Scope | Readonly<Record<string, TemplateFunction>>) {
    this.dot = dot;
    this.#around = from instanceof Scope ? from : undefined;
    this.functions = from instanceof Scope ? from.functions : { ...builtins, ...from };
    this.spend = this.#around?.spend ?? workBudget();
    if (this.#around === undefined) this.declare("$", dot);
  }

  declare(name: string, value: Value): void {
    this.#variables.set(name, value);
  }

  assign(name: string, value: Value): void {
    if (this.#variables.has(name)) this.#variables.set(name, value);
    else if (this.#around !== undefined) this.#around.assign(name, value);
    else throw new TemplateError(`there is no variable ${name}`);
  }

  read(name: string): Value {
    if (this.#variables.has(name)) return this.#variables.get(name);
    if (this.#around === undefined) throw new TemplateError(`there is no variable ${name}`);
    return this.#around.read(name);
  }
}

const TOKEN = /\s+|"(?:[^"\\]|\\.)*"|`[^`]*`|:=|[()|=,]|\$?[\w.]+|\$|-?\d+/gy;

/** Words and signs of an action. */
export function tokensOf(action: string): string[] {
  const tokens: string[] = [];
  let at = 0;
  let depth = 0;
  while (at < action.length) {
    TOKEN.lastIndex = at;
    const token = TOKEN.exec(action)?.[0];
    if (token === undefined)
      throw new TemplateError(`{{ ${action} }} cannot be read from "${action.slice(at)}" on`);
    if (token.trim() !== "") tokens.push(token);
    if (token === "(") checkDepth((depth += 1));
    if (token === ")") depth = Math.max(0, depth - 1);
    at += token.length;
  }
  return tokens;
}

/** The value of a pipeline: commands, of which each is given what the one before it came to. Takes its tokens off the list. */
export function pipelineOf(tokens: string[], scope: Scope): Value {
  let value = commandOf(tokens, scope, []);
  while (tokens[0] === "|") {
    tokens.shift();
    value = commandOf(tokens, scope, [value]);
  }
  return value;
}

function commandOf(tokens: string[], scope: Scope, piped: readonly Value[]): Value {
  const [first = ""] = tokens;
  const called =
    /^[a-zA-Z_]\w*$/.test(first) && !["true", "false", "nil"].includes(first) ? first : undefined;
  if (called !== undefined) tokens.shift();
  const operands: Value[] = [];
  while (tokens.length > 0 && tokens[0] !== "|" && tokens[0] !== ")") operands.push(operandOf(tokens, scope));
  const values = [...operands, ...piped];
  if (called === undefined) {
    if (values.length !== 1) throw new TemplateError(`${first || "an empty action"} is no function`);
    return values[0];
  }
  const act = Object.hasOwn(scope.functions, called) ? scope.functions[called] : undefined;
  if (act === undefined) throw new TemplateError(`there is no function ${called}`);
  for (const value of values) scope.spend(typeof value === "string" ? value.length : 0);
  return act(...values);
}

function operandOf(tokens: string[], scope: Scope): Value {
  const token = tokens.shift() ?? "";
  if (token === "(") {
    const value = pipelineOf(tokens, scope);
    if (tokens.shift() !== ")") throw new TemplateError("a bracket is not closed");
    return value;
  }
  if (token.startsWith('"')) return unquoted(token);
  if (token.startsWith("`")) return token.slice(1, -1);
  if (/^-?\d+$/.test(token)) return Number(token);
  if (token === "true" || token === "false") return token === "true";
  if (token === "nil") return undefined;
  const [name = "", ...fields] = token.split(".");
  const from = name === "" ? scope.dot : scope.read(name);
  return fields.filter((field) => field !== "").reduce(fieldOf, from);
}

function unquoted(token: string): string {
  try {
    return String(JSON.parse(token));
  } catch {
    throw new TemplateError(`${token} has an unsupported escape or a line break; use backquotes`);
  }
}
