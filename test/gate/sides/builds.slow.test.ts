/** When the gate builds: each kind of benchmark, in each state of the output that it loads. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { unmeasuredWords } from "../../../src/report/documents/timing/unmeasured.js";
import { onlyInFull, sample } from "../../sample.js";
import { benchOf, needsIsolation, Repository, skipStages, type Files } from "../repository.js";

skipStages("usage", "check");

const library = (cost: number): string => `export const COST = ${cost};
export const run = () => Array.from({ length: 100 * COST }, (_, at) => at).length > 0;
let recent = [];
export const create = (nodes) => void (recent = Array.from({ length: nodes }, () => []));
export const has = (node, id) => recent[node].includes(id);
export function addUnseen(node, id) {
  if (has(node, id)) return false;
  if (recent[node].push(id) > 16 / COST) recent[node].shift();
  return true;
}`;
const NODE = `import { createSocket } from "node:dgram";
import { COST } from "./dist/a.js";
export default { nodes: 5, within: 5, start({ id, nodes, addressOf }) {
  const socket = createSocket("udp4").bind(7000);
  setInterval(() => { for (let k = 1; k <= COST; k++) socket.send("a", 7000, addressOf((id + k) % nodes)); }, 1000);
  return () => ({ id });
} };`;
const SCENARIO =
  "{ name: a, protocol: replica-sync, nodes: 200, stop: { maxRounds: 40 }, parameters: { updates: 16, filter: ./dist/a.js } }";
const PROGRAM = readFileSync(join(import.meta.dirname, "../../programs/node.wasm"));

/** The build copies `source` to `output`. */
interface Kind {
  readonly kind: string;
  readonly files: Files;
  readonly source: string;
  readonly output: string;
  readonly versions: readonly [Files[string], Files[string]];
}

const SCRIPT = {
  source: "src/a.js",
  output: "dist/a.js",
  versions: [library(1), library(4)],
} as const;
const KINDS: readonly Kind[] = [
  { ...SCRIPT, kind: "file", files: { "a.bench.js": benchOf({ run: "lib.run" }, "./dist/a.js") } },
  { ...SCRIPT, kind: "scenario", files: { "a.bench.yaml": SCENARIO } },
  { ...SCRIPT, kind: "cluster", files: { "a.node.ts": NODE } },
  // The head's module only gains an empty custom section.
  {
    kind: "program",
    files: {},
    source: "src/a.c",
    output: "dist/a.wasm",
    versions: [PROGRAM, Buffer.concat([PROGRAM, Buffer.of(0, 1, 0)])],
  },
];

async function gate({ files, source, output, versions }: Kind, state: string) {
  const build = `node -e "fs.cpSync('${source}', '${output}')"`;
  const repository = new Repository({
    ...files,
    ".gitignore": state === "ignored" ? "node_modules\ndist" : "node_modules",
    "package.json": JSON.stringify({ type: "module", scripts: { build } }),
    [source]: versions[0],
    [output]: versions[0],
  });
  repository.commit({ [source]: versions[1] });
  const flags = [...Object.keys(files).map((file) => `--suite=${file}`), state].filter((each) =>
    each.startsWith("--"),
  );
  const { code, record } = await repository.gate("--base=HEAD~1", "--count", "--strict", ...flags);
  const isStale = unmeasuredWords([record])?.includes(source) === true;
  return { code, isStale, build: record.header.chosen?.build };
}

const casesOf = (...states: string[]) =>
  KINDS.flatMap((kind) => states.map((state) => ({ ...kind, state })));

it.each(sample(casesOf("--no-build", "--build=exit 0"), 2))(
  "a stale $kind is undecided with $state",
  async (each) => {
    expect(await gate(each, each.state)).toEqual({ code: 3, isStale: true, build: undefined });
  },
);

it.for(sample(casesOf("ignored", "committed", "--build=npm run build"), 1))(
  "a $kind measures the change: $state",
  async (each, context) => {
    const chosen = each.state.startsWith("--") ? undefined : "npm run build";
    if (chosen !== undefined) needsIsolation(context);
    const { code, isStale, build } = await gate(each, each.state);
    expect([code === 1, isStale, build]).toEqual([each.kind !== "program", false, chosen]);
  },
);

const COUNT = ["--base=HEAD~1", "--count"];
const manifest = (scripts: object): string => JSON.stringify({ type: "module", scripts });
const copy = (from: string, to: string): string => `node -e "fs.cpSync('${from}', '${to}')"`;
const withBuild = (scripts: object, more: Files = {}): Repository =>
  new Repository({
    "package.json": manifest(scripts),
    "a.bench.js": benchOf({ run: "lib.run" }, "./index.js"),
    "index.js": library(1),
    ...more,
  });

it.for(["lib/main.js", "main.txt"])(
  "builds for %s, whatever its output is called",
  async (source, context) => {
    onlyInFull(context);
    needsIsolation(context);
    const repository = withBuild({ build: copy(source, "index.js") }, { [source]: library(1) });
    repository.commit({ [source]: library(4) });
    expect((await repository.gate(...COUNT)).code).toBe(1);
  },
);

it("does not claim that a benchmark which the budget left uncounted misses the edit", async (context) => {
  onlyInFull(context);
  needsIsolation(context);
  const repository = withBuild(
    { build: "true" },
    {
      "0.bench.js": benchOf({ run: "lib.run" }, "./other.js"),
      "other.js": library(1),
      "a.bench.js": benchOf(
        { run: "() => new Promise((done) => setTimeout(done, 2000))" },
        "./index.js",
      ),
    },
  );
  repository.commit({ "index.js": library(4) });
  const { stderr } = await repository.hearsay("gate", ...COUNT, "--budget", "1s");
  expect(stderr).toMatch(/only [01] of 2 benchmarks could be counted, and none of those loads/);
});

it("does not pass --strict without a build, whatever the language of the source", async () => {
  const repository = withBuild({}, { "src/index.jst": library(1) });
  repository.commit({ "src/index.jst": library(4), "src/README.md": "a" });
  const { code, record } = await repository.gate(...COUNT, "--strict");
  expect([code, unmeasuredWords([record])]).toEqual([
    3,
    "the change was not measured: no benchmark loads src/index.jst",
  ]);
});

it("does not build if the benchmarks load every edit but tests and documents", async (context) => {
  onlyInFull(context);
  needsIsolation(context);
  const repository = withBuild({ build: "exit 1" });
  repository.commit({ "index.js": library(4), "README.md": "a", "test/a.js": "a()" });
  expect((await repository.gate(...COUNT)).code).toBe(1);
  repository.commit({ "other.js": "a()" });
  await expect(repository.gate(...COUNT)).rejects.toThrow("does not build");
});

it("names both flags for a build that is more than the usual scripts", async (context) => {
  onlyInFull(context);
  const scripts = { build: "exit 0", "build:wasm": copy("main.js", "index.js") };
  const repository = withBuild(scripts, { "main.js": library(1) });
  repository.commit({ "main.js": library(4) });
  const { code, stderr } = await repository.hearsay("gate", ...COUNT);
  expect([code, stderr]).toEqual([2, expect.stringMatching(/--no-build.*--build .npm run build/)]);
});

it("asks for --build if only the base's build needs the network, and repeats that after a failure", async (context) => {
  onlyInFull(context);
  needsIsolation(context);
  let requests = 0;
  const server = createServer((_, reply) => reply.end(String(requests++))).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const build = `import fs from "node:fs";
const url = "http://127.0.0.1:${(server.address() as AddressInfo).port}";
if (fs.readFileSync("main.js", "utf8").includes("COST = 1") && (await (await fetch(url)).text()) === "0")
  throw new Error("ECONNRESET");
fs.copyFileSync("main.js", "index.js");`;
  const repository = withBuild(
    { build: "node build.js" },
    { "build.js": build, "main.js": library(1) },
  );
  repository.commit({ "main.js": library(4) });
  const refused = await repository.hearsay("gate", ...COUNT);
  expect([refused.code, requests], refused.stderr).toEqual([2, 0]);
  const { code, stderr } = await repository.follow(refused.stderr);
  expect([code, requests], stderr).toEqual([1, 2]);
});
