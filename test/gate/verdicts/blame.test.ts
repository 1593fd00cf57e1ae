/** What a gate does not blame on the head: an accepted slowdown, a benchmark's data, a rival, and the filters behind a new sampler. */
import { expect, it } from "vitest";
import { inputsAmong } from "../../../src/harness/sides/commits/bench-inputs.js";
import type { CountedTarget } from "../../../src/harness/measures/count/pair.js";
import { unjudgedRivals } from "../../../src/harness/measures/count/rivals.js";
import type { Opened } from "../../../src/harness/measures/runs/messages.js";
import { changesOnlySampler } from "../../../src/harness/measures/runs/sampler-change.js";
import { randomText } from "../../cli/measured.js";
import { Repository, type Files } from "../repository.js";

const SUITE = "bench/a.js";
const folderWith = (files: Files): string => new Repository(files).folder;

it.each<[isInput: boolean, file: string, bench: string, others: Files]>([
  [
    true,
    "data/a.json",
    'import a from "../data/a.json"',
    { "scripts/get.js": 'write("data/a.json")' },
  ],
  [true, "data/a.txt", 'read(join(dir, "..", "data", "a.txt"))', {}],
  [true, "bench/in/a-1.txt", "read(`${dir}/in/a-${size}.txt`)", {}],
  [true, "bench/a.json", 'require("./a")', {}],
  [true, "test/a.csv", 'import "./load.js"', { "bench/load.js": 'read("test/a.csv")' }],
  [false, "data/b.txt", 'read("../data/a.txt")', {}],
  [false, "data/b.txt", 'add("data", run)', {}],
  [false, "src/a.json", 'import "../src/a.json"', {}],
  [false, "a.json", 'import "../a.json"', { "index.js": 'require("./a")' }],
  [false, "data/a.json", 'import "../data/a.json"', { "src/b.js": "read(`../data/${name}`)" }],
  [false, "a.json", 'import "../a.json"', { "package.json": '{ "exports": "./a.json" }' }],
])("%s: %s is an input of %s beside %j", async (isInput, file, bench, others) => {
  const root = folderWith({ [SUITE]: bench, [file]: "", ...others });
  expect(await inputsAmong([file], [root, root], SUITE)).toEqual(isInput ? [file] : []);
});

it("merge applies an entry only if git shows that the base lacks it", async () => {
  const made = new Repository({});
  const before = made.git("rev-parse", "HEAD");
  const head = made.commit({
    "hearsay.accept.yaml": "accept: [{ benchmark: a, limit: 30, reason: r }]",
  });
  const codes = [];
  for (const base of [before, head, "0".repeat(40)]) {
    made.write({ "in.jsonl": randomText([{ id: "a", percent: 20 }], { commits: { base, head } }) });
    codes.push((await made.hearsay("merge", "in.jsonl", "-o", "out.jsonl")).code);
  }
  expect(codes).toEqual([0, 1, 1]);
});

const QS = "node_modules/qs/index.js";
const manifest = (field: string, range = "^6", file = "package.json"): Files => ({
  [file]: JSON.stringify({ [field]: { qs: range } }),
});

it.each<[string, boolean, Files, { ours?: string; theirs?: string; unchanged?: string }]>([
  ["a development dependency", true, {}, {}],
  [
    "a package of the benchmarks",
    true,
    { "package.json": "{}", ...manifest("dependencies", "6", "bench/package.json") },
    {},
  ],
  ["a dependency", false, manifest("dependencies"), {}],
  ["a local package", false, manifest("devDependencies", "file:qs.tgz"), {}],
  ["a bundled package", false, { "src/b.ts": 'export * from "qs"' }, {}],
  ["a package that calls the project", false, {}, { theirs: "lib.js" }],
  ["the only code that runs", false, {}, { ours: SUITE }],
  ["an unchanged package", false, {}, { unchanged: QS }],
])(
  "%s is an updated rival: %s",
  async (_, isRival, files, { ours = "lib.js", theirs = SUITE, unchanged }) => {
    const root = folderWith({
      [SUITE]: 'import "qs"',
      "lib.js": "",
      ...manifest("devDependencies"),
      ...files,
    });
    const use = { loaded: new Set([SUITE, "lib.js", QS]), unchanged: [unchanged] };
    const side = { root, suite: SUITE };
    const counted = (id: string, ...ran: string[]) =>
      ({
        id,
        base: side,
        head: side,
        ran,
        use,
        work: { uncounted: null },
      }) as unknown as CountedTarget;
    const rows = [counted("ours", ours), counted("theirs", QS, theirs)];
    expect([...(await unjudgedRivals(rows, [SUITE], false, new Set()))]).toEqual(
      isRival ? [["theirs", "qs"]] : [],
    );
  },
);

it.each<[string, boolean, Files, { bits?: number; filter?: string; sampler?: string }]>([
  ["the sampler", true, {}, {}],
  ["nothing", false, {}, { sampler: "old" }],
  ["the filter too", false, {}, { filter: "new" }],
  ["its size too", false, {}, { bits: 8 }],
  ["its packages too", false, { "package-lock.json": "{}" }, {}],
])("a change of %s excuses the filter: %s", async (_, isExcused, files, changes) => {
  const opened = ({ bits = 64, filter = "old", sampler = "old" }) =>
    ({
      scenario: {
        parameters: { bits },
        files: { filter: { file: "f.js", sha256: filter }, sampling: { sha256: sampler } },
      },
    }) as unknown as Opened;
  const sides = { base: opened({}), head: opened({ sampler: "new", ...changes }) };
  const roots = {
    base: folderWith({ "f.js": "", "s.js": "a" }),
    head: folderWith({ "f.js": "", "s.js": "b", ...files }),
  };
  expect(await changesOnlySampler(sides, roots)).toBe(isExcused);
});
