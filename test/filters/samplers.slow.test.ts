/** The load of built-in selections and of users' samplers, against plain loops; and the sampler file itself. */
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { RunRecord } from "../../src/records/run/record.js";
import { seededStream } from "../../src/shared/seeded.js";
import { runScenario } from "../../src/runs/run-protocol.js";
import { read } from "../docs/generated.js";
import { onlyInFull, sample } from "../sample.js";
import { digestsOf, EXACT, hearsay, meanIn, projectWith, recordOf } from "./project.js";

const ONCE = "--trials 1 --backend wasm";
const ZONED = /```js\n(\/\/ zoned[^`]*)/.exec(read("docs/your-kernel.md"))![1]!;
const SAME_START = `let next;
  export const create = (nodes) => { next = new Uint32Array(nodes); };
  export const peers = (node, count) => Array.from({ length: count }, () => next[node]++ % next.length);`;
const withPeers = (body: string): string =>
  `let calls = 0; export function create() {}\nexport const peers = (node, count, round, zone) => ${body};`;

const loadsIn = (record: RunRecord) =>
  ["busiestLoad", "neverChosenShare", "choicesPerNode"].map((name) => meanIn(record, name)!);

function loadsOf(nodes: number, choices: readonly number[]): number[] {
  const counts = new Array<number>(nodes).fill(0);
  for (const peer of choices) counts[peer]!++;
  const mean = choices.length / nodes;
  return [Math.max(...counts) / mean, counts.filter((count) => count === 0).length / nodes, mean];
}

describe("the load", () => {
  it("of a sampler equals that of a plain loop", async () => {
    // Each node passes the update to the next, so all push it exactly once. Nobody chooses the nodes from 40 on.
    const peersOf = (node: number) => [(node + 1) % 40, (node * node) % 7, 0];
    const folder = projectWith({ "s.mjs": withPeers(`(${String(peersOf)})(node)`) });
    const flags = "--set updates=1 --set compareEvery=0 --set sampling=./s.mjs";
    const record = await recordOf(folder, `--nodes 50 ${ONCE} ${flags}`);
    const expected = Array.from({ length: 11 }, (_, extra) => {
      // The update starts at a random node, which may be one of those.
      const pushers = new Set([...Array(40).keys(), 39 + extra]);
      return loadsOf(
        50,
        [...pushers].flatMap((node) => [...new Set(peersOf(node))].filter((peer) => peer !== node)),
      );
    });
    expect(expected).toContainEqual(loadsIn(record));
  });

  it.for(["uniform", "degree"])("of %s neighbours agrees with a plain loop", async (selection) => {
    // A ring, in which every tenth node also has a link to node 0.
    const nodes = 2000;
    const edges = [...Array(nodes).keys()].flatMap((node) => [
      [node, (node + 1) % nodes],
      ...(node % 10 === 5 ? [[node, 0]] : []),
    ]) as [number, number][];
    const links = Array.from({ length: nodes }, (): number[] => []);
    for (const [a, b] of edges) {
      links[a]!.push(b);
      links[b]!.push(a);
    }
    const random = seededStream(1, 0);
    const choices = links.flatMap((list) => {
      const urn = list.flatMap((peer) =>
        selection === "degree" ? links[peer]!.map(() => peer) : peer,
      );
      return Array.from({ length: 100 }, () => urn[Math.floor(random.unit() * urn.length)]!);
    });
    const file = join(
      projectWith({ "edges.txt": edges.map((edge) => edge.join(" ")).join("\n") }),
      "edges.txt",
    );
    for (const model of [
      { protocol: "push-pull" },
      { protocol: "replica-sync", parameters: { fanout: 1, updates: 1, compareEvery: 1 } },
    ]) {
      const record = await runScenario({
        ...model,
        trials: 3,
        backend: "wasm",
        network: { topology: "file", file, selection: selection as "degree" },
      });
      expect(meanIn(record, "busiestLoad")! / loadsOf(nodes, choices)[0]!).toBeCloseTo(1, 1);
    }
  });

  it.for(sample(["push", "push --latency 20ms", "replica-sync", "replica-sync --latency 20ms"], 1))(
    "of uniform peers is that of chance, on any backend and workers, and changes no digest: %s",
    async (model) => {
      const run = async (flags: string) => {
        const line = `run ${model} --nodes 20000 --set fanout=2 --max-rounds 11 --trials 1 --json --no-report ${flags}`;
        return JSON.parse((await hearsay(projectWith(), line)).stdout) as RunRecord;
      };
      const plain = await run("--backend wasm");
      const counted = await run("--backend wasm --selection uniform --workers 2");
      expect(plain.arms[0]!.summary).not.toHaveProperty("busiestLoad");
      expect(counted.arms[0]!.workers).toBe(2);
      expect(digestsOf(counted)).toEqual(digestsOf(plain));
      expect(loadsIn(await run("--backend ts --selection uniform --workers 1"))).toEqual(
        loadsIn(counted),
      );
      const [, neverChosen, mean] = loadsIn(counted);
      expect(mean).toBeGreaterThan(1);
      expect(neverChosen).toBeCloseTo(Math.exp(-mean!), 2);
    },
  );

  it.for(
    sample(
      [
        "run replica-sync --set sampling=network,./s.mjs",
        "tune replica-sync --set sampling=network,./s.mjs --least bytesPerNode",
        "run replica-sync --network scale-free --selection uniform,degree",
        "run push-pull --network scale-free --selection uniform,degree",
        "run pair.yaml",
      ],
      2,
    ),
  )("is in the headline, and nothing is marked as better: %s", async (line) => {
    const folder = projectWith({
      "s.mjs": SAME_START,
      "pair.yaml": `name: pair
scenarios:
  - { name: plain, protocol: push-pull, network: { topology: scale-free } }
  - { name: hubs, protocol: push-pull, network: { topology: scale-free, selection: degree } }`,
    });
    const { stdout, stderr } = await hearsay(folder, `${line} --nodes 2000 --trials 4 --no-report`);
    expect(stdout.replaceAll(/\s+/g, " "), stderr).toContain("load is clearly worse");
    expect(stdout).not.toMatch(/✓|better/);
  });

  it("is not called worse for a shorter trial", async () => {
    const line = "run s.yaml --nodes 4000 --trials 4 --no-report";
    const folder = projectWith({
      "s.yaml": "{ name: s, protocol: push-pull, network: { selection: spatial, rho: [0, 2.5] } }",
    });
    const { stdout, stderr } = await hearsay(folder, line);
    expect(stdout, stderr).toContain("Busiest");
    expect(stdout).not.toContain("clearly");
  });
});

describe("a sampler file", () => {
  it.for(sample(["--loss 0.1 --crash 20%@3..6", "--latency 20ms --crash 20%@600ms..1s"], 1))(
    "runs with a filter, zones and faults, alike on both backends: %s",
    async (flags) => {
      const folder = projectWith({
        "s.mjs": ZONED,
        "keeps.mjs": ZONED.replace("export function clear", "function clear"),
        "f.mjs": `${EXACT}export const clear = (node) => sets[node].clear();`,
      });
      const run = `--nodes 2500 --dcs 4 --trials 1 ${flags} --set filter=./f.mjs`;
      const record = await recordOf(folder, `${run} --set sampling=./s.mjs`);
      expect(record.agreement.digestsEqual).toBe(true);
      expect(Object.keys(record.scenario.files!)).toEqual(["filter", "sampling"]);
      expect(meanIn(record, "missingShare")).toBe(0);
      expect(meanIn(record, "crossDcShare")).toBeCloseTo(0.075, 1);
      const kept = await recordOf(folder, `${run} --backend wasm --set sampling=./keeps.mjs`);
      expect(digestsOf(kept)[0]).not.toBe(digestsOf(record)[0]);
    },
  );

  it("may be a default export beside its scenario file, has simulated time, and is not run from a record", async () => {
    const folder = projectWith({
      "s.cjs": `module.exports = {
        create(nodes) { this.nodes = nodes; this.start = Date.now(); },
        peers(node, count, round) {
          if (Date.now() - this.start !== 200 * round) throw new Error("wrong time");
          return crypto.getRandomValues(new Uint32Array(count)).map((word) => word % this.nodes);
        },
        clear() { throw new Error("no state is lost"); },
      };`,
      "round.yaml":
        "{ name: round, protocol: replica-sync, nodes: 200, parameters: { sampling: ./s.cjs } }",
    });
    const { code, stdout, stderr } = await hearsay(
      projectWith(),
      `run ${join(folder, "round.yaml")} ${ONCE} --json --no-report`,
    );
    expect(code, stderr).toBe(0);
    await expect(runScenario((JSON.parse(stdout) as RunRecord).scenario)).rejects.toThrow(
      "needs the file",
    );
  });

  it.for([
    ["the peer 100,", withPeers("[round < 3 ? 1 : 100]")],
    ["the peer 0.5,", withPeers("[0.5]")],
    ["the peer '1',", withPeers("['1']")],
    ["an array", withPeers("Promise.resolve([1])")],
    ["at most 1", withPeers("[1, 2]")],
    [":2: peers failed", withPeers("missing")],
    ["other peers after create", withPeers("[calls++ % 97]")],
    ["when it is repeated", withPeers("[round < 2 ? 1 : calls++ % 97]")],
    ["must export peers", EXACT],
    ["k-out has no effect", ZONED, " --network k-out"],
  ])("is refused in one line: %s", async ([cause, source, flags = ""]) => {
    const line = `run replica-sync --nodes 100 ${ONCE} --quiet --no-report --set sampling=./s.mjs${flags}`;
    const { code, stderr } = await hearsay(projectWith({ "s.mjs": source! }), line);
    expect(code).toBe(2);
    expect(stderr).toMatch(/^.*s\.mjs.*\n$/);
    expect(stderr).toContain(cause);
  });
});

describe("a sampler in AssemblyScript", () => {
  /** Valid in both languages, given `seed` and `i32`. */
  const TWIN = `let next = new Int32Array(0), zones = new Int32Array(0);
    export function create(nodes: i32, zoneOf: (node: i32) => i32): void {
      next = new Int32Array(nodes);
      zones = new Int32Array(nodes);
      for (let node = 0; node < nodes; node++) zones[node] = zoneOf(node);
    }
    export function peers(node: i32, count: i32, round: i32, zone: i32): i32[] {
      const list: i32[] = [];
      next[node] += 1 + round + 3 * zone + 7 * zones[node];
      while (list.length < count) list.push((next[node] + i32(seed() * 1000)) % next.length);
      return list;
    }
    export function clear(node: i32): void { next[node] = 0; }`;
  const IN_MANUAL = /```ts\n([^`]*)/.exec(read("docs/your-kernel.md"))![1]!;

  it.for([
    ["have the same outcome", TWIN],
    ["choose different peers", IN_MANUAL.replace("seed", "Math.random")],
  ])(
    "is compared with its twin in the headline, under zones and crashes: they %s",
    async ([words, source], context) => {
      onlyInFull(context);
      const script = `const seed = () => Math.random(), i32 = Math.trunc;\n${TWIN}`;
      const { stdout, stderr } = await hearsay(
        projectWith({ "s.as.ts": source!, "s.ts": script }),
        "run replica-sync --nodes 300 --dcs 3 --crash 20%@3..6 --trials 3 --no-report --set sampling=./s.ts,./s.as.ts",
      );
      expect(stdout.replace(/\s+/g, " "), stderr).toMatch(
        new RegExp(`${words}.* Speed-up of WASM in sampling`),
      );
    },
  );

  it.for(
    sample(
      [
        ["must export peers(node: i32,", IN_MANUAL.replace("node: i32", "node: string")],
        ["must export create(nodes: i32,", IN_MANUAL.replace("create", "make")],
        ["s.as.ts:3: Cannot find name", IN_MANUAL.replace("= nodes", "= none")],
        ["returned 100 nodes", IN_MANUAL.replace("(count)", "(100)")],
        ["the peer -1,", IN_MANUAL.replace("seed() * size", "-1")],
      ],
      2,
    ),
  )("is refused in one line: %s", async ([cause, source]) => {
    const line = `run replica-sync --nodes 100 ${ONCE} --quiet --no-report --set sampling=./s.as.ts`;
    const { code, stderr } = await hearsay(projectWith({ "s.as.ts": source }), line);
    expect([code, stderr]).toEqual([2, expect.stringMatching(/^.*s\.as\.ts.*\n$/)]);
    expect(stderr).toContain(cause);
  });

  it("runs beside a filter that draws a salt at the top of its file, alike on both backends", async () => {
    const filter = `const salt = u32(Math.random() * 1e9) | 1;
      let bits = new Uint32Array(0);
      export function create(nodes: i32): void { bits = new Uint32Array(nodes); }
      export function has(node: i32, id: u32): bool { return (bits[node] >> ((id * salt) >> 29)) & 1 ? true : false; }
      export function addUnseen(node: i32, id: u32): bool {
        const isNew = !has(node, id);
        bits[node] |= 1 << ((id * salt) >> 29);
        return isNew;
      }`;
    const { agreement } = await recordOf(
      projectWith({ "s.as.ts": IN_MANUAL, "f.as.ts": filter }),
      "--nodes 200 --trials 2 --set sampling=./s.as.ts --set filter=./f.as.ts",
    );
    expect(agreement.digestsEqual).toBe(true);
  });
});

it("hashBytes charges each hash of a tree and of a comparison", async () => {
  const run = (bytes: number) =>
    recordOf(projectWith(), `--nodes 500 ${ONCE} --set hashBytes=${bytes}`);
  const short = await run(8);
  const long = await run(32);
  const added = (name: string): number => meanIn(long, name)! - meanIn(short, name)!;
  expect(meanIn(long, "treeBytesPerNode")).toBe(32 * (1 + 4 + 64));
  const belowRoots = meanIn(short, "messagesHashes")! * (meanIn(short, "hashesPerComparison")! - 1);
  expect(added("bytesHashes") / belowRoots).toBeCloseTo(24);
  expect(added("bytesCompare") / meanIn(short, "messagesCompare")!).toBeCloseTo(24);
  expect(added("bytesPush")).toBe(0);
});
