/** Plain push-pull, run by the library: beside loops in C, beside another build, and with up to a billion nodes. */
import type { BackendName } from "../../src/kernels/backend/backend.js";
import type { TrialProgress } from "../../src/runs/types.js";
import { loadBuilt, median, type Library } from "../built.ts";
import { nativeLoop } from "./sides.ts";
import { count, figure, ratio, runsText, type Sizes, type Table } from "./table.ts";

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
  readonly digest: string;
}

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
  const onProgress = ({ backend, trial, isWarmUp }: TrialProgress): void => {
    const key = isWarmUp ? "warm-up" : `${backend} ${trial}`;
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
    isTimed: true,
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

/** For each clock: its loop in C, and what both sides time. */
const LOOPS = [
  ["rounds", "push-pull", "ns", "ns per node per round"],
  ["events", "push-pull-events", "cpuMs", "ms of CPU time per trial"],
] as const;

/** Smallest time of the trials of a loop in C. It is in the second column. */
function fastestIn(printed: string): number {
  return Math.min(
    ...printed
      .trim()
      .split("\n")
      .map((line) => Number(line.split(" ")[1])),
  );
}

export async function pushPullLoops({ nodes = 1e6, pairs }: Sizes): Promise<Table> {
  const library = await loadBuilt<Library>("index.js");
  const rows: string[][] = [];
  for (const [clock, name, key, unit] of LOOPS) {
    const native = nativeLoop(name);
    const c: number[] = [];
    const wasm: number[] = [];
    const ts: number[] = [];
    for (let seed = 1; seed <= pairs; seed++) {
      c.push(fastestIn(native(nodes, TRIALS)));
      const timed = await timePushPull(library, { clock, nodes }, seed);
      if (timed.wasm.digest !== timed.ts.digest) throw new Error(`digests differ on seed ${seed}`);
      wasm.push(timed.wasm[key]);
      ts.push(timed.ts[key]);
    }
    rows.push([`${clock}, ${unit}`, ...[wasm, c, ts].map(figure), ratio(wasm, c)]);
  }
  return {
    caption: `Push-pull with ${count(nodes)} nodes and one worker (${runsText(pairs)}).`,
    head: ["", "WASM", "C", "TypeScript", "WASM / C"],
    rows,
  };
}

/** This build and another in turns, who is first changing from pair to pair. */
export async function pushPullAgainst(folder: string, { pairs }: Sizes): Promise<Table> {
  const libraries = [
    await loadBuilt<Library>("index.js"),
    await loadBuilt<Library>("index.js", folder),
  ];
  const rows: string[][] = [];
  for (const clock of ["rounds", "events"] as const) {
    const nodes = clock === "rounds" ? 1e7 : 1e6;
    const times: Record<BackendName, [number[], number[]]> = { wasm: [[], []], ts: [[], []] };
    for (let seed = 1; seed <= pairs; seed++) {
      for (const side of seed % 2 === 0 ? [0, 1] : [1, 0]) {
        const results = await timePushPull(libraries[side]!, { clock, nodes }, seed);
        for (const backend of BOTH) times[backend][side]!.push(results[backend].cpuMs);
      }
    }
    rows.push([`push-pull, ${clock}`, ...BOTH.map((backend) => ratio(...times[backend]))]);
  }
  return {
    caption: `CPU time per trial, this build / ${folder} (${runsText(pairs)}). Below 1 is faster.`,
    head: ["", "WASM", "TypeScript"],
    rows,
  };
}

/** It reads the peak process memory, so no other large trial may have run in it. */
export async function largeTrials({ nodes = 1e6 }: Sizes): Promise<Table> {
  const library = await loadBuilt<Library>("index.js");
  const rows: string[][] = [];
  for (const size of [nodes, 100 * nodes, 1000 * nodes]) {
    const trials = size === nodes ? SMALL_TRIALS : 1;
    const setting = {
      clock: "rounds",
      workers: 2,
      backends: ["wasm"],
      nodes: size,
      trials,
    } as const;
    const { wasm } = await timePushPull(library, setting, 1);
    const peakMb = process.resourceUsage().maxRSS / 1024;
    rows.push([count(size), figure([wasm.nsMedian]), `${count(peakMb)} MB`]);
  }
  return {
    caption: `Push-pull in rounds with two workers and WASM. The first row is the median of ${SMALL_TRIALS} trials; the others are single trials.`,
    head: ["nodes", "ns per node per round", "peak process memory"],
    rows,
  };
}
