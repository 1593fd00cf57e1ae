/** Uses V8's inspector to profile TypeScript nodes during a trial, or to count the code blocks that they execute. */
import type { Profiler, Session } from "node:inspector";
import { setFlagsFromString } from "node:v8";
import type { NodeBundle, Program } from "../../../protocols/program.js";
import { sum } from "../../../shared/statistics/sum.js";
import { BUNDLE_URL, placeIn } from "../../nodes/stack.js";
import { isBundle } from "../interface.js";

/** A function in the nodes' code. Its time includes the built-ins that it calls. */
interface HotFunction {
  readonly name: string;
  /** "node_modules/swim/lib/net.js:12"; "" for time outside the code of the nodes. */
  readonly place: string;
  /** Its share of all samples in the trial. */
  readonly share: number;
}

export interface WatchedWork {
  readonly profile?: readonly HotFunction[];
  /** How often the blocks of the bundle ran. */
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
  // Skip the script's top-level function, which runs once per thread rather than once per trial.
  const inner = functions.filter(({ ranges }) => ranges[0]!.startOffset > 0);
  return sum(inner, ({ ranges }) => sum(ranges, ({ count }) => count));
}

type Owner = Pick<HotFunction, "name" | "place">;

/**
 * The function to which a frame's samples are attributed: the innermost function of the bundle on its stack.
 * @param outer the result for the calling frame
 */
function ownerOf(
  frame: Profiler.ProfileNode["callFrame"],
  outer: Owner,
  bundle: NodeBundle,
): Owner {
  const { functionName, url, lineNumber, columnNumber } = frame;
  if (url === BUNDLE_URL) {
    // V8 counts lines and columns from 0. The column is then dropped from the place.
    const place = placeIn(bundle, lineNumber + 1, columnNumber + 1);
    if (place !== undefined)
      return { name: functionName || "(anonymous)", place: place.replace(/:\d+$/, "") };
    // The frame has no source position, so it is code that the bundler generated.
    const hasCallerInNodeCode = outer.place !== "";
    if (!hasCallerInNodeCode) return { name: "(loading of modules)", place: "" };
  }
  return functionName === "(garbage collector)" ? { name: functionName, place: "" } : outer;
}

function hotFunctions({ nodes }: Profiler.Profile, bundle: NodeBundle): HotFunction[] {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const hits = new Map<string, { name: string; place: string; count: number }>();
  // Walk the call tree from its root. The loop also visits the entries that it appends.
  const queue = [{ node: nodes[0]!, outer: { name: "(simulator)", place: "" } }];
  for (const { node, outer } of queue) {
    if (node.callFrame.functionName === "(idle)") continue;
    const owner = ownerOf(node.callFrame, outer, bundle);
    const key = `${owner.name} ${owner.place}`;
    hits.set(key, { ...owner, count: (hits.get(key)?.count ?? 0) + (node.hitCount ?? 0) });
    for (const id of node.children ?? []) queue.push({ node: byId.get(id)!, outer: owner });
  }
  const all = [...hits.values()].filter(({ count }) => count > 0);
  const total = sum(all, ({ count }) => count);
  return all
    .sort((a, b) => b.count - a.count)
    .slice(0, FUNCTIONS_MAX)
    .map(({ count, ...owner }) => ({ ...owner, share: count / total }));
}
