/**
 * Makes a task of a benchmark for node:bench. One call of the task is one sample: the benchmark runs its own loop between
 * `start` and `end`, and its time is divided by the operations that it reports.
 */
import { inspection } from "../../../project/inspection.js";
import { moment, runningMs, type Moment } from "../../../../shared/running-clock.js";
import { isPromise, type SuiteTask } from "../task.js";

export type Body = (context?: object) => unknown;

/** What identifies a benchmark within its suite. */
export interface Identity {
  readonly name: string;
  readonly params: object;
}

interface Sample {
  readonly operations: number;
  readonly duration_ns: bigint;
}

/** What Node's runner passes to a benchmark. */
export interface Context extends Identity {
  readonly signal: AbortSignal;
  record(sample: Sample): unknown;
}

/** Node's default. */
const SAMPLES = 30;

/** Such as "hash size=1000". */
export function taskName({ name, params }: Identity): string {
  return [name, ...Object.entries(params).map(([key, value]) => `${key}=${value}`)].join(" ");
}

export function taskOf(body: Body, real: Context, samples = SAMPLES): SuiteTask {
  let before: Moment | undefined;
  let startMs = 0;
  let result: object | undefined;
  const total = { samples: 0, operations: 0 };
  const report = (operations: number, ms: number): object => {
    if (!Number.isSafeInteger(operations) || operations < 1)
      throw new Error(`operations must be a positive integer, got ${operations}`);
    if (result !== undefined) throw new Error("a sample must call end() or record() only once");
    total.samples++;
    total.operations += operations;
    result = { overriddenDuration: ms / operations, overriddenIterationCost: ms };
    return { operations, duration_ns: BigInt(Math.ceil(ms * 1e6)), rate: (operations / ms) * 1e3 };
  };
  const ignore = (): void => undefined;
  const context = {
    name: real.name,
    params: real.params,
    signal: real.signal,
    phase: "measurement",
    index: -1,
    diagnostic: ignore,
    done: ignore,
    record: ({ operations, duration_ns }: Sample) => report(operations, Number(duration_ns) / 1e6),
    start(): void {
      if (before !== undefined) throw new Error("a sample must call start() only once");
      inspection.onTimedPart("start");
      before = moment();
      startMs = performance.now();
    },
    end(operations: number): object {
      const endMs = performance.now();
      inspection.onTimedPart("end");
      if (before === undefined) throw new Error("end() was called before start()");
      return report(operations, ranMsBetween(before, endMs - startMs, moment()));
    },
  };
  const reported = (): object => {
    if (result === undefined) throw new Error("the benchmark called neither end() nor record()");
    return result;
  };
  const run = (): unknown => {
    result = before = undefined;
    // A file may have prepared one input for each of its samples.
    context.index = (context.index + 1) % samples;
    const returned = body(context);
    return isPromise(returned) ? Promise.resolve(returned).then(reported) : reported();
  };
  const operations = (): number => total.operations / total.samples;
  return { name: taskName(real), run, options: {}, operations };
}

/**
 * The running time of `ms` that were timed between two moments. Taking a moment lasts microseconds, too long to be part
 * of a short timing. A wait that fell outside the timing shows as a gap around it, and is not subtracted.
 */
function ranMsBetween(from: Moment, ms: number, to: Moment): number {
  const ranMs = runningMs(to) - runningMs(from);
  // The two clocks may disagree slightly, as for `ranShare`.
  return ranMs > 0.01 * ms ? Math.min(ms, ranMs) : ms;
}
