/** Users' filters in the round: their outcome, against the built-in filters and against calculations. */
import { spawnSync } from "node:child_process";
import { cpSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { SweepRecord } from "../../src/records/sweep/record.js";
import { sweepContent } from "../../src/report/documents/sweep/document.js";
import { sweepRecordSchema } from "../../src/records/sweep/record.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { sha256 } from "../../src/shared/sha256.js";
import { runScenario } from "../../src/runs/run-protocol.js";
import { read } from "../docs/generated.js";
import { digestsOf, EXACT, hearsay, meanIn, projectWith, recordOf } from "./project.js";
import { loadFilter } from "../../src/optional/own-code/filters/load.js";
import { onlyInFull } from "../sample.js";

/** With 12 peers, nearly every filter gets all 64 ids. */
const FULL = "--set updates=64 --set updatesPerRound=16 --set fanout=12 --set compareEvery=0";
const ONCE = "--trials 1 --backend wasm --no-observe";

/** The rate of 512 bits with 64 ids, if an id sets one bit in each word of a block. */
function blockRate(blockWords: number): number {
  const share = blockWords / 16;
  let chance = (1 - share) ** 64;
  let rate = 0;
  for (let ids = 0; ids <= 64; ids++) {
    rate += chance * (1 - (31 / 32) ** ids) ** blockWords;
    chance *= ((64 - ids) / (ids + 1)) * (share / (1 - share));
  }
  return rate;
}

it("the built-in kernel as a file gives the built-in's digest and rate, on both backends and two workers", async (context) => {
  onlyInFull(context);
  const folder = projectWith({
    "same.as.ts": `import { populationAddHashes } from "./assembly/kernels/bloom";
      export function addUnseen(rows: u32, bytes: u32, nodes: u32, ids: u32, count: u32, unseen: u32): void {
        populationAddHashes(rows, 0, bytes >>> 5, nodes, ids, count, unseen, 0, 0);
      }`,
  });
  const run =
    "--nodes 70000 --set updates=40 --set updatesPerRound=10 --set filterBits=256 --max-rounds 16 --trials 1 --no-observe";
  const builtIn = await recordOf(folder, `${run} --backend wasm`);
  const own = await recordOf(folder, `${run} --set filter=./same.as.ts --workers 2`);
  expect(own.arms.map(({ workers }) => workers)).toEqual([2, 2]);
  expect(digestsOf(own)).toEqual([...digestsOf(builtIn), ...digestsOf(builtIn)]);
  expect(meanIn(own, "falsePositiveRate")).toBe(meanIn(builtIn, "falsePositiveRate"));
});

it("counts the rate of a filter whose layout the split-block formula does not know", async (context) => {
  onlyInFull(context);
  const folder = projectWith({
    "four.ts": `export function addUnseen(rows, words, nodes, ids, count, unseen) {
      for (let i = 0; i < count; i++) {
        let missing = 0;
        for (let word = 0; word < 4; word++) {
          const at = nodes[i] * words + 4 * (ids[i] >>> 30) + word, bit = 1 << (ids[i] >>> (5 * word));
          missing |= bit & ~rows[at];
          rows[at] |= bit;
        }
        unseen[i] = +(missing !== 0);
      }
    }`,
  });
  const rateOf = async (filter: string) =>
    meanIn(
      await recordOf(
        folder,
        `--nodes 2000 ${FULL} --trials 8 --backend wasm --set filter=${filter}`,
      ),
      "falsePositiveRate",
    )!;
  expect((await rateOf("./four.ts")) / blockRate(4)).toBeCloseTo(1, 1);
  expect((await rateOf("split-block")) / blockRate(8)).toBeCloseTo(1, 1);
});

describe("C and Rust", () => {
  const RUN =
    "--nodes 70000 --set updates=24 --set updatesPerRound=12 --set filterBits=256 --max-rounds 14";
  const stored = () => {
    const folder = projectWith();
    cpSync(import.meta.dirname, join(folder, "stored"), { recursive: true });
    return folder;
  };

  it("agree with each other, with any number of workers, and with the formula", async () => {
    const folder = stored();
    const c = await recordOf(folder, `${RUN} ${ONCE} --set filter=./stored/c.wasm`);
    const rust = await recordOf(
      folder,
      `${RUN} ${ONCE} --set filter=./stored/rust.wasm --workers 2`,
    );
    expect(digestsOf(rust)).toEqual(digestsOf(c));
    const full = await recordOf(
      folder,
      `--nodes 2000 ${FULL} --trials 8 --backend wasm --set filter=./stored/rust.wasm`,
    );
    expect(meanIn(full, "falsePositiveRate")! / blockRate(8)).toBeCloseTo(1, 1);
  });

  it("keep their static data when they take turns with other filters in one memory", async (context) => {
    onlyInFull(context);
    const folder = stored();
    const line = `run replica-sync --nodes 300 ${FULL} --trials 3 --json --no-report`;
    const { stdout } = await hearsay(
      folder,
      `${line} --set filter=./stored/c.wasm,split-block,./stored/rust.wasm`,
    );
    const [c, builtIn, rust] = sweepRecordSchema.parse(JSON.parse(stdout)).runs;
    expect(rust!.digest).toBe(c!.digest);
    expect(builtIn!.scenario).toMatchObject({ files: {}, choices: { filter: "split-block" } });
    const alone = await recordOf(folder, `--nodes 300 ${FULL} --trials 3 --backend wasm`);
    expect(builtIn!.summary["bytesPerNode"]!.mean).toBe(meanIn(alone, "bytesPerNode"));
  });

  it.for([
    ["clang", "c.wasm"],
    ["rustc", "rust.wasm"],
  ] as const)("are built by the manual's line for %s", async ([tool, file], { skip }) => {
    const probe =
      tool === "clang"
        ? "command -v clang && command -v wasm-ld"
        : 'test -d "$(rustc --print sysroot)/lib/rustlib/wasm32-unknown-unknown"';
    skip(
      spawnSync("sh", ["-c", probe]).status !== 0,
      `${tool} is not installed with its tools for WebAssembly`,
    );
    const folder = stored();
    cpSync(join(packageRoot, "docs/filters"), folder, { recursive: true });
    const [link, ...commands] = /```sh\n(LINK=[^`]*)/
      .exec(read("docs/your-kernel.md"))![1]!
      .split(/(?<!\\)\n/);
    const command = commands.find((each) => each.startsWith(tool))!;
    const built = spawnSync("sh", ["-c", `${link}\n${command}`], { cwd: folder, encoding: "utf8" });
    expect(built.status, built.stderr).toBe(0);
    const digests = async (path: string) =>
      digestsOf(await recordOf(folder, `--nodes 500 ${FULL} ${ONCE} --set filter=${path}`));
    expect(await digests(`./${file}`)).toEqual(await digests(`./stored/${file}`));
  });
});

describe("a filter with its own state", () => {
  const outcomeOf = async (folder: string, flags: string) => {
    const record = await recordOf(folder, flags);
    return ["rounds", "bytesPerNode", "duplicatesStopped", "acceptedAgain"].map((name) =>
      meanIn(record, name),
    );
  };

  it.for(["", " --latency 20ms"])(
    "is emptied in a crash, as the built-in exact set is%s",
    async (clock, context) => {
      onlyInFull(context);
      const folder = projectWith({
        "exact.mjs": `${EXACT}export const clear = (node) => sets[node].clear();`,
        "kept.mjs": `${EXACT}export const clear = () => {};`,
        "crash.yaml": `name: crash\nprotocol: replica-sync\nenvironment:\n  outages: [{ share: 0.5, from: ${clock ? "1 s, until: 1.2 s" : "5, until: 6"}, state: lost }]`,
      });
      const outcome = async (filter: string) => {
        const { stdout, stderr } = await hearsay(
          folder,
          `run crash.yaml --nodes 200 --set updates=16 ${ONCE} --max-rounds 30 --json --no-report${clock} --set filter=${filter}`,
        );
        expect(stdout, stderr).not.toBe("");
        const { arms } = JSON.parse(stdout) as {
          arms: { summary: Record<string, { mean: number }> }[];
        };
        return ["rounds", "bytesPerNode", "falsePositiveShare"].map(
          (name) => arms[0]!.summary[name]!.mean,
        );
      };
      const exact = await outcome("exact");
      expect(await outcome("./exact.mjs")).toEqual(exact);
      expect(await outcome("./kept.mjs")).not.toEqual(exact);
    },
  );

  it("that forgets too early accepts duplicates again, and sends more", async (context) => {
    onlyInFull(context);
    const folder = projectWith({
      "by-time.mjs": EXACT.replace(
        ".add(id)",
        ".add(id) && setTimeout(() => sets[node].delete(id), 800)",
      ),
    });
    const run = `--nodes 500 --set updates=16 ${ONCE} --set filter=`;
    const [, exactBytes] = await outcomeOf(folder, `${run}exact`);
    const [, bytes, , acceptedAgain] = await outcomeOf(folder, `${run}./by-time.mjs`);
    expect(acceptedAgain).toBeGreaterThan(0.1);
    expect(bytes).toBeGreaterThan(exactBytes!);
  });

  it("is measured when it is fullest, also if it is empty at the end", async (context) => {
    onlyInFull(context);
    // Up to 64 ids of 12 bits, in a buffer of 1 KiB that is dropped after round 12.
    const folder = projectWith({
      "brief.mjs": `let rows = [];
        export function create(nodes) { rows = new Uint32Array(256 * nodes); }
        const at = (node, id) => 256 * node + ((id >>> 5) & 127);
        export const has = (node, id, round) => round <= 12 && ((rows[at(node, id)] >>> id) & 1) === 1;
        export function addUnseen(node, id, round) {
          const isNew = round <= 12 && !has(node, id, round);
          rows[at(node, id)] |= 1 << id;
          return isNew || round > 12;
        }`,
    });
    const record = await recordOf(
      folder,
      `--nodes 4000 ${FULL} --min-rounds 16 --max-rounds 16 --trials 6 --backend wasm --set filter=./brief.mjs`,
    );
    expect(meanIn(record, "falsePositiveRate")! / (1 - (1 - 1 / 4096) ** 64)).toBeCloseTo(1, 1);
    expect(meanIn(record, "filterBytesPerNode")! / 1024).toBeCloseTo(1, 1);
  });

  it("may be an instance of a class, whose salt does not depend on a thread's first seed", async () => {
    const folder = projectWith({
      "salted.mjs": `export default new (class {
        #salt = (Math.random() * 2 ** 32) | 1;
        #key(id) { return Math.imul(id, this.#salt) >>> 26; }
        create(nodes) { this.sets = Array.from({ length: nodes }, () => new Set()); }
        has(node, id) { return this.sets[node].has(this.#key(id)); }
        addUnseen(node, id) { return !this.has(node, id) && Boolean(this.sets[node].add(this.#key(id))); }
      })();`,
    });
    // A thread imports a file once, so the second run gets a copy.
    cpSync(join(folder, "salted.mjs"), join(folder, "copy.mjs"));
    const flags = "--nodes 100 --backend wasm --no-observe --set updates=16";
    const both = await recordOf(folder, `${flags} --seed 1 --trials 2 --set filter=./salted.mjs`);
    const last = await recordOf(folder, `${flags} --seed 2 --trials 1 --set filter=./copy.mjs`);
    expect(digestsOf(last)).toEqual(digestsOf(both).slice(1));
  });

  it("gets the same salt from the clocks in every import", async (context) => {
    onlyInFull(context);
    const salted = `const clocks = [Date.now(), +new Date(), performance.now(), ...process.hrtime(), process.hrtime.bigint(), process.uptime()];
      const salt = [...clocks.join()].reduce((hash, digit) => Math.imul(hash, 31) + digit.charCodeAt(0), 0) | 1;
      ${EXACT.replaceAll("(id)", "(Math.imul(id, salt) >>> 26)")}`;
    const folder = projectWith({ "one.mjs": salted, "two.mjs": salted });
    const digests = async (file: string) =>
      digestsOf(await recordOf(folder, `--nodes 100 ${ONCE} --set filter=./${file}`));
    expect(await digests("one.mjs")).toEqual(await digests("two.mjs"));
  });

  it("has its shared buffers counted, and unknown memory if its import makes a large one", async () => {
    const shared = `let table; ${EXACT.replace("{ sets =", "{ table = new SharedArrayBuffer(nodes * 1e5); sets =")}`;
    const fixed = `export const fixed = new Uint8Array(1e7); ${shared}`;
    const folder = projectWith({ "shared.ts": shared, "fixed.mjs": fixed });
    const bytes = async (file: string) =>
      meanIn(
        await recordOf(folder, `--nodes 100 ${ONCE} --set filter=./${file}`),
        "filterBytesPerNode",
      );
    expect((await bytes("shared.ts"))! / 1e5).toBeCloseTo(1, 1);
    expect(await bytes("fixed.mjs")).toBeNull();
  });

  it("has unknown memory if it fills a package's WebAssembly memory, which need not grow", async (context) => {
    onlyInFull(context);
    const writing = (at: string): string =>
      `import { words } from "./package.mjs"; ${EXACT.replace(".add(id)", `.add((words[${at}] = id))`)}`;
    const folder = projectWith({
      "package.mjs":
        "export const words = new Uint32Array(new WebAssembly.Memory({ initial: 200 }).buffer);",
      "hashes.mjs": writing("0"),
      "stores.mjs": writing("1024 * node"),
      "exact.mjs": EXACT,
    });
    const bytes = async (file: string) =>
      meanIn(
        await recordOf(folder, `--nodes 3000 ${ONCE} --set filter=./${file}`),
        "filterBytesPerNode",
      );
    expect(await bytes("hashes.mjs")).toBeGreaterThan(100);
    expect(await bytes("stores.mjs")).toBeNull();
    expect(await bytes("exact.mjs")).toBeGreaterThan(100);
  });

  it("gets a few queries for each push", async () => {
    // The trial has 36,000 pushes.
    const limited = EXACT.replace("{ sets =", "{ left = 2e5; sets =").replace(
      "=> sets[node]",
      "=> sets[--left > 0 ? node : -1]",
    );
    const folder = projectWith({ "limited.mjs": `let left; ${limited}` });
    const record = await recordOf(
      folder,
      `--nodes 200 --set updates=64 ${ONCE} --set filter=./limited.mjs`,
    );
    expect(3 / meanIn(record, "falsePositiveRate")!).toBeCloseTo(2 ** 16, -3);
  });

  it("is not ranked by tune while its memory is unknown", async () => {
    const { code, stderr } = await hearsay(
      projectWith({ "exact.mjs": EXACT }),
      "tune replica-sync --nodes 20 --trials 2 --set filter=split-block,./exact.mjs --least filterBytesPerNode",
    );
    expect([code, stderr]).toEqual([2, expect.stringMatching(/unknown for .*exact\.mjs/)]);
  });

  it("gets the same random numbers for a seed, on both backends", async (context) => {
    onlyInFull(context);
    const folder = projectWith({
      "drops.mjs": EXACT.replace(
        "Boolean(sets[node].add(id))",
        "(Math.random() < 0.1 || Boolean(sets[node].add(id)))",
      ),
    });
    const record = await recordOf(
      folder,
      "--nodes 200 --trials 2 --set filter=./drops.mjs --workers 2",
    );
    expect(record.agreement.digestsEqual).toBe(true);
    expect(record.arms[0]!.workers).toBe(1);
    expect(meanIn(record, "acceptedAgain")).toBeGreaterThan(0);
  });
});

describe("without a false positive", () => {
  const folder = () => projectWith({ "exact.mjs": EXACT });
  const RUN = "run replica-sync --nodes 100 --trials 3 --backend wasm --no-report";

  it("the rate is a bound, which is neither better nor worse than a smaller rate", async () => {
    const { stdout } = await hearsay(folder(), `${RUN} --set filter=split-block,./exact.mjs`);
    expect(stdout).toMatch(/exact\.mjs .* unknown\b[^]*exact\.mjs .* below 0\.018\s%/);
    expect(stdout).toMatch(/against split-block: no clear difference/);
    expect(stdout.replace(/\s+/g, " ")).toMatch(/exact\.mjs, the filters take too little memory/);
  });

  it("the headline and the first chart take the first measure that differs", async (context) => {
    onlyInFull(context);
    const cwd = projectWith({
      "brief.mjs": `${EXACT.replace("create(nodes) {", "$& setInterval(forget, 600);")}
        const forget = () => sets.forEach((set) => set.clear());`,
    });
    const { stdout } = await hearsay(
      cwd,
      `${RUN} --set updates=8 --set filter=exact,./brief.mjs --json`,
    );
    const { answer, chart } = sweepContent([JSON.parse(stdout) as SweepRecord]);
    const [measure] = answer.toLowerCase().split(", against");
    expect(answer).toMatch(/(better|worse) with \.\/brief/);
    expect(chart!.model.title.toLowerCase()).toContain(measure);
  });

  it("the bound can meet a goal, but not miss it", async () => {
    const goals = "--goal falsePositiveRate<=0.1% --goal falsePositiveRate<=0.01%";
    const record = await recordOf(
      folder(),
      `--nodes 100 --trials 3 --backend wasm --set filter=./exact.mjs ${goals}`,
    );
    const [above, below] = record.goals!;
    // Any goal needs more trials than these to be met.
    expect(above).toMatchObject({ trialsMissed: 0, trialsNeeded: expect.any(Number) as number });
    expect(below).toMatchObject({ state: "undecided", upperBound: true });
  });
});

it("the starter runs as it says, and its two Bloom filters give a speed-up", async () => {
  const folder = projectWith();
  const { stdout: advice } = await hearsay(folder, "new filter mine");
  const line = /Then: hearsay (.*)/.exec(advice)![1]!.replace("1e4", "200");
  const { code, stdout, stderr } = await hearsay(folder, `${line} --trials 2`);
  expect(code, stderr).toBe(0);
  const text = stdout.replace(/\s+/g, " ");
  expect(text).toContain("./mine/bloom.as.ts and ./mine/bloom.ts have the same outcome");
  expect(text).toContain("its time is not comparable");
});

it("the starter runs in a CommonJS package, as npm init makes it", async () => {
  const folder = projectWith();
  writeFileSync(join(folder, "package.json"), `{ "type": "commonjs" }`);
  await hearsay(folder, "new filter mine");
  const line = `run replica-sync --nodes 200 ${ONCE} --no-report --set filter=./mine/bloom.ts`;
  const { code, stderr } = await hearsay(folder, line);
  expect(code, stderr).toBe(0);
});

it("one file has no speed-up against itself", async (context) => {
  onlyInFull(context);
  const line = "run replica-sync --nodes 200 --trials 2 --no-report --set filter=./exact.mjs";
  const { stdout } = await hearsay(projectWith({ "exact.mjs": EXACT }), line);
  expect(stdout).toMatch(/dedup .* same file\n/);
  expect(stdout).toMatch(/whole trial .*×/);
});

it("a sweep's page leads with its table, which marks gains and costs against the first value", async (context) => {
  onlyInFull(context);
  const folder = projectWith({ "exact.mjs": EXACT });
  const filters = "--set filter=split-block,rotating,./exact.mjs";
  await hearsay(folder, `run replica-sync --nodes 400 ${FULL} --trials 3 --out out ${filters}`);
  const [name] = globSync("out/replica-sync*.html", { cwd: folder });
  const page = readFileSync(join(folder, name!), "utf8");
  const [, , first, rotating, exact] = /<main>\n<div class="table [^]*?<\/table>/
    .exec(page)![0]
    .split("<tr>");
  expect(first).not.toContain("<small");
  expect(rotating).toMatch(/deciding"[^>]*>[^<]*<small class="worse"/);
  expect(exact).toMatch(/not comparable.*"worse".*deciding"[^>]*>below[^<]*<small class="better"/);
  expect(page).toContain("Upper bounds are not shown: ./exact.mjs");
});

it("a record names the file and its hash, and never runs it", async () => {
  const folder = projectWith({ "exact.mjs": EXACT });
  const record = await recordOf(folder, `--nodes 50 ${ONCE} --set filter=./exact.mjs`);
  const hash = sha256(readFileSync(join(folder, "exact.mjs")));
  expect(record.scenario.files).toEqual({
    filter: { file: "./exact.mjs", sha256: hash, form: "own-state", language: "ts" },
  });
  writeFileSync(join(folder, "exact.mjs"), "throw new Error('loaded');");
  writeFileSync(join(folder, "record.json"), JSON.stringify(record));
  expect(await hearsay(folder, "report record.json")).toMatchObject({ code: 0 });
  await expect(runScenario(record.scenario)).rejects.toThrow(/needs the file/);
});

it.each([
  ["mjs", 'import "./NAME.mjs";', "export function addUnseen() {}"],
  ["cjs", 'require("./NAME.cjs");', "exports.addUnseen = () => {};"],
  ["as.ts", 'import "./NAME.as";', "export function addUnseen(): void {}"],
])("the hash of a .%s filter covers its indirect imports", async (ending, imports, body) => {
  const filter = `${imports.replace("NAME", "near")}\n${body}`;
  const project = (far: string): string =>
    projectWith({
      [`a.${ending}`]: filter,
      [`b.${ending}`]: filter,
      [`near.${ending}`]: imports.replace("NAME", "far"),
      [`far.${ending}`]: far,
    });
  const hashOf = async (folder: string, name = "a"): Promise<string> =>
    (await loadFilter(join(folder, `${name}.${ending}`))).sha256;
  const folder = project("const size = 1;");
  const hash = await hashOf(folder);
  expect(await hashOf(folder, "b"), "its imports are already loaded").toBe(hash);
  expect(await hashOf(project("const size = 1;")), "in another folder").toBe(hash);
  expect(await hashOf(project("const size = 2;"))).not.toBe(hash);
});
