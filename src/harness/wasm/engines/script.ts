/**
 * The work inside an engine (Node, Bun or a browser). It loads both sides of a user's function, compares their results,
 * and times them at each input size.
 */
import { fromHex } from "../../../shared/bytes.js";
import { median } from "../../../shared/statistics/quantile.js";
import { terminalOnly, valueText } from "../../../shared/terminal-only.js";
import { firstDifference, shapeOf, type Shape } from "../../tasks/suites/shape.js";
import { prepareTask } from "../../tasks/suites/task.js";
import { usualDifference } from "../../tasks/suites/usual-differences.js";
import { timePaired, type TimeBlock } from "../../tasks/timer/paired.js";
import { shuffled, uniform } from "../../verdicts/random.js";
import {
  callText,
  comparedInputs,
  cycleThroughInputs,
  prepareCalls,
  resultOf,
  type Subject,
} from "../../tasks/wasm/calls.js";
import type { TimedBackend, WasmInputs } from "../../tasks/wasm/declaration.js";
import type { FunctionSources } from "../../tasks/wasm/messages.js";
import { openSide, type SideFiles } from "../../tasks/wasm/open-side.js";
import type { Job, Message, Outcome, SelfTimed, SizeTimes, Work } from "./messages.js";

/** The exports of a function's bundle. */
interface Bundled extends Pick<FunctionSources, "sizes" | "sides"> {
  /** The exports of the user's wasm-inputs file. */
  readonly inputs: WasmInputs;
  /** The exports of each script, by its path. */
  readonly scripts: Readonly<Record<string, unknown>>;
  /** Each WebAssembly module in hex, by its path. */
  readonly modules: Readonly<Record<string, string>>;
}

interface EngineHost {
  /** The clock, in milliseconds. */
  readonly now: () => number;
  readonly send: (message: Message) => Promise<unknown>;
}

/** Both sides at one size. A `Subject` is one loaded side together with that size. */
type Pair = Readonly<Record<TimedBackend, Subject>>;

/**
 * A block is a timed run of calls. A pass runs two blocks of each side, and a round's passes give one time per side.
 */
const ROUNDS = { rounds: 5, passes: 2 };
/**
 * A timed block lasts at least 2 ms, as in the gate, and at least 100 clock ticks, so that rounding stays within 1 %.
 */
const BLOCK = { msMin: 2, ticksMin: 100 };
const HEARTBEAT_MS = 2000;

/** @param baseUrl the URL to which the names of the bundles are relative */
export async function runWork(
  { bundles, job }: Work,
  baseUrl: string,
  host: EngineHost,
): Promise<void> {
  for (const bundle of bundles) {
    const outcome = await measureBundle(new URL(bundle, baseUrl).href, job, host).catch(
      (error: unknown): Outcome => ({ status: "failed", reason: messageOf(error) }),
    );
    await host.send({ ...outcome, bundle });
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

async function measureBundle(bundleUrl: string, job: object, host: EngineHost): Promise<Outcome> {
  // The user's code runs while it is imported, so its errors must arrive here.
  const bundle = (await import(bundleUrl).catch(cannotLoad)) as Bundled | SelfTimed;
  if ("measure" in bundle) return bundle.measure(job, heartbeat(host));
  return measureFunction(await loadPairs(bundle).catch(cannotLoad), job as Job, host);
}

function cannotLoad(error: unknown): never {
  throw new Error(`it cannot be loaded: ${messageOf(error)}`);
}

/** Compares the sides' results at each size, on all inputs or on one (`comparesAll`). If they agree, times them. */
async function measureFunction(pairs: Pair[], job: Job, host: EngineHost): Promise<Outcome> {
  const sendHeartbeat = heartbeat(host);
  let fewestInputsCompared = Infinity;
  for (const pair of pairs) {
    const differences: (string | null)[] = [];
    for (const inputNumber of comparedInputs(job.comparesAll)) {
      differences.push(await differenceAt(pair, inputNumber));
      await sendHeartbeat();
    }
    const found = differences.filter((difference) => difference !== null);
    if (found.length > 0) {
      const reason = `results differ for ${found.length} of ${differences.length} inputs${found[0]}`;
      return { status: "differs", reason };
    }
    fewestInputsCompared = Math.min(fewestInputsCompared, differences.length);
  }
  const times = await timePairs(pairs, job.seed, host.now, sendHeartbeat);
  return { status: "timed", inputs: fewestInputsCompared, times };
}

/** Times both sides at each size. A size is left out if either side was still getting faster at the end. */
async function timePairs(
  pairs: readonly Pair[],
  seed: number,
  now: () => number,
  sendHeartbeat: () => Promise<void>,
): Promise<SizeTimes[]> {
  const blockMs = Math.max(BLOCK.msMin, BLOCK.ticksMin * tickMs(now));
  // Yield to the event loop, where engines install optimised code and finish garbage collections.
  const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve));
  const plan = { ...ROUNDS, seed, blockMs, now, pause };
  const times: SizeTimes[] = [];
  // Earlier sizes affect how code is optimised. A random order makes the confidence interval cover that.
  for (const pair of shuffled(pairs, uniform(seed))) {
    const wasmTimer = await timerOf(pair.wasm, now, sendHeartbeat);
    const tsTimer = await timerOf(pair.ts, now, sendHeartbeat);
    const timers = [wasmTimer, tsTimer];
    // Until one size has given steady times, the TypeScript side counts as cold, and gets a longer warm-up.
    const coldSides = times.length === 0 ? [timers.indexOf(tsTimer)] : [];
    const [wasm, ts] = await timePaired(timers, { ...plan, coldSides });
    if (!wasm?.isSettled || !ts?.isSettled) continue;
    const tsOverWasm = median(ts.ns.map((ns, round) => ns / wasm.ns[round]!));
    times.push({ size: pair.ts.size, wasmNs: median(wasm.ns), tsNs: median(ts.ns), tsOverWasm });
  }
  return times;
}

async function loadPairs(bundled: Bundled): Promise<Pair[]> {
  const { inputs, sizes, sides, scripts, modules } = bundled;
  const files: SideFiles = {
    import: (file) => Promise.resolve(scripts[file]),
    read: (file) => fromHex(modules[file]!),
  };
  const wasm = await openSide(inputs, "wasm", sides.wasm, files);
  const ts = await openSide(inputs, "ts", sides.ts, files);
  return sizes.map((size) => ({
    wasm: { inputs, backend: "wasm", size, side: wasm },
    ts: { inputs, backend: "ts", size, side: ts },
  }));
}

/** @returns the call, how its results differ and the likely cause; null when both sides give the same result */
async function differenceAt({ ts, wasm }: Pair, inputNumber: number): Promise<string | null> {
  const shapes: Partial<Record<TimedBackend, Shape>> = {};
  // Alternate the order: with a shared output buffer, the first side would mask missing writes by the second.
  for (const subject of inputNumber % 2 === 1 ? [ts, wasm] : [wasm, ts]) {
    const result = await resultOf(subject, inputNumber);
    // Only the user's optional `digest`, which picks the part of a result to compare, can give undefined.
    if (result === undefined && subject === ts)
      throw new Error("digest must return data, got undefined");
    // A shape is a snapshot of a value, in a form that can be compared.
    shapes[subject.backend] = shapeOf(result);
  }
  const found = firstDifference(shapes.ts, shapes.wasm);
  if (found === null) return null;
  const place = found.path === "" ? "" : `, at result${valueText(found.path)}`;
  const values = `ts gives ${valueText(found.values[0])}, wasm gives ${valueText(found.values[1])}`;
  const likelyCause = usualDifference(shapes.ts!, shapes.wasm!);
  return (
    terminalOnly(`, first in ${callText(ts, inputNumber)}${place}: ${values}`) +
    (likelyCause ? `. ${likelyCause}` : "")
  );
}

/**
 * Makes a function that times a block of calls, and returns nanoseconds per call. The calls cycle through a list of
 * inputs. If the user's function writes to its arguments, it gets copies, which must be restored outside the timing. A
 * browser's clock is too coarse to time single calls. So the block is then split into batches of at most one cycle, and
 * all copies are restored between cycles.
 */
async function timerOf(
  subject: Subject,
  now: () => number,
  sendHeartbeat: () => Promise<void>,
): Promise<TimeBlock> {
  const prepared = await prepareCalls(subject);
  const { changes: writesArguments, calls: originalInputs, restore } = prepared;
  // `restore` makes a copy of an input. Called again, it overwrites that same copy, which refreshes `copies` in place.
  const copies = writesArguments ? originalInputs.map(restore) : originalInputs;
  // `changes: false` turns off restoring before each call, because the timer below restores in bulk.
  const cycling = cycleThroughInputs(subject, { ...prepared, calls: copies, changes: false });
  const task = await prepareTask({ name: subject.backend, ...cycling });
  const loop = task.loop();
  let callsUntilRestore = writesArguments ? 0 : Infinity;
  return async (callsInBlock) => {
    let ms = 0;
    for (let left = callsInBlock; left > 0;) {
      if (callsUntilRestore === 0) {
        originalInputs.forEach(restore);
        callsUntilRestore = originalInputs.length;
      }
      const batch = Math.min(left, callsUntilRestore);
      const isBlockSplit = batch < callsInBlock;
      // The short batches of a split block use the plain clock, because in Node `now` makes a system call.
      const clock = isBlockSplit ? plainClock : now;
      const start = clock();
      const loopResult = loop(task.run, batch);
      // The loop of an async function returns a promise.
      if (typeof loopResult !== "number") await loopResult;
      ms += clock() - start;
      left -= batch;
      callsUntilRestore -= batch;
    }
    await sendHeartbeat();
    // A coarse clock may not have advanced. A block counts as at least 1 ns, so that ratios of times stay finite.
    return Math.max(1, ms * 1e6) / callsInBlock;
  };
}

function plainClock(): number {
  return performance.now();
}

/** The clock's resolution: the smallest of a few steps. */
function tickMs(now: () => number): number {
  const steps = Array.from({ length: 8 }, () => {
    const start = now();
    let end = start;
    while (end <= start) end = now();
    return end - start;
  });
  return Math.min(...steps);
}

/** @returns a function that periodically tells hearsay that the script is still running */
function heartbeat({ send }: EngineHost): () => Promise<void> {
  let last = plainClock();
  return async () => {
    if (plainClock() - last < HEARTBEAT_MS) return;
    await send({ status: "alive" });
    last = plainClock();
  };
}
