/**
 * Uses V8's inspector to count the code blocks that TypeScript nodes execute during a trial.
 * The nodes' code is one script, the "bundle", which V8 knows as BUNDLE_URL.
 */
import type { Profiler, Session } from "node:inspector";
import { setFlagsFromString } from "node:v8";
import type { Program } from "../../../../protocols/program.js";
import { sum } from "../../../../shared/statistics/sum.js";
import { BUNDLE_URL } from "../../nodes/stack.js";
import { isBundle } from "../interface.js";

export interface WatchedWork {
  /** The total number of times that the bundle's code blocks ran. */
  readonly blocks?: number;
}

/** Disable optimisation, because optimised code does not update call counts. */
const COUNT_FLAGS = ["--no-opt", "--no-maglev", "--no-flush-bytecode"];

/** One session for the thread's lifetime, because code compiled without counters never gets them. */
let session: Session | undefined;
let isCounting = false;

/** Runs a trial, with block counting if `program.watch` requests it. */
export async function withWatch<Result>(
  { watch, module }: Program,
  trial: () => Promise<Result>,
): Promise<readonly [Result, WatchedWork]> {
  if (watch === undefined || !isBundle(module)) return [await trial(), {}];
  if (session === undefined) {
    session = new (await import("node:inspector")).Session();
    session.connect();
    post("Profiler.enable");
  }
  startCounting();
  const result = await trial();
  return [result, { blocks: takeBlocks() }];
}

/** Sends an inspector command. A session on the current thread replies synchronously. */
function post<Answer>(method: string, parameters: object = {}): Answer {
  let answer: unknown;
  let failure: Error | null = null;
  session!.post(method, parameters, (error, value) => {
    failure = error;
    answer = value;
  });
  if (failure !== null) throw failure as Error;
  return answer as Answer;
}

function startCounting(): void {
  if (!isCounting) {
    for (const flag of COUNT_FLAGS) setFlagsFromString(flag);
    post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
    isCounting = true;
  }
  // Discard any counts left over from a failed trial.
  takeBlocks();
}

/** Returns the number of block executions in the bundle since the last call, and resets V8's counters. */
function takeBlocks(): number {
  const { result } = post<Profiler.TakePreciseCoverageReturnType>("Profiler.takePreciseCoverage");
  const functions = result.flatMap((script) => (script.url === BUNDLE_URL ? script.functions : []));
  // V8 reports ranges of source text with a count each. A function's first range spans the whole function.
  // Skip the top-level function, which starts at offset 0, because it runs once per thread and not once per trial.
  const inner = functions.filter(({ ranges }) => ranges[0]!.startOffset > 0);
  return sum(inner, ({ ranges }) => sum(ranges, ({ count }) => count));
}
