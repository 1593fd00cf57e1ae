/**
 * `npm run bench`: the speed of the engine on both clocks, as ratios within one run. Each comparison is run in turns
 * over rounds and printed with the median and the range; nothing is asserted but that digests agree. C twins are built
 * when gcc or cc is there. Then a table has what a message costs in each protocol.
 *   --against DIR       runs another built copy of this project in turns with this one
 *   --full              adds 1e8 and 1e9 nodes (minutes); --large runs these alone
 *   --kernels           only the rounds with all three kernels: replica-sync beside its C loop
 *   --surroundings      only push-pull with loss, crashes, a graph and cities, beside its C loop
 *   --rounds            only the round clock with loss, crashes, graphs and Cyclon, and the building of graphs
 *   --workers           only the times of two workers beside one
 *   --peers             overlays and DHTs of a million nodes instead; see peers.ts
 *   --models [--against DIR] [NAME ...] every protocol, or those named, at a million nodes instead; see models.ts
 *   --nodes COUNT       with --models: this many nodes instead of a million
 */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import type { BackendName } from "../src/shared/kernels/backend.js";
import { loadBuilt, median, temporaryFolder, type Library } from "./built.ts";
import { FEWER_NODES, printModels, printModelsAgainst } from "./models.ts";
import { printPeers } from "./peers.ts";
import { printRounds } from "./rounds.ts";
import { printSurroundings } from "./surroundings.ts";
import type * as Workers from "./workers.js";

const ROUNDS = 5;
/** Of one setting in one round; the first also waits for compilers and fresh memory, so the fastest counts. */
const TRIALS = 3;
/** A large trial takes seconds, in which the speed of the machine changes. This many small trials take about as long. */
const SMALL_TRIALS = 201;
const BOTH = ["wasm", "ts"] as const;

const CLOCKS = {
  rounds: {
    clock: { kind: "round", tickMs: 0, periodTicks: 2, timer: "periodic" },
    network: { topology: "complete", latency: "round", lossRatio: 0 },
  },
  events: {
    clock: { kind: "event", tickMs: 1, periodTicks: 200, timer: "periodic" },
    network: {
      topology: "complete",
      latency: "uniform",
      latencyMsMin: 10,
      latencyMsMax: 100,
      lossRatio: 0,
    },
  },
} as const;

type Clock = keyof typeof CLOCKS;

interface Setting {
  readonly clock: Clock;
  readonly nodes: number;
  readonly workers?: number;
  readonly backends?: readonly BackendName[];
  readonly trials?: number;
}

interface Cost {
  readonly cpuMs: number;
  readonly wallMs: number;
}

interface Times extends Cost {
  readonly ns: number;
  readonly nsMedian: number;
  readonly bytesPerNode: number;
  readonly digest: string;
}

/** Name, turns and settings of the trials that two workers share. The workers of the models meet in each tick. */
const SHARED_TRIALS = [
  ["push-pull, rounds", 15, { protocol: "push-pull", nodes: 1.2e7 }],
  [
    "push-pull, events",
    41,
    { protocol: "push-pull", nodes: 1e6, network: CLOCKS.events.network, clock: { periodMs: 200 } },
  ],
  ["cassandra-gossip", 5, { protocol: "cassandra-gossip", nodes: 1e6, stop: { maxRounds: 2 } }],
  ["swim-lifeguard", 7, { protocol: "swim-lifeguard", nodes: 1e6, stop: { maxRounds: 4 } }],
] as const;

/**
 * Push-pull until all know the rumor, by a built copy of the library. Trials take turns: both backends, two workers, or more
 * than 10,000,000 nodes never run side by side.
 * @returns by backend the least of its trials: processor and wall time in ms of all that the trial takes, ns per node and
 *   round without what comes before the first tick; and the digest of the first one
 */
async function timePushPull(
  library: Library,
  { clock, nodes, workers = 1, backends = BOTH, trials = TRIALS }: Setting,
  seed: number,
): Promise<Record<BackendName, Times>> {
  const { buildNetwork, findProtocol, runScenario } = library;
  const costs = new Map<string, Cost>();
  let last = "";
  let before = clocks();
  let now = before;
  // The last call for a trial comes at its end.
  const onProgress = ({ backend, trial }: { backend: string; trial: number }): void => {
    const key = `${backend} ${trial}`;
    if (key !== last) before = now;
    last = key;
    now = clocks();
    costs.set(key, { cpuMs: now.cpuMs - before.cpuMs, wallMs: now.wallMs - before.wallMs });
  };
  const scenario = {
    name: "bench",
    title: "bench",
    nodes,
    seed,
    workers,
    trials,
    protocol: findProtocol("push-pull")!,
    network: await buildNetwork(CLOCKS[clock].network, nodes, seed),
    parameters: { fanout: 1, payloadBytes: 256 },
    clock: CLOCKS[clock].clock,
    backends,
    stop: { coverage: 1, maxRounds: 1000 },
    observe: false,
  };
  const { arms: variants } = await runScenario(scenario, { onProgress });
  const leastOf = (variant: (typeof variants)[number], name: keyof Cost) =>
    Math.min(...variant.trials.map((_, trial) => costs.get(`${variant.backend} ${trial}`)![name]));
  const results = variants.map((variant) => ({
    cpuMs: leastOf(variant, "cpuMs"),
    wallMs: leastOf(variant, "wallMs"),
    ns: Math.min(...variant.trials.map(({ nsPerNodeRound }) => nsPerNodeRound)),
    nsMedian: median(variant.trials.map(({ nsPerNodeRound }) => nsPerNodeRound)),
    bytesPerNode: variant.bytesPerNode,
    digest: variant.trials[0]!.digest,
  }));
  return Object.fromEntries(variants.map(({ backend }, i) => [backend, results[i]!])) as Record<
    BackendName,
    Times
  >;
}

function clocks(): Cost {
  const { user, system } = process.cpuUsage();
  return { cpuMs: (user + system) / 1e3, wallMs: performance.now() };
}

/** Smallest time of the trials of a C twin. It is in the second column. */
function nativeFigure(binary: string, nodes: number): number {
  const lines = execFileSync(binary, [String(nodes), String(TRIALS)], { encoding: "utf8" })
    .trim()
    .split("\n");
  return Math.min(...lines.map((line) => Number(line.split(" ")[1])));
}

/** Builds a C twin; undefined where there is no compiler. */
function buildNative(folder: string, name: string): string | undefined {
  const source = join(import.meta.dirname, "native", `${name}.c`);
  const binary = join(folder, name);
  for (const compiler of ["gcc", "cc"]) {
    const built = spawnSync(compiler, ["-O3", "-march=native", "-o", binary, source, "-lm"]);
    if (built.status === 0) return binary;
  }
  return undefined;
}

function spread(values: readonly number[], digits = 2): string {
  const show = (value: number) => value.toFixed(digits);
  return `${show(median(values))} (${show(Math.min(...values))} to ${show(Math.max(...values))})`;
}

function row(name: string, value: string): void {
  console.log(`${name.padEnd(64)} ${value}`);
}
const ratios = (a: readonly number[], b: readonly number[]): string =>
  spread(a.map((value, i) => value / b[i]!));

interface Comparison {
  /** The C twin. */
  readonly binary: string | undefined;
  readonly figure: "ns" | "cpuMs";
  readonly unit: string;
}

/** One clock: WASM beside C, and TypeScript beside WASM. */
async function printClock(
  library: Library,
  clock: Clock,
  { binary, figure, unit }: Comparison,
): Promise<void> {
  const times: Record<BackendName | "native", number[]> = { native: [], wasm: [], ts: [] };
  for (let seed = 1; seed <= ROUNDS; seed++) {
    if (binary !== undefined) times.native.push(nativeFigure(binary, 1e6));
    const { wasm, ts } = await timePushPull(library, { clock, nodes: 1e6 }, seed);
    if (wasm.digest !== ts.digest) throw new Error(`digests differ on seed ${seed}`);
    times.wasm.push(wasm[figure]);
    times.ts.push(ts[figure]);
  }
  console.log(`\npush-pull to full coverage, ${clock}, ${ROUNDS} rounds: median (range)`);
  row(`1e6 nodes, 1 worker, WASM: ${unit}`, spread(times.wasm));
  row(`1e6 nodes, 1 worker, TypeScript: ${unit}`, spread(times.ts));
  row("TypeScript / WASM", ratios(times.ts, times.wasm));
  if (binary === undefined) row("C twin", "no compiler here: apt-get install gcc");
  else {
    row(`1e6 nodes, gcc -O3 -march=native: ${unit}`, spread(times.native));
    row("WASM / C", ratios(times.wasm, times.native));
  }
}

/** Cores of a virtual machine are often two threads of one core, so two trials side by side are measured too. */
async function printWorkers(): Promise<void> {
  const { timeWorkers } = await loadBuilt<typeof Workers>("bench/workers.js");
  console.log("\none worker / two workers, WASM, wall time of trials in turns: median (range)");
  for (const [name, turns, settings] of SHARED_TRIALS) {
    const { one, two, apart } = await timeWorkers(settings, turns);
    row(`${name}, ${settings.nodes.toExponential()} nodes, ${turns} turns`, ratios(one, two));
    row("  two trials side by side instead", ratios(one, apart));
  }
}

function builtCopy(given: string): string {
  const entry = resolve(given, "dist/index.js");
  if (existsSync(entry)) return resolve(given);
  console.error(`${entry} is missing: build that copy first (npm run build)`);
  process.exit(2);
}

/** This build and another in turns, who is first changing from round to round. */
async function printAgainst(library: Library, folder: string): Promise<void> {
  const other = await loadBuilt<Library>("index.js", folder);
  console.log(
    `this build / ${folder}, ${ROUNDS} rounds in turns: median (range); below 1 is faster`,
  );
  for (const clock of ["rounds", "events"] as const) {
    const nodes = clock === "rounds" ? 1e7 : 1e6;
    const times: Record<BackendName, [number[], number[]]> = { wasm: [[], []], ts: [[], []] };
    for (let seed = 1; seed <= ROUNDS; seed++) {
      for (const side of seed % 2 === 0 ? [0, 1] : [1, 0]) {
        const results = await timePushPull(side === 0 ? library : other, { clock, nodes }, seed);
        for (const backend of BOTH) times[backend][side]!.push(results[backend].cpuMs);
      }
    }
    for (const backend of BOTH) {
      row(`push-pull, ${clock}, ${backend}: processor time of a trial`, ratios(...times[backend]));
    }
  }
}

async function printLarge(library: Library): Promise<void> {
  console.log("\npush-pull on rounds, 2 workers, WASM");
  const setting = { clock: "rounds", workers: 2, backends: ["wasm"] } as const;
  const { wasm: small } = await timePushPull(
    library,
    { ...setting, nodes: 1e6, trials: SMALL_TRIALS },
    1,
  );
  row(
    `1e+6 nodes: ns per node and round, median of ${SMALL_TRIALS} trials`,
    small.nsMedian.toFixed(2),
  );
  row("  the fastest of them", small.ns.toFixed(2));
  for (const nodes of [1e8, 1e9]) {
    const { wasm: large } = await timePushPull(library, { ...setting, nodes, trials: 1 }, 1);
    row(`${nodes.toExponential()} nodes: ns per node and round`, large.ns.toFixed(2));
    row("  times that of 1e+6 nodes", (large.ns / small.nsMedian).toFixed(2));
    row("  model state, bits per node", (large.bytesPerNode * 8).toFixed(2));
    const peak = process.resourceUsage().maxRSS / 1024;
    row("  peak resident memory of the process, MB", peak.toFixed(0));
  }
}

/** Both sides time the rounds without the set-up. */
async function printReplicaSync({ runProtocol }: Library): Promise<void> {
  const binary = buildNative(temporaryFolder("bench"), "replica-sync");
  const times = { native: [] as number[], wasm: [] as number[], ts: [] as number[] };
  let memoryBytes = 0;
  for (let seed = 1; seed <= ROUNDS; seed++) {
    if (binary !== undefined) {
      const line = execFileSync(binary, ["1e6"], { encoding: "utf8" });
      times.native.push(Number(/trial (\d+) ms/.exec(line)![1]));
    }
    const settings = { nodes: 1e6, network: { lossRatio: 0.1 }, trials: 1, seed };
    const { arms: variants, agreement } = await runProtocol("replica-sync", settings);
    if (agreement.digestsEqual !== true) throw new Error(`digests differ on seed ${seed}`);
    for (const { backend, trials } of variants) times[backend].push(trials[0]!.elapsedMs);
    memoryBytes = variants[0]!.memoryBytes;
  }
  console.log(`\nreplica-sync until all replicas are equal, ${ROUNDS} rounds: median (range)`);
  row("1e6 nodes, 1 worker, WASM: ms of a trial", spread(times.wasm, 0));
  row("memory of a trial, MB", (memoryBytes / 1e6).toFixed(0));
  row("TypeScript / WASM", ratios(times.ts, times.wasm));
  if (binary === undefined) row("C loop", "no compiler here: apt-get install gcc");
  else {
    row("1e6 nodes, gcc -O3 -march=native: ms of a trial", spread(times.native, 0));
    row("WASM / C", ratios(times.wasm, times.native));
  }
}

async function printAll(library: Library, isFull: boolean): Promise<void> {
  const folder = temporaryFolder("bench");
  await printClock(library, "rounds", {
    binary: buildNative(folder, "push-pull"),
    figure: "ns",
    unit: "ns per node and round",
  });
  await printClock(library, "events", {
    binary: buildNative(folder, "push-pull-events"),
    figure: "cpuMs",
    unit: "ms of processor time a trial",
  });
  printSurroundings(buildNative(folder, "push-pull-anywhere"));
  // Before other large trials, because it prints the peak memory of the process.
  if (isFull) await printLarge(library);
  await printRounds(library);
  await printReplicaSync(library);
  await printWorkers();
  console.log("\nevery protocol, 1 worker: fastest of two trials on each backend");
  await printModels([], FEWER_NODES);
}

const [flag, text] = [{ type: "boolean" }, { type: "string" }] as const;
const { values: flags, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    against: text,
    nodes: text,
    full: flag,
    large: flag,
    kernels: flag,
    surroundings: flag,
    rounds: flag,
    workers: flag,
    peers: flag,
    models: flag,
  },
});
const other = flags.against === undefined ? undefined : builtCopy(flags.against);
const nodes = flags.nodes === undefined ? undefined : Number(flags.nodes);
const library = await loadBuilt<Library>("index.js");
if (flags.models && other !== undefined) await printModelsAgainst(other, names, nodes);
else if (flags.models) await printModels(names, nodes);
else if (other !== undefined) await printAgainst(library, other);
else if (flags.peers) await printPeers(library);
else if (flags.kernels) await printReplicaSync(library);
else if (flags.surroundings)
  printSurroundings(buildNative(temporaryFolder("bench"), "push-pull-anywhere"));
else if (flags.rounds) await printRounds(library);
else if (flags.workers) await printWorkers();
else if (flags.large) await printLarge(library);
else await printAll(library, flags.full === true);
