/**
 * Divides the time in a CPU profile into parts. The profile is of one side of a comparison: WASM or TypeScript.
 * Samples of hearsay's own timing code ("the harness") are left out. The parts are:
 * - computing: the benchmarked function itself.
 * - copying: the JavaScript glue around a WASM function.
 * - strings: the glue that converts strings.
 * - memory: allocation and garbage collection.
 * - calling: V8's wrappers for calls between JavaScript and WASM, and the JavaScript that the module calls.
 * - other: the time that V8 assigns to no function.
 */
import {
  TIME_PARTS,
  type Shares,
  type SideProfile,
  type TimePart,
} from "../../../records/wasm/record.js";
import { sum } from "../../../shared/statistics/sum.js";
import { UNNAMED_MODULE } from "../../../shared/unnamed-module.js";
import type { Stack } from "../../measures/profile/stacks.js";
import { isAllocator } from "../../tasks/wasm/crossings.js";
import type { TimedBackend } from "../../tasks/wasm/declaration.js";

const FUNCTIONS_MAX = 5;
/** Internal allocator and garbage collector functions of AssemblyScript, Rust and C. `isAllocator` covers exported ones. */
const MEMORY_FUNCTION =
  /^~lib\/rt\/|^__(retain|release)$|^(dl|em)(malloc|free)|^<?(dlmalloc|wee_alloc|talc)::|^(__rustc::)?__r(ust|dl)_\w*alloc/;
/** The glue for strings of AssemblyScript, wasm-bindgen, Emscripten and hearsay. */
const STRING_FUNCTION =
  /^__l(ower|ift)String$|^(passStringToWasm|getStringFromWasm)\d*$|UTF8|^(encodeInto|encode|decode)$/;
/** Function names generated in ../calls.ts: the timed call, and the untimed copy before it. */
const TIMED_FUNCTION = /^run\d+$/;
const UNTIMED_FUNCTION = "beforeEach";

/** Call overhead is measured with an empty function. A real call with arguments may cost this many times as much. */
const CALLING_MARGIN = 3;
const UNNAMED = "(unnamed WASM code)";

/** A node of the call tree: its function's `name` and `place` ("file:line"), its `part`, and its number of samples. */
type NodeHits = Omit<SideProfile["functions"][number], "share"> & {
  readonly hits: number;
  /** Whether it is JavaScript that the module has called, or the wrapper of that call. */
  readonly isImport?: boolean;
};

interface Frame {
  readonly name: string;
  readonly isWasm: boolean;
}

/**
 * The share of the time that each part takes, and the functions that take the most.
 * @param stacks whole stacks, with the harness, weighted by their samples
 * @param callingShare the measured share of time spent entering the module
 * @returns null if the profile has no samples of the benchmarked function
 */
export function timeParts(
  stacks: readonly Stack[],
  side: TimedBackend,
  callingShare = 1,
): SideProfile | null {
  const nodes = withCallingLimited(classifyNodes(stacks, side), callingShare);
  if (nodes.every(({ part }) => part === "other")) return null;
  const shareOf = (some: readonly NodeHits[]): number => hitsOf(some) / hitsOf(nodes);
  const parts = TIME_PARTS.map((part) => [part, shareOf(nodes.filter((one) => one.part === part))]);
  const functions = [...Map.groupBy(nodes, ({ name, place }) => `${name} ${place}`).values()]
    .map((nodesOfFunction) => {
      // A function with several callers has several nodes. It gets the part of the node with the most samples.
      const { name, place, part } = nodesOfFunction.toSorted((a, b) => b.hits - a.hits)[0]!;
      return { name, place, part, share: shareOf(nodesOfFunction) };
    })
    .sort((a, b) => b.share - a.share);
  const importShare = shareOf(nodes.filter(({ isImport, part }) => isImport && part === "calling"));
  return {
    ...(importShare > 0 && { importShare }),
    parts: Object.fromEntries(parts) as SideProfile["parts"],
    functions: functions.slice(0, FUNCTIONS_MAX),
  };
}

/** Both methods are rough, so a smaller difference between their shares of computing is no contradiction. */
const DISAGREEMENT_MAX = 0.35;

/** Whether a profile of the WASM side rules out the split that the instrumented process has measured. */
export function contradicts({ parts }: SideProfile, { computing, calling }: Shares): boolean {
  // The split counts allocation as computing inside the module, and as copying in the glue.
  const most = parts.computing + parts.memory + parts.other;
  // A profile cannot tell entering a short function from running it.
  const least = parts.computing - CALLING_MARGIN * calling;
  return computing < least - DISAGREEMENT_MAX || computing > most + DISAGREEMENT_MAX;
}

function hitsOf(nodes: readonly NodeHits[]): number {
  return sum(nodes, ({ hits }) => hits);
}

/** Assigns a part to each stack, except for those of the harness. */
function classifyNodes(stacks: readonly Stack[], side: TimedBackend): NodeHits[] {
  return stacks.flatMap(({ frames, weight: hits }) => {
    let part: TimePart | null = null;
    let name = "";
    let hasEntered = false;
    let isImport = false;
    for (const frame of frames) {
      name = frame.name;
      const isCalledByHarness = part === null;
      if (name === UNTIMED_FUNCTION && isCalledByHarness) return [];
      const isWasm = frame.wasmIndex !== undefined || frame.file === UNNAMED_MODULE;
      isImport = side === "wasm" && hasEntered && (!isWasm || name.startsWith("wasm-to-js"));
      hasEntered ||= isWasm;
      part = isImport && part !== "memory" ? "calling" : partOf({ name, isWasm }, part, side);
    }
    const { file, line } = frames.at(-1)!;
    // A name in parentheses, such as "(generated code)", is not a real file.
    const place = line === null || file.startsWith("(") ? "" : `${file}:${line}`;
    const shownName = TIMED_FUNCTION.test(name) ? "(the call)" : name || "(anonymous)";
    return part === null ? [] : [{ name: shownName, place, part, hits, isImport }];
  });
}

/**
 * The part to which a function's time belongs. A function that matches no rule inherits its caller's part.
 * @param callerPart null if the caller is the harness
 * @returns null for the harness
 */
function partOf(
  { name, isWasm }: Frame,
  callerPart: TimePart | null,
  side: TimedBackend,
): TimePart | null {
  if (name === "(garbage collector)") return "memory";
  if (name === "(program)") return "other";
  // Below the timed call, JavaScript is the function itself on the "ts" side, but glue code on the WASM side.
  if (TIMED_FUNCTION.test(name)) return side === "ts" ? "computing" : "copying";
  const isHarnessCode = callerPart === null && !isWasm;
  if (side === "ts" || isHarnessCode) return callerPart;
  // The remaining rules divide the time of the WASM side.
  if (MEMORY_FUNCTION.test(name) || isAllocator(name) || callerPart === "memory") return "memory";
  if (/^(js|wasm)-to-/.test(name)) return "calling";
  if (isWasm) return "computing";
  if (STRING_FUNCTION.test(name) || callerPart === "strings") return "strings";
  return callerPart;
}

/**
 * When V8 cannot read a module's frames, it charges the sample to its js-to-wasm wrapper, which counts as "calling".
 * So this caps "calling" by its measured share, and gives the excess to the module.
 */
function withCallingLimited(nodes: readonly NodeHits[], callingShare: number): NodeHits[] {
  const isCalling = ({ part, isImport }: NodeHits): boolean => part === "calling" && !isImport;
  const callingHits = hitsOf(nodes.filter(isCalling));
  const hitsMax = CALLING_MARGIN * callingShare * hitsOf(nodes);
  if (callingHits <= hitsMax) return [...nodes];
  return [
    ...nodes.map((one) =>
      isCalling(one) ? { ...one, hits: (one.hits * hitsMax) / callingHits } : one,
    ),
    { name: UNNAMED, place: "", part: "computing", hits: callingHits - hitsMax },
  ];
}
