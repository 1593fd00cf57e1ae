/** The built-in models are written as the docs teach. */
import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { layoutOf } from "../../src/protocols/model-layout.js";
import { protocols } from "../../src/protocols/registry.js";
import { RUMOR_FIELDS } from "../../src/protocols/shared/rumor.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import type { FieldSpec } from "../../src/shared/memory/layout.js";
import { HOOKS, hasExport } from "../../src/simulator/compile/hooks.js";

const FOLDER = join(packageRoot, "src/protocols");
const ids = protocols.map(({ id }) => id);
const read = (file: string): string => readFileSync(join(FOLDER, file), "utf8");
const withoutComments = (text: string): string => text.replace(/\/\*[^]*?\*\/|\/\/.*/g, "");

/** The code of a file of steps, and of all steps that it imports. */
function stepsFrom(file: string, found = new Map<string, string>()): Map<string, string> {
  if (found.has(file) || /model\.ts$/.test(file) || file.startsWith("..")) return found;
  const code = withoutComments(read(file));
  found.set(file, code);
  for (const [, path] of code.matchAll(/from "(\.[^"]*?)(?:\.js)?"/g)) {
    stepsFrom(`${join(dirname(file), path!)}.ts`, found);
  }
  return found;
}
const codeOf = (id: string): string => [...stepsFrom(`${id}/steps.ts`).values()].join("\n");

it("the examples of the docs need only their own folder and hearsay/protocol", () => {
  const page = readFileSync(join(packageRoot, "docs/simulate/steps.md"), "utf8");
  const links = page.matchAll(/\]\(\.\.\/\.\.\/src\/protocols\/([^/)]+)\/steps\.ts\)/g);
  const examples = [...links].map(([, id]) => id!);
  expect(new Set(examples).size).toBeGreaterThanOrEqual(12);
  // `c` is the context of portable code.
  const isPortable = (id: string): boolean => /\/assembly\/|hearsay\/steps|\bc\b/.test(codeOf(id));
  expect(examples.filter(isPortable)).toEqual([]);
  const importsOf = (id: string): string[] =>
    [...stepsFrom(`${id}/steps.ts`).keys()]
      .filter((file) => !file.startsWith(join(id, "/")))
      .concat([...read(`${id}/protocol.ts`).matchAll(/ from "(.*)"/g)].map(([, path]) => path!));
  expect(new Set(examples.flatMap(importsOf))).toEqual(new Set(["hearsay/protocol"]));
  expect(isPortable("swim-basic"), "it imports only through shared steps").toBe(true);
});

it("models leave the loops over messages and turns to the engine", () => {
  const loops =
    /\bof (inbox|actors)\b|\b(inbox|actors)\.forEach|\b(startTimers|timerFires|(open|list|first|next)Late\w*|(first|next)Actor|nextRun|runEnd|openInbox)\(/;
  const hasLoops = (id: string): boolean =>
    loops.test(codeOf(id)) ||
    ["receive", "act"].some((name) => hasExport(read(`${id}/steps.ts`), name));
  expect(ids.filter(hasLoops)).toEqual([]);
});

it("a steps.ts begins with a list of its rules", () => {
  const rules = (id: string): number =>
    /^\/\*\*[^]*?\*\//.exec(read(`${id}/steps.ts`))?.[0].match(/^ \* - /gm)?.length ?? 0;
  expect(ids.filter((id) => rules(id) < 2)).toEqual([]);
});

it("the handlers in a steps.ts come before its hooks, loops and measures", () => {
  const later = [...Object.keys(HOOKS), "receive", "act", "nextWork", "measure"];
  const isMixed = (id: string): boolean => {
    const exported = read(`${id}/steps.ts`).matchAll(/^export function (\w+)/gm);
    const names = [...exported].map(([, name]) => name!);
    const lastRule = names.findLastIndex((name) => /^on[A-Z]/.test(name) && name !== "onMessage");
    return names.slice(0, Math.max(0, lastRule)).some((name) => later.includes(name));
  };
  expect(ids.filter(isMixed)).toEqual([]);
});

it("roles and knows read no word by its number", () => {
  const files = globSync("*/*.ts", { cwd: FOLDER }).filter(
    (file) => !/(test|model|steps)\.ts$/.test(file),
  );
  expect(files.length).toBeGreaterThan(ids.length);
  // declarations.test.ts refuses a `row` that names no member.
  expect(files.filter((file) => /\bvalue\("/.test(read(file)))).toEqual([]);
});

/** The runtime lays these out: a rumor, the verdicts of a detector, and the times of kernels. */
const ENGINE_FIELDS = [...RUMOR_FIELDS, "believers", "kernelMs"];

it("fields take their sizes from the model", () => {
  const found = protocols.flatMap(({ id, model, fields, parameters }) => {
    const defaults = Object.entries(parameters).map(
      ([name, spec]) => [name, spec.default] as const,
    );
    const times = { periodTicks: 1000, ticksPerMs: 1, delayTicksMax: 50, clock: "event" } as const;
    const sizes = { nodes: 100, shards: 1, edges: 800, observe: false };
    const all = fields({ ...sizes, ...times, parameters: Object.fromEntries(defaults) });
    const columns = layoutOf(model!).columns.filter(({ type }) => type.bytes !== 0);
    // A field that follows from the model has its name as its meaning.
    const isOfModel = ({ name, meaning }: FieldSpec): boolean =>
      columns.some(({ field }) => field === name) && meaning.split(":")[0] === name;
    const own = all.filter((field) => !isOfModel(field) && !ENGINE_FIELDS.includes(field.name));
    return own.map(({ name }) => `${id}: ${name}`);
  });
  expect(found).toEqual([]);
});

it("no declaration counts the words of a link, a message or a record", () => {
  const byHand = /\b(linkWords|payloadWords|scratchBytes)\b|"u32\[\w+\] @0"/;
  const files = globSync("*/*.ts", { cwd: FOLDER }).filter((file) => !file.endsWith(".test.ts"));
  expect(files.filter((file) => byHand.test(withoutComments(read(file))))).toEqual([]);
});
