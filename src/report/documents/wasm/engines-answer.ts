/** The headline of `hearsay wasm --engine`: whether the engines agree on the faster side. */
import type { EngineRow, FunctionInEngines } from "../../../records/wasm/record.js";
import { listInWords } from "../../../shared/words.js";
import { factorText } from "../../format.js";
import { fasterSide, sizeText } from "./function-answer.js";

/** The outcome for one function in one engine at one size. */
interface Verdict {
  /** The engine's name. */
  readonly label: string;
  /** The faster side, WASM or TypeScript. Null if undecided. */
  readonly side: ReturnType<typeof fasterSide>;
  /** TypeScript time divided by WASM time. */
  readonly ratio: number;
}

export function pointAt(
  { points }: EngineRow,
  size: number,
): EngineRow["points"][number] | undefined {
  return points.find((point) => point.size === size);
}

function verdictsAt({ rows }: FunctionInEngines, size: number): Verdict[] {
  return rows
    .filter(({ status }) => status === "timed")
    .map((row) => {
      const point = pointAt(row, size);
      return {
        label: row.label,
        side: point ? fasterSide(point) : null,
        ratio: point?.tsOverWasm.ratio ?? 1,
      };
    });
}

function labelsOf(rows: readonly { readonly label: string }[]): string {
  return listInWords([...new Set(rows.map(({ label }) => label))]);
}

function enginesWith(verdicts: readonly Verdict[], wanted: Verdict["side"]): string {
  return labelsOf(verdicts.filter(({ side }) => side === wanted));
}

function disagree(verdicts: readonly Verdict[]): boolean {
  return new Set(verdicts.flatMap(({ side }) => side ?? [])).size > 1;
}

/** Only significant ratios, whose interval excludes 1, count towards agreement or disagreement. */
export function enginesAnswer(functions: readonly FunctionInEngines[]): string {
  const rows = functions.flatMap((each) => each.rows);
  const differing = rows.filter(({ status }) => status === "differs");
  if (differing.length > 0)
    return `WASM and TypeScript give different results in ${labelsOf(differing)}.`;
  const timed = rows.filter(({ status }) => status === "timed");
  if (timed.length === 0) return "Nothing was timed in any engine.";
  for (const each of functions) {
    const size = each.sizes.findLast((one) => disagree(verdictsAt(each, one)));
    if (size === undefined) continue;
    const verdicts = verdictsAt(each, size);
    const topic = `${functions.length > 1 ? `on ${each.name} ` : ""}at ${sizeText(size, each.unit)}`;
    return `The engines disagree ${topic}: WASM is faster in ${enginesWith(verdicts, "WASM")}, TypeScript in ${enginesWith(verdicts, "TypeScript")}.`;
  }
  return answerWithoutDisagreement(functions, timed, timed.length === rows.length);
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
    return `Neither side is clearly faster ${atLargestSize}; more rounds may decide.`;
  // The engines agree on each function, so a disagreement here is between functions (kernels).
  if (disagree(verdicts)) return `The faster side ${atLargestSize} depends on the kernel.`;
  const side = decided[0]!.side!;
  if (decided.length < verdicts.length) {
    const cases =
      functions.length > 1 ? `${decided.length} of ${verdicts.length} cases` : labelsOf(decided);
    return `${side} is faster ${atLargestSize} in ${cases}; undecided in ${enginesWith(verdicts, null)}.`;
  }
  const factors = verdicts.map(({ ratio }) => Math.max(ratio, 1 / ratio));
  const range = [
    ...new Set([Math.min(...factors), Math.max(...factors)].map((factor) => factorText(factor))),
  ];
  // A ratio with a caveat must not be quoted without it.
  const gain = timed.some(({ caveat }) => caveat !== undefined)
    ? "faster"
    : `${range.join(" to ")} times as fast`;
  if (timed.every(({ label }) => label === timed[0]!.label))
    return `In ${labelsOf(timed)}, ${side} is ${gain} ${atLargestSize}.`;
  return `${isComplete ? "The engines" : labelsOf(timed)} agree: ${side} is ${gain} ${atLargestSize}.`;
}
