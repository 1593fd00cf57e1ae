/**
 * The headline of `hearsay wasm --engine`, which times functions in several JavaScript engines, such as Node and
 * Firefox. It says whether the engines agree on the faster side, WASM or TypeScript. The functions are either one of a
 * user's, or hearsay's kernels. Each has one row per engine, and a row has one point per input size.
 */
import type { EngineRow, FunctionInEngines, RoundInEngines } from "../../../records/wasm/record.js";
import { listInWords } from "../../../shared/words.js";
import { gainText, type Ratio } from "../../ratio-words.js";
import { roundAnswer } from "./engines-round.js";
import { fasterSide, sizeText } from "./function-answer.js";

/** The outcome for one function in one engine at one size. */
interface Verdict {
  /** The engine's name. */
  readonly label: string;
  /** The faster side. It is null, or undecided, unless the confidence interval of the ratio excludes 1. */
  readonly side: ReturnType<typeof fasterSide>;
  /** TypeScript time divided by WASM time. Absent if the times never settled. */
  readonly speedup?: Ratio;
}

/** A wrong result comes first, then the whole round if it was timed, and then the functions. */
export function enginesAnswer(
  functions: readonly FunctionInEngines[],
  round: RoundInEngines | undefined,
): string {
  const rows = functions.flatMap((each) => each.rows);
  const differing = rows.filter(({ status }) => status === "differs");
  if (differing.length > 0)
    return `WASM and TypeScript give different results in ${engineNames(differing)}.`;
  const ofRound = round && roundAnswer(round);
  if (ofRound !== undefined) return ofRound;
  const timed = rows.filter(({ status }) => status === "timed");
  if (timed.length === 0) return "Nothing was timed in any engine.";
  const isComplete = timed.length === rows.length;
  return disagreementAnswer(functions) ?? answerWithoutDisagreement(functions, timed, isComplete);
}

/** The headline for the first function on which the engines disagree, at the largest size at which they do. */
function disagreementAnswer(functions: readonly FunctionInEngines[]): string | undefined {
  for (const each of functions) {
    const disputedSize = each.sizes.findLast((size) => disagree(verdictsAt(each, size)));
    if (disputedSize === undefined) continue;
    const verdicts = verdictsAt(each, disputedSize);
    const onFunction = functions.length > 1 ? `on ${each.name} ` : "";
    const topic = `${onFunction}at ${sizeText(disputedSize, each.unit)}`;
    return `The engines disagree ${topic}: WASM is ${gainOf(verdicts, "WASM")} in ${enginesWith(verdicts, "WASM")}, TypeScript ${gainOf(verdicts, "TypeScript")} in ${enginesWith(verdicts, "TypeScript")}.`;
  }
  return undefined;
}

/**
 * The headline when no engines disagree. It uses the largest size, which all functions in a record share.
 * @param isComplete whether every function was timed in every engine
 */
function answerWithoutDisagreement(
  functions: readonly FunctionInEngines[],
  timed: readonly EngineRow[],
  isComplete: boolean,
): string {
  const { sizes, unit } = functions[0]!;
  const atLargestSize = `at ${sizeText(sizes.at(-1)!, unit)}`;
  const verdicts = functions.flatMap((each) => verdictsAt(each, sizes.at(-1)!));
  const decided = verdicts.filter(({ side }) => side !== null);
  if (decided.length === 0)
    return `Neither side is clearly faster ${atLargestSize}; more rounds may settle it.`;
  // The engines agree on each function, so a disagreement here is between functions (kernels).
  if (disagree(verdicts)) return `Which side is faster ${atLargestSize} depends on the kernel.`;
  const side = decided[0]!.side!;
  const gain = gainOf(verdicts, side);
  if (decided.length < verdicts.length) {
    const cases =
      functions.length > 1 ? `${decided.length} of ${verdicts.length} cases` : engineNames(decided);
    return `${side} is ${gain} ${atLargestSize} in ${cases}; undecided in ${enginesWith(verdicts, null)}.`;
  }
  const isOneEngine = timed.every(({ label }) => label === timed[0]!.label);
  if (isOneEngine) return `In ${engineNames(timed)}, ${side} is ${gain} ${atLargestSize}.`;
  return `${isComplete ? "The engines" : engineNames(timed)} agree: ${side} is ${gain} ${atLargestSize}.`;
}

/** One verdict per engine in which the function was timed. */
function verdictsAt({ rows }: FunctionInEngines, size: number): Verdict[] {
  return rows
    .filter(({ status }) => status === "timed")
    .map((row) => {
      const point = pointAt(row, size);
      if (point === undefined) return { label: row.label, side: null };
      return { label: row.label, side: fasterSide(point), speedup: point.tsOverWasm };
    });
}

/** A row's times at one size. Even a timed row lacks a size at which the times never settled. */
export function pointAt(
  { points }: EngineRow,
  size: number,
): EngineRow["points"][number] | undefined {
  return points.find((point) => point.size === size);
}

/** Whether each side wins at least once. Undecided verdicts do not count. */
function disagree(verdicts: readonly Verdict[]): boolean {
  return new Set(verdicts.flatMap(({ side }) => side ?? [])).size > 1;
}

/** "1.5 to 3 times as fast", over the verdicts that this side wins. */
function gainOf(verdicts: readonly Verdict[], winner: "WASM" | "TypeScript"): string {
  const wins = verdicts.filter(({ side }) => side === winner);
  return `${gainText(wins.map(({ speedup }) => speedup!))} times as fast`;
}

function enginesWith(verdicts: readonly Verdict[], wanted: Verdict["side"]): string {
  return engineNames(verdicts.filter(({ side }) => side === wanted));
}

/** Lists each engine once: "Node 24.16 and Bun 1.3". */
function engineNames(rows: readonly { readonly label: string }[]): string {
  return listInWords([...new Set(rows.map(({ label }) => label))]);
}
