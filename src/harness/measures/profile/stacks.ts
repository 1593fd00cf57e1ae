/** The call stacks of a CPU profile, and what is computed from them: self times and call trees. */
import type { Profiler, Runtime } from "node:inspector";
import type { Call, Place } from "../../../records/profile.js";
import { sum } from "../../../shared/statistics/sum.js";

export interface Frame extends Place {
  /** Where a profile viewer finds the source. */
  readonly url: string;
  /** Set for code that a compiler has added to the caller. */
  readonly isHidden?: boolean;
}
export type Locate = (frame: Runtime.CallFrame) => Frame;

/** A call stack, outermost function first, and the time in which it was on top. */
export interface Stack<Entry extends Place = Place> {
  readonly frames: readonly Entry[];
  readonly weight: number;
}

/** A function, and the share of the time in which it was the innermost one. */
export type SelfShare = Place & { readonly share: number };

export interface Profile {
  /** The stacks of each thread. Weights are shares of the part that a benchmark times, such as a trial's rounds. */
  readonly threads: readonly (readonly Stack[])[];
  /** The functions of that part, the largest first. */
  readonly functions: readonly SelfShare[];
  /** The number of samples in that part. */
  readonly sampleCount: number;
  /** The content of each thread's .cpuprofile file. */
  readonly cpuProfiles: readonly Profiler.Profile[];
  /** For a task: the stacks of its main thread with the harness's frames, weighted by their number of samples. */
  readonly wholeStacks?: readonly Stack[];
  /** Whether a task waits and was sampled too rarely to show its short runs in between. */
  readonly missesShortRuns?: boolean;
  /** The time of one call of a task. A trial's profile has no time at all, so that none can be taken for a result. */
  readonly callNs?: number;
}

/** A tree omits calls below this share of its time. They would be about a pixel wide. */
const CALL_SHARE_MIN = 0.001;
/** It also omits deeper calls, which are mostly recursion. */
const DEPTH_MAX = 48;

const wholePlace = ({ name, file, line }: Place): string => `${name} ${file} ${line}`;

/**
 * The call path of each node of V8's tree, by id and without the root.
 * @param frames one for each node. The time of a hidden one goes to its caller
 */
export function pathsOf(
  { nodes }: Profiler.Profile,
  frames: readonly Frame[],
): Map<number, readonly Frame[]> {
  const indexes = new Map(nodes.map(({ id }, at) => [id, at]));
  const paths = new Map<number, readonly Frame[]>([[nodes[0]!.id, []]]);
  // The loop also visits the entries that it adds.
  for (const [id, path] of paths) {
    for (const child of nodes[indexes.get(id)!]!.children ?? []) {
      const frame = frames[indexes.get(child)!]!;
      paths.set(child, frame.isHidden === true && path.length > 0 ? path : [...path, frame]);
    }
  }
  return paths;
}

/** The functions that were on top of a stack, the largest first. */
export function selfShares(stacks: readonly Stack[]): SelfShare[] {
  const total = sum(stacks, ({ weight }) => weight);
  const byFunction = Map.groupBy(stacks, ({ frames }) => wholePlace(frames.at(-1)!));
  return [...byFunction.values()]
    .map((same) => {
      const { name, file, line, wasmIndex } = same[0]!.frames.at(-1)!;
      const share = sum(same, ({ weight }) => weight) / total;
      return { name, file, line, ...(wasmIndex !== undefined && { wasmIndex }), share };
    })
    .filter(({ share }) => share > 0)
    .sort((a, b) => b.share - a.share);
}

/**
 * Merges stacks into one tree, whose calls have a total for each column. Larger calls come first.
 * @param keyOf identifies a function. Its place is taken from the last column that has it
 */
export function callTree(columns: readonly (readonly Stack[])[], keyOf = wholePlace): Call[] {
  const all = columns.flatMap((stacks, column) => stacks.map((stack) => ({ ...stack, column })));
  const weightOf = (stacks: typeof all): number => sum(stacks, ({ weight }) => weight);
  const weightMin = CALL_SHARE_MIN * weightOf(all);
  const calls: Call[] = [];
  const addCallees = (parent: number, stacks: typeof all, depth: number): void => {
    const deeper = stacks.filter(({ frames }) => depth < Math.min(frames.length, DEPTH_MAX));
    const callees = [...Map.groupBy(deeper, ({ frames }) => keyOf(frames[depth]!)).values()];
    for (const same of callees.sort((a, b) => weightOf(b) - weightOf(a))) {
      if (depth > 0 && weightOf(same) < weightMin) break;
      const { name, file, line } = same.at(-1)!.frames[depth]!;
      const totals = columns.map((_, at) => weightOf(same.filter(({ column }) => column === at)));
      const rounded = totals.map((total) => Number(total.toPrecision(5)));
      addCallees(calls.push({ name, file, line, parent, totals: rounded }) - 1, same, depth + 1);
    }
  };
  addCallees(-1, all, 0);
  return calls;
}
