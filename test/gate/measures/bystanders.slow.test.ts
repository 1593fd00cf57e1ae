/** Which rows a gate spares. The counts are real, and nothing is timed. */
import { expect, it } from "vitest";
import { SAMPLER, type Sampler } from "../../../src/harness/measures/sampler.js";
import { emptyRow } from "../../../src/harness/measures/timing/row.js";
import { canaryTargets } from "../../../src/harness/measures/timing/session.js";
import { parseTimingRecord } from "../../../src/records/timing/record.js";
import { hearsayHere } from "../../cli/in-process.js";
import { moduleOf } from "../small-module.js";
import { benchOf, Repository, type Files } from "../repository.js";

const lib = ({ ours = 1, size = 1, made = 1 }): Files => ({
  "lib.js": `export const ours = () => ${ours};
export function make(size) { return "a".repeat(size * ${made}); }
export const text = make(${size});
export const other = () => text.toUpperCase();`,
});
const EDIT = lib({ ours: 2 });
const TASKS = { ours: "lib.ours", other: "lib.other", theirs: "() => up(lib.text)" };
const names = (some: readonly { id: string }[]): string[] => some.map(({ id }) => id.slice(2));

async function gate(edit: Files, flags: string[] = [], tasks: Record<string, string> = TASKS) {
  const made = new Repository({
    ...lib({}),
    "package.json": '{ "type": "module", "devDependencies": { "up": "1" } }',
    "node_modules/up/package.json": '{ "version": "1.0.0" }',
    "node_modules/up/index.js": "module.exports = (text) => text.toUpperCase();",
    "a.wasm": moduleOf({}),
    "a.bench.js": `import up from "up";\n${benchOf(tasks)}`,
  });
  made.write(edit);
  const seen = { usage: [] as string[], checked: [] as string[] };
  const sampler: Sampler = {
    ...SAMPLER,
    usageRows: ({ targets }) => {
      seen.usage.push(...names(targets));
      return Promise.resolve([]);
    },
    checkTargets: ({ targets }) => {
      seen.checked.push(...names(targets));
      return Promise.resolve(new Map());
    },
    measureSession: async ({ targets, check, signal }) => {
      for (const target of targets) await check?.(target, signal);
      return [...canaryTargets(), ...targets].map((target) => emptyRow(target));
    },
  };
  const args = ["gate", "--json", "--no-report", ...flags];
  const host = { sampler: () => Promise.resolve(sampler) };
  const { code, stdout } = await hearsayHere(args, made.folder, made.env, undefined, host);
  const { rows } = parseTimingRecord("stdout", stdout);
  return { ...seen, code, skipped: names(rows.filter(({ skipped }) => skipped === "rival")) };
}

it("skips an unchanged rival, and measures the memory of only the edited row", async () => {
  expect(await gate(EDIT)).toEqual({
    code: 0,
    usage: ["ours"],
    checked: ["ours", "other"],
    skipped: ["theirs"],
  });
});

it("spares the next row of a Bench with a hook that calls no edited function", async () => {
  const tasks = { ours: "lib.ours, { beforeAll() {} }", theirs: TASKS.theirs };
  expect(await gate(EDIT, [], tasks)).toMatchObject({
    usage: ["ours"],
    skipped: ["theirs"],
  });
});

const exported = (name: string): string => `new WebAssembly.Instance(
  new WebAssembly.Module(process.getBuiltinModule("fs").readFileSync(new URL("a.wasm", import.meta.url))),
  { e: { a() {}, b() {} } }).exports.${name}`;

it.each([
  ["function", { result: 2 }, ["f"]],
  ["function and data", { result: 2, data: 2 }, ["f", "g"]],
])(
  "measures the rows that an edit of a WebAssembly module's %s concerns",
  async (_, edit, usage) => {
    const tasks = { f: exported("f"), g: exported("g") };
    expect(await gate({ "a.wasm": moduleOf(edit) }, [], tasks)).toMatchObject({ usage });
  },
);

it("times a rival whose input an edited WebAssembly function makes at load", async () => {
  const tasks = {
    ours: `(globalThis.input = "a".repeat(${exported("f")}()), ${exported("f")})`,
    theirs: "() => up(globalThis.input)",
  };
  const { skipped } = await gate({ "a.wasm": moduleOf({ result: 9 }) }, [], tasks);
  expect(skipped).toEqual([]);
});

it("times a rival whose input an edited function makes, although a row runs that function too", async () => {
  const tasks = { ...TASKS, make: "() => lib.make(1)" };
  expect(await gate(lib({ made: 9 }), [], tasks)).toMatchObject({
    usage: expect.not.arrayContaining(["theirs"]) as unknown,
    skipped: [],
  });
});

it.each(["beforeAll", "beforeEach"])(
  "times a rival whose input an edited function makes in another task's %s",
  async (hook) => {
    const tasks = {
      ours: `lib.ours, { ${hook}() { globalThis.input = "a".repeat(lib.ours()); } }`,
      theirs: '() => up(globalThis.input ?? "")',
    };
    expect((await gate(EDIT, [], tasks)).skipped).toEqual([]);
  },
);

it.each<[string, Files, string[]]>([
  ["a changed constant", lib({ ours: 2, size: 9 }), []],
  ["state that an edited function makes at load", lib({ ours: 2, made: 9 }), []],
  ["changed settings", { ...EDIT, "settings.json": "{}" }, []],
  ["--strict", EDIT, ["--strict"]],
  ["--no-count", EDIT, ["--no-count"]],
  ["--also usage", EDIT, ["--also", "usage"]],
])("spares nothing with %s", async (_, edit, flags) => {
  const all = Object.keys(TASKS);
  expect(await gate(edit, flags)).toMatchObject({ usage: all, checked: all, skipped: [] });
});
