import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { emptyFolder } from "../../../../test/cli/hearsay.js";
import { commitsOf, FILE, shapesOf } from "../../../../test/gate/project/generated-projects.js";
import { obstacleToBuild, planOf } from "./plan.js";
import { lostSettings, unknownLaunch } from "./unknown.js";

type Files = Readonly<Record<string, string | object>>;

afterEach(() => void vi.unstubAllEnvs());

function planFor(files: Files, script?: string) {
  const root = emptyFolder();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(
      join(root, name),
      typeof content === "string" ? content : JSON.stringify(content),
    );
  }
  vi.stubEnv("PATH", join(root, "bin"));
  const listed = Object.keys(files);
  const named = listed.filter((file) => file.includes(".bench."));
  const plan = planOf(root, { script }, { listed, named, scenarios: [] });
  return { root, ...plan, differences: lostSettings(plan.found, [root], { script }) };
}

const scripts = (all: object, fields = {}): Files => ({
  "package.json": { scripts: all, ...fields },
});
const TASK = 'import { Bench } from "tinybench";\nnew Bench().add("a", a);';
const TWO = { "bench/a.js": TASK, "bench/b.js": TASK };
const PROD = { "bench:prod": "A=1 node bench/b.js" };
const CHAINSAFE = 'import { bench } from "@chainsafe/benchmark";';
const SPECS = { "bench/a.js": CHAINSAFE, "bench/b.js": CHAINSAFE };

it.each<[string, Files]>([
  ["--script bench:prod", scripts({ bench: "node bench/a.js", ...PROD })],
  ["--script seed", scripts({ bench: "node bench/a.js", seed: "node bench/b.js" })],
  [
    "--script bench:prod",
    { ...scripts({ bench: "node bench/run.js", ...PROD }), "bench/run.js": 'fork("./a.js")' },
  ],
  ["--suite bench/b.js", { "bench/b.js": 'import { bench } from "./a.js";' }],
  [
    "--suite bench/b.js",
    { "bench/b.js": 'import { Task } from "tinybench";\nimport { bench } from "./a.js";' },
  ],
  ["--suite bench/b.js", { ...SPECS, ".benchrc.yaml": "ignore: ['**/b.js']" }],
  [
    "--suite bench/b.js",
    {
      ...SPECS,
      ...scripts({ perf: "benchmark --config c.yaml" }),
      "c.yaml": "exclude: bench/b.js",
    },
  ],
  [
    "--suite bench/b.js",
    { ...SPECS, ...scripts({ bench: "benchmark 'bench/*.js' --ignore c.js bench/b.js" }) },
  ],
])("runs a second file only with %s, even in CI, in %j", (flag, files) => {
  vi.stubEnv("CI", "true");
  expect(planFor({ ...TWO, ...files })).toMatchObject({
    suite: ["bench/a.js"],
    leftOut: [{ remedy: expect.stringContaining(flag) as unknown }],
  });
});

it.each<[Files, string | undefined, string[]]>([
  [scripts({ bench: "node bench/a.js", ...PROD }), "bench:prod", ["bench/b.js"]],
  [scripts({ "bench:a": "node bench/a.js", ...PROD }), undefined, ["bench/a.js", "bench/b.js"]],
  [scripts({ bench: "node dist/a.js", ...PROD }), undefined, ["dist/a.js"]],
  [
    { "bench/a.js": 'import "tinybench";', "bench/b.js": 'import { time } from "./a.js";' },
    undefined,
    ["bench/a.js", "bench/b.js"],
  ],
])("in CI, %j with --script %s runs %j", (files, script, suite) => {
  vi.stubEnv("CI", "true");
  expect(planFor({ ...TWO, ...files }, script).suite).toEqual(suite);
});

/** The ways in which hearsay passes a setting itself. */
const FOLLOWED = ["variable", "export", "env file", "argument", "preload", "project"];

/** Only loading the configuration finds these. */
const LOADED = ["globalSetup", "configuration's code", "shared configuration"];

it.each(shapesOf(1).filter(({ way }) => !LOADED.includes(way)))(
  "plans a file, and knows whether it gets its settings: %j",
  (shape) => {
    const { suite, differences } = planFor(commitsOf(shape).base);
    const isFollowed = /^bench(mark)?$/.test(shape.script) && FOLLOWED.includes(shape.way);
    expect([suite, differences.length > 0]).toEqual([[FILE], !isFollowed && !shape.hasPlainBench]);
  },
);

const MEMBER = { "bench/package.json": { scripts: { bench: "node a.bench.js" } } };
const RUN = "node bench/a.bench.js";

it.each<[boolean, object, Files?]>([
  [true, { lint: "eslint bench/a.bench.js", test: "A=1 vitest" }],
  [false, { bench: "bun bench/a.bench.js" }],
  [false, { bench: "bun --env-file=a bench/a.bench.js" }],
  [true, { bench: `make && ${RUN} | tee log` }],
  [false, { bench: RUN, prebench: "cp .env.test .env" }],
  [false, { bench: `export $(cat settings) && ${RUN}` }],
  [false, { bench: `unset DB && ${RUN}` }],
  [false, { bench: `DB=test; ${RUN}` }],
  [true, { "bench:a": RUN, "bench:plot": "python plot.py" }],
  [false, { "bench:a": RUN, "bench:b": `DB=test ${RUN}` }],
  [false, { db: "node -C test bench/a.bench.js" }],
  [true, { bench: "npm run build && pnpm -r bench", build: "rollup -c" }, MEMBER],
  [true, { bench: "cd bench && npm run bench" }, MEMBER],
  [false, { bench: "DB=test turbo run bench" }, MEMBER],
  [false, { bench: "pnpm -r exec dotenv -- npm run bench" }, MEMBER],
  [true, { bench: "yarn workspaces foreach -A run bench" }, MEMBER],
  [false, { perf: "dotenv -- npm run perf:raw", "perf:raw": RUN }],
  [
    false,
    { perf: "DB=test pnpm -r perf" },
    { "bench/package.json": { scripts: { perf: "node a.bench.js" } } },
  ],
  [false, {}, { "b/package.json": { scripts: { bench: "DB=test node ../bench/a.bench.js" } } }],
  [false, { bench: RUN }, { ".env.yarn": "" }],
  [false, { bench: RUN }, { "bench/a.bench.js": "open(process.env.npm_package_config_db);" }],
  [false, { bench: RUN }, { "bench/a.bench.js": "open(process.env.npm_lifecycle_event);" }],
  [true, {}, { "bench/a.bench.js": "open(process.env.npm_lifecycle_event);" }],
  [false, {}, { "bench/a.bench.js": 'import { vi } from "vitest"; vi.hoisted(useTestData);' }],
  [false, { "bench:db": "node b.js --test" }, { "b.js": "require(name)" }],
  [true, { bench: "hearsay gate" }],
  [false, { bench: "DB=test hearsay gate" }],
  [
    false,
    { bench: "node bench/all.js" },
    { "bench/all.js": 'if (process.env.A !== "1") import("./a.bench.js")' },
  ],
  [
    false,
    { bench: "node bench/all.js" },
    { "bench/all.js": 'Object.assign(process.env, a); import("./a.bench.js")' },
  ],
])("whether it understands the start of a file: %s for %j, %j", (isKnown, all, files = {}) => {
  vi.stubEnv("CI", "");
  const { root, suite } = planFor({ "bench/a.bench.js": TASK, ...scripts(all), ...files });
  expect([suite, unknownLaunch(root, suite[0]!, {}) === null]).toEqual([
    ["bench/a.bench.js"],
    isKnown,
  ]);
});

const FLAGGED = { bench: `DB=test node --expose-gc bench/a.bench.js` };

it.each<[object, object, RegExp | undefined]>([
  [FLAGGED, FLAGGED, undefined],
  [FLAGGED, { bench: RUN }, /other settings/],
  [{ bench: `${RUN} test` }, { bench: RUN }, /other settings/],
  [{ bench: RUN }, { bench: "sh bench.sh" }, /could not be followed/],
  [{ bench: "node bench/b.bench.js" }, {}, undefined],
  [{ bench: "hearsay gate" }, {}, undefined],
  [{ test: "vitest" }, {}, undefined],
])("with the user's scripts %j and the commits' %j, the difference is %s", (own, old, cause) => {
  const rootWith = (all: object): string =>
    planFor({ "bench/a.bench.js": TASK, "bench/b.bench.js": TASK, ...scripts(all) }).root;
  const commits = [rootWith(old), rootWith(old)];
  const [lost] = lostSettings(["bench/a.bench.js"], [rootWith(own), ...commits], {});
  expect(lost?.cause).toEqual(cause && expect.stringMatching(cause));
});

it("counts the Node options of an .npmrc that the commits lack as a difference", () => {
  const files = { "bench/a.bench.js": TASK, ...scripts({ bench: RUN }) };
  const { root } = planFor({ ...files, ".npmrc": "node-options=-r dotenv/config" });
  expect(lostSettings(["bench/a.bench.js"], [root, planFor(files).root], {})).toHaveLength(1);
});

it.each([
  ["npm run bench --workspaces", 0],
  ["pnpm --filter a bench", 0],
  ["pnpm -r other", 1],
  ["A=1 pnpm -r bench", 1],
])("has for the root's script %s %i doubts", (bench, count) => {
  vi.stubEnv("CI", "true");
  expect(
    planFor({ "bench/a.bench.js": TASK, ...MEMBER, ...scripts({ bench }) }).doubts,
  ).toHaveLength(count);
});

it.each<[Files, string[]]>([
  [
    {
      ...scripts({ bench: "cd bench && npm install && npm start" }),
      "bench/package.json": { scripts: { start: "node a.bench.js" } },
    },
    [],
  ],
  [scripts({ "bench:bun": "bun bench/a.bench.js", "bench:node": RUN }), ["bench:node"]],
])("has no doubt about the ordinary scripts of %j", (files, chosen) => {
  const { doubts, runs } = planFor({ "bench/a.bench.js": TASK, ...files });
  expect([doubts, runs.map(({ script }) => script)]).toEqual([[], chosen]);
});

it("takes a compiler that names the source of a benchmark for a build step", () => {
  const { suite, wholeBuild, doubts } = planFor({
    "bench.ts": TASK,
    ...scripts({ bench: "tsc bench.ts && node bench.js" }),
  });
  expect([suite, wholeBuild, doubts]).toEqual([["bench.js"], "tsc bench.ts", []]);
});

it.each(["./run.sh", "dotenv -e .env.bench -- runner"])(
  "doubts a benchmark that %s starts",
  (program) => {
    const { doubts } = planFor({
      "a.bench.js": TASK,
      ...scripts({ "bench:a": `${program} a.bench.js` }),
    });
    expect(doubts).toEqual([expect.stringContaining("could not be followed")]);
  },
);

const BUILD = { build: "tsc" };
const ONE = { "a.bench.js": TASK };
const WORKSPACE = {
  ...scripts({ build: "npm run build --workspaces" }, { workspaces: ["*"] }),
  "site/package.json": { name: "site", scripts: { ...BUILD, postbuild: "deploy" } },
  "core/package.json": { name: "core", scripts: BUILD },
};
const PNPM = { ...ONE, ...scripts(BUILD, { devEngines: { packageManager: { name: "pnpm" } } }) };

it.each<[string, Files]>([
  ["(cd core && npm run build)", { ...WORKSPACE, "core/a.bench.js": TASK }],
  [
    "(cd core && npm run build)",
    { ...WORKSPACE, "b/package.json": {}, "b/a.bench.js": 'import a from "../core/dist/a.js";' },
  ],
  [
    "(cd core && npm run build) && (cd b && npm run build)",
    {
      ...WORKSPACE,
      "b/package.json": { scripts: BUILD, dependencies: { core: "*" } },
      "b/a.bench.js": TASK,
    },
  ],
  [
    "npm run build && (cd b && npm run build)",
    {
      ...scripts(BUILD),
      "b/package.json": { scripts: BUILD, dependencies: { a: "file:.." } },
      "b/a.bench.js": TASK,
    },
  ],
  ["(cd core && npm run build)", { ...WORKSPACE, "a.bench.js": 'import a from "core";' }],
  ["pnpm run build", { ...PNPM, "bin/pnpm": "" }],
  ["npm --force run build", PNPM],
  ["yarn run build", { ...ONE, ...scripts(BUILD), "yarn.lock": "", "bin/yarn": "" }],
  ["npm run build", { ...ONE, ...scripts({ ...BUILD, test: "yarn lint" }), "yarn.lock": "" }],
])("builds with %s in %j", (line, files) => {
  vi.stubEnv("CI", "");
  const { automatic, wholeBuild } = planFor(files);
  expect([automatic!.line, wholeBuild, obstacleToBuild(automatic!, true)]).toEqual([
    line,
    line,
    null,
  ]);
});

it.each<[Files, boolean, string | null]>([
  [scripts({ build: "reset && tsc", postbuild: "deploy" }), true, null],
  [scripts({ build: "tsc" }), false, "could overwrite a backup"],
  [scripts({ build: "yarn js", js: "tsc" }), true, "yarn"],
])("the obstacle to the build of %j, if confined is %s, is %s", (files, isConfined, cause) => {
  const obstacle = obstacleToBuild(planFor({ ...ONE, ...files }).automatic!, isConfined);
  expect(obstacle).toEqual(cause && expect.stringContaining(cause));
});

it("takes the files of other scripts if the chosen runner may load only those", () => {
  const all = scripts({
    bench: "node bench/run.js",
    "bench:a": "node bench/a.js",
    "bench:b": "node bench/b.js",
  });
  expect(planFor({ ...TWO, ...all, "bench/run.js": "" }).suite).toEqual([
    "bench/a.js",
    "bench/b.js",
  ]);
});

const CHAIN = scripts({ benchmark: "node gen.js && node run/short.js && node run/long.js" });

it("takes each file of a chain whose helper imports the tool, and none of them for a build step", () => {
  const file = 'import measure from "./suite.js";\nmeasure("a", () => 1);';
  const files = { "run/short.js": file, "run/long.js": file, "run/suite.js": TASK };
  expect(planFor({ ...CHAIN, ...files })).toMatchObject({
    suite: ["run/short.js", "run/long.js"],
    wholeBuild: "node gen.js",
  });
});

it("takes no named file for a build step, even if its text shows no tool", () => {
  const { root } = planFor({ ...CHAIN, "run/short.js": "", "run/long.js": "" });
  expect(planOf(root, { suite: ["run/short.js", "run/long.js"] }).wholeBuild).toBe("node gen.js");
});
