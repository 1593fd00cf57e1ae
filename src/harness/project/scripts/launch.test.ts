import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { emptyFolder } from "../../../../test/cli/hearsay.js";
import { appliedLaunch, appliedScripts, applyScripts } from "./applied.js";
import { isAutomaticStep } from "./build.js";
import { chosenRuns } from "./choice.js";
import { planOf } from "./plan.js";
import { loadedByRunner } from "./runs.js";

type Texts = Readonly<Record<string, string>>;

function project(scripts: Texts, files: Texts = {}): string {
  const root = emptyFolder();
  const all = {
    "package.json": JSON.stringify({ scripts }),
    "bench/a.js": 'import "tinybench"',
    "bench/b.js": 'import "tinybench"',
    "bench/all.js": "for (const file of readdirSync(folder)) await import(file);",
    "bench.config.ts": "",
    "v.bench.ts": 'import { bench } from "vitest"',
    "node_modules/.bin/tsc": "",
    ...files,
  };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  return root;
}

function lineOf(scripts: Texts, suite = "bench/a.js", nodeFlag: string[] = []): string {
  const root = project(scripts);
  return applyScripts([root, root], [suite], { nodeFlag }).join("\n");
}

it.each([
  ["node bench/a.js", ""],
  ["cross-env A=1 B='x y' node -C source ./bench/a", "applied A=1 B='x y' -C source"],
  ["export A=1 && node --no-opt bench/a.js", "applied A=1 --no-opt"],
  ['NODE_OPTIONS="--conditions=source" node bench/*.js', "applied --conditions=source"],
  ["node --import ./setup.js bench/a.js", "applied --import ./setup.js"],
  ["node bench/b.js && echo next && node bench/a.js && node report.js", ""],
  ["tsc -p . && make && node bench/a.js", "not run: npx tsc -p . && make"],
  ["(cd c && make) && node bench/a.js", "not run: (cd c && make)"],
  ["cd bench && npm i && node a.js", "applied cd bench"],
  [
    "A=$B node --prof --nonsense bench/a.js -n 5 | tee x",
    "not applied: | tee x, A=$B, --prof, --nonsense; not applied without --script bench: -n 5",
  ],
  ["node --env-file=missing.env bench/a.js", "not applied: --env-file=missing.env"],
  [
    "make; taskset -c 0 node --no-opt bench/a.js",
    "applied --no-opt; not applied: taskset -c 0; not run: make",
  ],
  ["mkdir -p out && tsc --noEmit && node bench/a.js", ""],
  ["rm -rf lib && tsc && node bench/a.js", "not run: rm -rf lib && npx tsc"],
  ["A=1 node bench/all.js", "applied A=1"],
  ["A=1 node b.bench.js", ""],
  ["A=1 node bench/all.js && B=2 node bench/a.js", "applied B=2; not run: A=1 node bench/all.js"],
  ["if a; then b; fi; node bench/a.js", "not applied: if a ; then b ; fi ;"],
  ["node bench/a.js && A=1 node bench/a.js", "not applied: A=1 node bench/a.js"],
  ["sh bench.sh", "not applied: sh bench.sh"],
  ["node gen.js && make bench", "not applied: node gen.js && make bench"],
  ["tsc && hearsay bench", ""],
  ["hearsay bench bench/a.js", ""],
  ["A=1 pnpm hearsay bench bench/a.js --quick", "applied A=1"],
  ["bun bench/a.js", "not applied: bun bench/a.js"],
])("reads %s", (bench, line) => {
  expect(lineOf({ bench })).toBe(line && `script "bench": ${line}`);
});

it("applies no script whose runner was seen to load other files", ({ onTestFinished }) => {
  onTestFinished(() => loadedByRunner.clear());
  loadedByRunner.set("bench/b.js", ["bench/b.js"]);
  expect(lineOf({ bench: "A=1 node bench/b.js" })).toBe("");
});

it("follows the script that runs the file, beside one that runs another", () => {
  const root = project({ bench: "node bench/all.js", benchmark: RUN });
  expect(planOf(root, { suite: ["bench/a.js"] }).doubts).toEqual([]);
});

it("follows pre scripts and npm run, and prefers the script named bench", () => {
  const scripts = {
    lint: "eslint bench/a.js",
    "bench:only": "B=2 node",
    asbuild: "asc a.ts",
    prebench: "make",
    bench: "yarn asbuild && A=1 npm run bench:only -- bench/a.js",
  };
  expect(lineOf(scripts)).toBe(
    'script "bench": applied A=1 B=2; not run: npm run prebench && yarn asbuild',
  );
  expect(lineOf({ lint: scripts.lint, a: "npm run b", b: "npm run a" })).toBe("");
});

it("takes vitest bench for the files that it selects", () => {
  const line = (bench: string, suite = "v.bench.ts") => lineOf({ bench: `A=1 ${bench}` }, suite);
  expect(line("vp test bench --run")).toBe('script "bench": applied A=1');
  expect(line("pnpm exec vitest bench --run")).toBe('script "bench": applied A=1');
  expect(line("vitest bench v --config x.ts")).toBe(
    'script "bench": applied A=1; not applied: --config x.ts',
  );
  for (const flag of ["-c ", "--config ", "--config="]) {
    expect(line(`vitest bench ${flag}bench.config.ts`)).toBe(
      'script "bench": applied --config bench.config.ts A=1',
    );
  }
  expect(line("dotenv -e a.env -- vitest bench")).toBe(
    'script "bench": applied A=1; not applied: dotenv -e a.env --',
  );
  expect(line("node --no-opt node_modules/vitest/vitest.mjs bench")).toBe(
    'script "bench": applied A=1; not applied: node --no-opt',
  );
  expect([line("vitest bench other"), line("vitest bench", "bench/a.js")]).toEqual(["", ""]);
});

it("lets --node-flag replace the script's flag", () => {
  const bench = "node --conditions=source --no-opt bench/a.js";
  expect(lineOf({ bench }, "bench/a.js", ["--conditions=other"])).toBe(
    'script "bench": applied --no-opt; not applied: --conditions=source',
  );
});

it("reads each side's env file, which replaces no variable and is not printed", () => {
  vi.stubEnv("KEPT", "outer");
  onTestFinished(() => void vi.unstubAllEnvs());
  const bench = "SET=script node --env-file=a.env bench/a.js";
  const side = (value: string) =>
    project({ bench }, { "a.env": `\uFEFFA=${value}\r\nKEPT=1\r\nSET=1` });
  const roots = [side("old"), side("new")] as const;
  expect(applyScripts(roots, ["bench/a.js"], {})).toEqual([
    'script "bench": applied SET=script --env-file=a.env',
  ]);
  expect(roots.map((root) => appliedLaunch({ root, suite: "bench/a.js" }).env)).toEqual([
    { A: "old", SET: "script" },
    { A: "new", SET: "script" },
  ]);
});

it("gives a side without a script that of the other, and shows scripts that differ", () => {
  const head = project({ bench: "A=1 node bench/a.js" });
  const lines = (base: string) => applyScripts([base, head], ["bench/a.js"], {});
  expect(lines(project({}))).toEqual(['script "bench": applied A=1']);
  expect(lines(project({ bench: "node bench/a.js" }))).toEqual([
    "base: nothing to apply",
    'head: script "bench": applied A=1',
  ]);
});

it("guesses a build from the names of scripts", () => {
  const scripts = [{}, { asbuild: "a", build: "b" }, { asbuild: "a", build: "npm run asbuild" }];
  expect(scripts.map((each) => planOf(project(each as Texts), {}).wholeBuild)).toEqual([
    null,
    "npm run asbuild && npm run build",
    "npm run build",
  ]);
});

it("follows scripts that npm-run-all runs in sequence, but not in parallel", () => {
  const line = (bench: string) => lineOf({ bench, build: "make", "bench:a": "node bench/a.js" });
  for (const runner of ["run-s", "npm-run-all -s"]) {
    expect(line(`cross-env A=1 ${runner} build "bench:*"`)).toBe(
      'script "bench": applied A=1; not run: A=1 npm run build',
    );
  }
  expect(line("npm-run-all -p build bench:a")).toContain("not applied: npm-run-all -p");
});

it("says that the script of a workspace's root was not applied", () => {
  const bench = "A=1 npm run bench -w bench";
  const inner = JSON.stringify({ scripts: { bench: "B=2 node a.js" } });
  const root = project({ bench }, { "bench/package.json": inner });
  expect(applyScripts([root, root], ["bench/a.js"], {})).toEqual([
    'script "bench": applied B=2',
    `script "bench": not applied: ${bench}`,
  ]);
});

it.each([
  ["node bench/a.js", ["--conditions=source"]],
  ["NODE_OPTIONS=--no-warnings node bench/a.js", ["--no-warnings"]],
])("takes node-options from .npmrc as npm does for %s", (bench, flags) => {
  const root = project({ bench }, { ".npmrc": 'a=1\r\nnode-options = "-C source" ; why\r\n' });
  applyScripts([root, root], ["bench/a.js"], {});
  expect(appliedLaunch({ root, suite: "bench/a.js" }).flags).toEqual(flags);
});

it("takes node-options from the root, past a member's .npmrc without them", () => {
  const files = {
    ".npmrc": "node-options=--no-opt",
    "bench/.npmrc": "fund=false",
    "bench/package.json": JSON.stringify({ scripts: { bench: "node a.js" } }),
  };
  const root = project({}, files);
  applyScripts([root, root], ["bench/a.js"], {});
  expect(appliedLaunch({ root, suite: "bench/a.js" }).flags).toEqual(["--no-opt"]);
});

const RUN = "node bench/a.js";
const VARIANTS = { "bench:local": RUN, "bench:prod": `A=prod ${RUN}` };

function envOf(root: string, script?: string | false, base = root) {
  applyScripts([base, root], ["bench/a.js"], { script });
  return appliedLaunch({ root: base, suite: "bench/a.js" }).env;
}

it.each<[Texts, string | undefined]>([
  [VARIANTS, undefined],
  [{ bench: "make bench", "bench:prod": `A=prod ${RUN}` }, undefined],
  [{ ...VARIANTS, "bench:local": "sh local.sh" }, undefined],
  [{ bench: "hearsay gate", "bench:prod": `A=prod ${RUN}` }, undefined],
  [{ debug: `A=1 ${RUN}` }, undefined],
  [{ bench: `A=1 ${RUN}`, benchmark: `A=2 ${RUN}` }, undefined],
  [{ "bench:a": `A=1 ${RUN}`, "bench:b": "A=1 node --jitless bench/a.js" }, undefined],
  [{ "bench:a": `A=1 ${RUN}`, "bench:b": "A=2 hearsay bench bench/a.js" }, undefined],
  [{ ...VARIANTS, benchmark: `A=1 ${RUN}` }, "1"],
  [{ "bench:prod": `A=prod ${RUN}`, bench: "A=1 node bench/all.js" }, "1"],
  [
    { debug: `A=2 ${RUN}`, perf: `A=1 B=1 ${RUN}`, "bench:json": `B=1 A=1 ${RUN} --json` },
    undefined,
  ],
])("never guesses between %j", (scripts, value) => {
  expect(envOf(project(scripts))["A"]).toBe(value);
  expect(lineOf(scripts).includes("--script")).toBe(value === undefined);
});

it("applies the chosen script or none, and refuses one that runs no file", () => {
  const root = project({ ...VARIANTS, bench: `A=1 ${RUN}`, lint: "eslint ." });
  expect([envOf(root, "bench:prod"), envOf(root, false)]).toEqual([{ A: "prod" }, {}]);
  expect(() => envOf(root, "lint")).toThrow('"bench:local", "bench:prod", "bench"');
});

it("does not let the base apply a script that the head did not choose", () => {
  const base = project({ "bench:prod": VARIANTS["bench:prod"] });
  for (const head of [VARIANTS, { ...VARIANTS, bench: RUN }])
    expect(envOf(project(head), undefined, base)).toEqual({});
});

it("gives a script that nobody chose neither variables nor env files", () => {
  vi.stubEnv("SIZE", "1000");
  onTestFinished(() => void vi.unstubAllEnvs());
  const perf = "SIZE=10 node --env-file=a.env --env-file=b.env bench/a.js";
  const root = project({ perf }, { "a.env": "A=1", "b.env": "B=1" });
  expect(envOf(root)).toEqual({});
  for (const args of [
    ["init", "-q"],
    ["add", "a.env"],
  ])
    execFileSync("git", args, { cwd: root });
  expect(envOf(root)).toEqual({});
  expect(envOf(root, "perf")).toEqual({ A: "1", B: "1", SIZE: "10" });
  expect(lineOf({ perf: "node -r dotenv/config bench/a.js" })).toContain("without --script perf");
});

it("gives a script that nobody chose only Node's own flags", () => {
  expect(lineOf({ perf: "A=1 node --no-opt --import ./prod.js bench/a.js prod" })).toBe(
    'script "perf": applied --no-opt; not applied without --script perf: A=1 --import ./prod.js prod',
  );
  expect(lineOf({ perf: "vitest bench -c bench.config.ts" }, "v.bench.ts")).toContain(
    "without --script perf: --config",
  );
});

it("keeps a password out of the record", () => {
  const root = project({ bench: `DB=mysql://a:secret@db.invalid A=1 ${RUN}` });
  envOf(root);
  expect(appliedScripts([root, root]).scripts![1]!.applied).toEqual(["DB=…", "A=1"]);
});

it.each<[Texts, string]>([
  [{ bench: `node data.js && ${RUN}` }, "npm run build && node data.js"],
  [{ bench: `yarn build && node data.js && ${RUN}` }, "yarn build && node data.js"],
  [{ bench: `tsc && ${RUN}` }, "npx tsc"],
  [{ bench: `. ./settings && ${RUN}` }, "npm run build"],
  [{ bench: `export $(cat settings) && ${RUN}` }, "npm run build"],
  [
    { bench: `export A=1 $(cat b) && make && ${RUN}` },
    "npm run build && export A=1 $(cat b) && make",
  ],
  [{ bench: `. ./settings && make && ${RUN}` }, "npm run build && . ./settings && make"],
  [{ bench: RUN, prebench: "npm run build" }, "npm run prebench"],
  [{ bench: RUN, prebench: "make data" }, "npm run build && npm run prebench"],
  [{ bench: `npm run asbuild && ${RUN}`, asbuild: "asc" }, "npm run asbuild && npm run build"],
  [{ "bench:prod": `node seed.js && ${RUN}`, "bench:local": RUN }, "npm run build"],
  [{ bench: "make && node out/a.js" }, "npm run build && make"],
])("keeps the project's build for %j", (scripts, line) => {
  const root = project({ build: "tsc", ...scripts });
  expect(planOf(root, {}).wholeBuild).toBe(line);
  expect(planOf(root, { build: line }).wholeBuild).toBe(line);
});

function launchIn(scripts: Texts, script?: string | false, files: Texts = {}) {
  const root = project(scripts, files);
  const suite = scripts["bench"]?.includes("vitest") ? "v.bench.ts" : "bench/a.js";
  applyScripts([root, root], [suite], { script });
  return appliedLaunch({ root, suite });
}

it.each<[Texts, string[], string | null]>([
  [{ bench: `${RUN} wide 0.5 100 > out.txt` }, ["wide", "0.5", "100"], null],
  [{ bench: `ts-node -T --files bench/a.js wide` }, ["wide"], null],
  [{ bench: `taskset -c 0 ts-node bench/a.js wide 2>&1 | tee log` }, ["wide"], null],
  [{ bench: "vp test bench --run" }, [], null],
  [{ bench: "vitest bench --reporter verbose --outputJson=a.json --no-watch" }, [], null],
  [{ "bench:a": `${RUN} wide`, "bench:b": `${RUN} wide` }, [], "--script bench:a"],
  [{ debug: RUN }, [], null],
  [{ bench: `${RUN} wide --upload` }, [], "--script bench "],
  [{ bench: `${RUN} out/results.json` }, [], "--script bench "],
  [{ "bench:a": `${RUN} wide`, "bench:b": RUN }, [], "--script bench:b"],
  [{ "bench:a": RUN, "bench:b": `${RUN} wide` }, [], "--script bench:b"],
  [VARIANTS, [], "--script bench:prod"],
  [{ bench: "node bench/all.js wide" }, [], "--no-script"],
  [{ bench: `${RUN} $SIZE` }, [], "--no-script"],
  [{ bench: `${RUN} && A=1 ${RUN}` }, [], "--no-script"],
  [{ bench: `for a in 1 2; do A=$a ${RUN}; done` }, [], "--no-script"],
  [{ bench: "sh run.sh" }, [], "--no-script"],
  [{ bench: "bun run bench/a.js" }, [], "uses bun"],
  [{ bench: "vitest bench --reporter=dot --mode wide" }, [], "--no-script"],
])("gives the file of %j the arguments %j, and asks for %s", (scripts, args, flag) => {
  const launch = launchIn(scripts);
  expect([launch.args ?? [], launch.doubt]).toEqual([args, flag && expect.stringContaining(flag)]);
  expect(launchIn(scripts, false).doubt).toBeUndefined();
});

it("passes options with --script, and still misses the variables of a workspace's root", () => {
  expect(launchIn({ bench: `${RUN} --save` }, "bench")).toMatchObject({
    args: ["--save"],
    doubt: null,
  });
  const files = { "bench/package.json": JSON.stringify({ scripts: { bench: "node a.js" } }) };
  expect(launchIn({ bench: "pnpm -r bench" }, "bench", files)).toMatchObject({
    folder: "bench",
    doubt: null,
  });
  expect(launchIn({ bench: "WIDE=1 pnpm -r bench" }, "bench", files).doubt).not.toBeNull();
});

it("does not follow a cd out of the project", () => {
  const root = project({});
  writeFileSync(
    join(root, "package.json"),
    JSON.stringify({ scripts: { bench: `cd .. && node ${basename(root)}/bench/a.js` } }),
  );
  applyScripts([root, root], ["bench/a.js"], {});
  expect(appliedLaunch({ root, suite: "bench/a.js" })).toMatchObject({
    folder: "",
    unfollowed: ["cd .."],
  });
});

it.each<[Texts, string | null]>([
  [
    { asbuild: "asc", compile: "tsc", prebench: "make", bench: RUN },
    "npm run asbuild && npm run compile",
  ],
  [{ "build:wasm": "asc", bench: `docker compose up && ${RUN}` }, null],
  [{ build: "tsc", postbuild: "upload", bench: "sh run.sh" }, "npm run build"],
])("may build %j with %s", (scripts, line) => {
  expect(planOf(project(scripts), { suite: ["bench/a.js"] }).automatic?.line ?? null).toBe(line);
});

it.each([
  ["npm i && yarn build", true],
  ["tsc", true],
  ["npm run build && make", false],
  ["FAST=1 npm run build", false],
])("whether the automatic build covers %s: %s", (step, isCovered) => {
  const root = project(
    { build: "tsc", bench: `${step} && cd bench && node ./` },
    { "bench/index.js": 'import "tinybench"' },
  );
  const [run] = chosenRuns(root, ["bench/index.js"], undefined);
  expect([run!.line, isAutomaticStep(run!)]).toEqual(["node ./", isCovered]);
});
