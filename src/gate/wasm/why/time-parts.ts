/**
 * Classifies profile samples by kind of work (a "part" of the time), such as computing or copying. A function that
 * matches no rule inherits its caller's kind. Samples of hearsay's own timing code ("the harness") are left out.
 */
import { TIME_PARTS, type SideProfile, type TimePart } from "../../../records/wasm/record.js";
import { sum } from "../../../shared/statistics/sum.js";
import type { VariantProfile } from "../../profile/side.js";
import { isAllocator } from "../crossings.js";
import type { TimedBackend } from "../declaration.js";

const FUNCTIONS_MAX = 5;
/** Internal allocator and garbage collector functions of AssemblyScript, Rust and C. `isAllocator` covers exported ones. */
const MEMORY =
  /^~lib\/rt\/|^__(retain|release)$|^(dl|em)(malloc|free)|^(dlmalloc|wee_alloc|talc)::|^__r(ust|dl)_\w*alloc/;
/** The glue for strings of AssemblyScript, wasm-bindgen, Emscripten and hearsay. */
const STRINGS =
  /^__l(ower|ift)String$|^(passStringToWasm|getStringFromWasm)\d*$|UTF8|^(encodeInto|encode|decode)$/;
/** Function names generated in ../calls.ts: the timed call, and the untimed copy before it. */
const TIMED = /^run\d+$/;
const UNTIMED = "beforeEach";

/** Call overhead is measured with an empty function. A real call with arguments may cost this many times as much. */
const CALLING_MARGIN = 3;
const UNNAMED = "(unnamed WASM code)";

type Sample = Omit<SideProfile["functions"][number], "share"> & { readonly hits: number };

interface Frame {
  /** V8's name for the function. The source location's name may be just "(harness)". */
  readonly name: string;
  readonly isWasm: boolean;
}

/**
 * @param outer the kind of work that the caller does, or null if the caller is the harness
 * @returns null for the harness
 */
function partOf(
  { name, isWasm }: Frame,
  outer: TimePart | null,
  side: TimedBackend,
): TimePart | null {
  if (name === "(garbage collector)") return "memory";
  if (name === "(program)") return "other";
  if (TIMED.test(name)) return side === "ts" ? "computing" : "copying";
  const isHarnessCode = outer === null && !isWasm;
  if (side === "ts" || isHarnessCode) return outer;
  // The remaining rules divide the time of the WASM side.
  if (MEMORY.test(name) || isAllocator(name) || outer === "memory") return "memory";
  if (/^(js|wasm)-to-/.test(name)) return "calling";
  if (isWasm) return "computing";
  if (STRINGS.test(name) || outer === "strings") return "strings";
  // A module's imports do part of its work, such as Math.sin.
  return outer === "calling" ? "computing" : outer;
}

/**
 * When V8 cannot read a module's frames, it charges the sample to the call wrapper. So the wrapper's share is capped
 * by its measured time, and the excess goes to the module.
 */
function withCallingLimited(samples: readonly Sample[], callingShare: number): Sample[] {
  const isCalling = ({ part }: Sample): boolean => part === "calling";
  const hitsOf = (some: readonly Sample[]): number => sum(some, ({ hits }) => hits);
  const callingHits = hitsOf(samples.filter(isCalling));
  const hitsMax = CALLING_MARGIN * callingShare * hitsOf(samples);
  if (callingHits <= hitsMax) return [...samples];
  return [
    ...samples.map((one) =>
      isCalling(one) ? { ...one, hits: (one.hits * hitsMax) / callingHits } : one,
    ),
    { name: UNNAMED, place: "", part: "computing", hits: callingHits - hitsMax },
  ];
}

/**
 * @param callingShare the measured share of time spent entering the module
 * @returns null if the profile has no samples of the function
 */
export function timeParts(
  { profile: { nodes }, frames }: Pick<VariantProfile, "profile" | "frames">,
  side: TimedBackend,
  callingShare = 1,
): SideProfile | null {
  const indexes = new Map(nodes.map(({ id }, at) => [id, at]));
  const rawSamples: Sample[] = [];
  // Walk the call tree breadth-first from its root, node 0. The loop appends to the list as it goes.
  const waiting: [at: number, outer: TimePart | null][] = [[0, null]];
  for (const [at, outer] of waiting) {
    const { callFrame, hitCount = 0, children = [] } = nodes[at]!;
    const { file, line, isWasm } = frames[at]!;
    // V8 begins the name of a WebAssembly function with "$", and Rust ends it with a hash.
    const name = callFrame.functionName.replace(/^\$|::h[0-9a-f]{16}$/g, "");
    if (name === UNTIMED && outer === null) continue;
    const part = partOf({ name, isWasm }, outer, side);
    const place = line === null || file.startsWith("(") ? "" : `${file}:${line}`;
    const shown = TIMED.test(name) ? "(the call)" : name || "(anonymous)";
    if (part !== null && hitCount > 0)
      rawSamples.push({ name: shown, place, part, hits: hitCount });
    for (const child of children) waiting.push([indexes.get(child)!, part]);
  }
  const samples = withCallingLimited(rawSamples, callingShare);
  const shareOf = (some: readonly Sample[]): number =>
    sum(some, ({ hits }) => hits) / sum(samples, ({ hits }) => hits);
  if (samples.every(({ part }) => part === "other")) return null;
  const parts = TIME_PARTS.map((part) => [
    part,
    shareOf(samples.filter((one) => one.part === part)),
  ]);
  const functions = [...Map.groupBy(samples, ({ name, place }) => `${name} ${place}`).values()]
    .map((samplesOfFunction) => {
      // A function that is called from several places gets the kind of work in which it has the most samples.
      const { name, place, part } = samplesOfFunction.toSorted((a, b) => b.hits - a.hits)[0]!;
      return { name, place, part, share: shareOf(samplesOfFunction) };
    })
    .sort((a, b) => b.share - a.share);
  return {
    parts: Object.fromEntries(parts) as SideProfile["parts"],
    functions: functions.slice(0, FUNCTIONS_MAX),
  };
}
