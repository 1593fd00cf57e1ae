/**
 * Uses V8's inspector to profile TypeScript nodes during a trial, or to count the code blocks that they execute.
 * The nodes' code is one script, the "bundle", which V8 knows as BUNDLE_URL.
 */
import type { Profiler, Session } from "node:inspector";
import { setFlagsFromString } from "node:v8";
import type { NodeBundle, Program } from "../../../protocols/program.js";
import { sum } from "../../../shared/statistics/sum.js";
import { BUNDLE_URL, placeIn } from "../../nodes/stack.js";
import { isBundle } from "../interface.js";

/** The `place` of time that is spent outside the nodes' code, such as in the garbage collector. */
const NO_PLACE = "";

/** A function in the nodes' code. Its time includes the built-ins that it calls. */
interface HotFunction {
  readonly name: string;
  /** Its source location, such as "node_modules/swim/lib/net.js:12", or NO_PLACE. */
  readonly place: string;
  /** Its share of all samples in the trial. */
  readonly share: number;
}

export interface WatchedWork {
  readonly profile?: readonly HotFunction[];
  /** The total number of times that the bundle's code blocks ran. */
  readonly blocks?: number;
}

/** Functions kept per trial: enough for a report's top rows to be exact after merging all trials. */
const FUNCTIONS_MAX = 40;
const SAMPLE_US = 500;
/** Disable optimisation, because optimised code does not update call counts. */
const COUNT_FLAGS = ["--no-opt", "--no-maglev", "--no-flush-bytecode"];

/** One session for the thread's lifetime, because code compiled without counters never gets them. */
let session: Session | undefined;
let isCounting = false;

/** Runs a trial, with profiling or block counting if `program.watch` requests it. */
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
  if (watch === "count") {
    startCounting();
    const result = await trial();
    return [result, { blocks: takeBlocks() }];
  }
  post("Profiler.setSamplingInterval", { interval: SAMPLE_US });
  post("Profiler.start");
  const result = await trial().catch((error: unknown) => {
    post("Profiler.stop");
    throw error;
  });
  const { profile } = post<Profiler.StopReturnType>("Profiler.stop");
  return [result, { profile: hotFunctions(profile, module) }];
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

/** What samples are attributed to: a function of the bundle, or a label such as "(simulator)". */
type Owner = Pick<HotFunction, "name" | "place">;
type OwnerSamples = Owner & { readonly count: number };

/** The owners with the most samples, in descending order. */
function hotFunctions(profile: Profiler.Profile, bundle: NodeBundle): HotFunction[] {
  const sampled = samplesByOwner(profile, bundle).filter(({ count }) => count > 0);
  const total = sum(sampled, ({ count }) => count);
  return sampled
    .sort((a, b) => b.count - a.count)
    .slice(0, FUNCTIONS_MAX)
    .map(({ count, ...owner }) => ({ ...owner, share: count / total }));
}

/** Adds up the samples in V8's call tree, except for idle time. The tree is a list of calls, with the root first. */
function samplesByOwner({ nodes: calls }: Profiler.Profile, bundle: NodeBundle): OwnerSamples[] {
  const callsById = new Map(calls.map((call) => [call.id, call]));
  const totals = new Map<string, OwnerSamples>();
  // Walk the tree breadth first. The loop also visits the entries that it appends.
  const queue = [{ call: calls[0]!, callerOwner: { name: "(simulator)", place: NO_PLACE } }];
  for (const { call, callerOwner } of queue) {
    if (call.callFrame.functionName === "(idle)") continue;
    const owner = ownerOf(call.callFrame, callerOwner, bundle);
    const key = `${owner.name} ${owner.place}`;
    const countSoFar = totals.get(key)?.count ?? 0;
    totals.set(key, { ...owner, count: countSoFar + (call.hitCount ?? 0) });
    for (const id of call.children ?? [])
      queue.push({ call: callsById.get(id)!, callerOwner: owner });
  }
  return [...totals.values()];
}

/** A function of the nodes' code owns its samples. Other code, such as a built-in, counts for its caller's owner. */
function ownerOf(
  frame: Profiler.ProfileNode["callFrame"],
  callerOwner: Owner,
  bundle: NodeBundle,
): Owner {
  const { functionName, url, lineNumber, columnNumber } = frame;
  if (url === BUNDLE_URL) {
    // `placeIn` maps a position in the bundle to "file:line:column". It counts from 1, but V8 counts from 0.
    const position = placeIn(bundle, lineNumber + 1, columnNumber + 1);
    if (position !== undefined) {
      const fileAndLine = position.replace(/:\d+$/, "");
      return { name: functionName || "(anonymous)", place: fileAndLine };
    }
    // The frame has no source position, so it is code that the bundler generated.
    const hasCallerInNodeCode = callerOwner.place !== NO_PLACE;
    if (!hasCallerInNodeCode) return { name: "(loading of modules)", place: NO_PLACE };
  }
  if (functionName === "(garbage collector)") return { name: functionName, place: NO_PLACE };
  return callerOwner;
}
