import * as fc from "fast-check";
import { expect, test } from "vitest";
import { renderGoTemplate } from "#platform/go-template/render.ts";
import { TemplateError, textOf } from "#platform/go-template/value.ts";

const data = {
  port: "6443",
  v6: false,
  servers: { b: { at: "::1", weight: 1 }, a: { at: "10.0.0.1", weight: 2 } },
};
const render = (template: string) =>
  renderGoTemplate(template, data, { join: (...parts) => parts.map(textOf).join(":") });

test("a template in Go's language comes out as Go writes it", () => {
  expect(render("bind *:{{ .port }}\n{{ if .v6 -}}\nbind :::{{ .port }}\n{{- end }}\nend")).toBe(
    "bind *:6443\n\nend",
  );
  expect(
    render(
      "{{range $name, $server := .servers}}\n  {{ $name }} {{ join $server.at $.port }} {{ $server.weight }}\n{{- end}}",
    ),
  ).toBe("\n  a 10.0.0.1:6443 2\n  b ::1:6443 1");
  expect(
    render(
      '{{/* none */}}{{ $x := "a" }}{{ if eq $x "b" }}b{{ else if eq $x "a" }}{{ $x | printf "<%s>" }}{{ else }}c{{ end }}',
    ),
  ).toBe("<a>");
  expect(
    render("{{ range .servers }}{{ .weight }}{{ end }}{{ with .v6 }}{{ . }}{{ else }}none{{ end }}"),
  ).toBe("21none");
});

test("what is wrong with a template is said", () => {
  expect(() => render("{{ .host }}")).toThrow("there is no .host");
  expect(() => render("{{ if .port }}")).toThrow("{{ if }} has no {{ end }}");
  expect(() => render("{{ end }}")).toThrow("an {{ end }} too many");
  expect(() => render("{{ file .port }}")).toThrow("there is no function file");
});

const nested = (open: string, close: string, depth: number, inner = "") =>
  `${open.repeat(depth)}${inner}${close.repeat(depth)}`;

test.each([
  ["loops within loops", nested("{{range $}}", "{{end}}", 11), /too much work/],
  [
    "a variable that doubles",
    `{{$a := "12345678"}}${"{{$a = print $a $a}}".repeat(24)}{{$a}}`,
    /too much work/,
  ],
  ["text in loops", nested("{{range $}}", "{{end}}", 5, "x".repeat(10_000)), /too much work/],
  ["many large operands", `{{$a := "${"x".repeat(20_000)}"}}{{print ${"$a ".repeat(100)}}}`, /too much work/],
  ["33 blocks within each other", nested("{{if 1}}", "{{end}}", 33), /nested deeper than 32/],
  ["33 brackets within each other", `{{${nested("(", ")", 33, "1")}}}`, /nested deeper than 32/],
  ["more than 65,536 characters", "x".repeat(65_537), /longer than 65536 characters/],
])("a template with %s is rejected", (_, template, message) => {
  expect(() => render(template)).toThrow(message);
});

test("a template at the limits renders, also for 1,000 servers", () => {
  expect(render(nested("{{if 1}}", "{{end}}", 32, `{{${nested("(", ")", 32, "1")}}}`))).toBe("1");
  expect(render("{{".repeat(32_768))).toHaveLength(65_536);
  const servers = Array.from({ length: 1_000 }, () => ({ at: "10.0.0.1" }));
  const template =
    "{{range $n, $s := .}}server {{$n}} {{$s.at}} weight 100 check check-ssl verify none\n{{end}}";
  expect(renderGoTemplate(template, servers).match(/^server/gm)).toHaveLength(1_000);
});

test("any template either renders or throws a TemplateError", () => {
  const word = fc.constantFrom(
    ...'if with range else end $ $a := = , . .port .servers ( ) | print printf index len eq "%q" "\\x" `a` 1 - nil'.split(
      " ",
    ),
  );
  const action = fc.array(word, { maxLength: 6 }).map((words) => `{{${words.join(" ")}}}`);
  fc.assert(
    fc.property(fc.array(fc.oneof(action, fc.string())), (pieces) => {
      try {
        expect(render(pieces.join(""))).toBeTypeOf("string");
      } catch (error) {
        expect(error).toBeInstanceOf(TemplateError);
      }
    }),
    { numRuns: 2_000 },
  );
});
