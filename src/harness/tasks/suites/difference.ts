/**
 * Compares the results of two tasks call by call, and describes the first difference. Each task may run in its own
 * process, so results are compared by their digests (hashes). Only the first two that differ are fetched in full.
 */
import { deserialize, serialize } from "node:v8";
import { terminalOnly, valueText } from "../../../shared/terminal-only.js";
import { usualDifference } from "./usual-differences.js";
import { digestOf, firstDifference, preview, shapeOf, weightOf, type Shape } from "./shape.js";

/** One result, in a form that passes between processes. */
export interface ShownResult {
  /** The result as a serialized `Shape` (a comparable copy of its data), or null if it was too large to keep. */
  readonly shape: string | null;
  /** Describes the call and its input. Null if only the call's number is known. */
  readonly input: string | null;
}

/** The results of one of the two tasks. */
export interface SideResults {
  readonly name: string;
  /** One digest per call, in order. Empty if results are not compared. */
  readonly digests: readonly string[];
  /** Fetches the result of a call, counted from 0. */
  show(call: number): Promise<ShownResult>;
}

/** The bytes of results that a process keeps, so that it can show one that differs. */
const KEPT_BYTES_MAX = 2 ** 25;

/** Collects a task's results: the digest of each, and the results themselves until KEPT_BYTES_MAX is reached. */
export class KeptResults implements SideResults {
  readonly name: string;
  readonly digests: string[] = [];
  /** Describes a call, such as "count([1, 2]) with seed 3". */
  describeCall: ((call: number) => Promise<string>) | undefined;
  readonly #shapes: Shape[] = [];
  #bytes = 0;

  /** @param inputOf returns the input of a call, counted from 0 */
  constructor(name: string, inputOf?: (call: number) => unknown) {
    this.name = name;
    this.describeCall =
      inputOf && (async (call) => `call ${call + 1}, input ${previewOf(await inputOf(call))}`);
  }

  get isFull(): boolean {
    return this.#bytes > KEPT_BYTES_MAX;
  }

  /** @throws Error for a result that cannot be compared */
  add(result: unknown): void {
    if (result === undefined) throw new Error("digest must return data, got undefined");
    const shape = shapeOf(result);
    this.digests.push(digestOf(shape));
    if (this.isFull) return;
    this.#shapes.push(shape);
    this.#bytes += weightOf(shape);
  }

  async show(call: number): Promise<ShownResult> {
    const shape = this.#shapes[call];
    return {
      shape: shape === undefined ? null : serialize(shape).toString("base64"),
      input: (await this.describeCall?.(call)) ?? null,
    };
  }
}

/** A short text of any value. */
export function previewOf(value: unknown): string {
  try {
    return valueText(preview(shapeOf(value)));
  } catch {
    return `(${typeof value})`;
  }
}

export interface ResultDifference {
  /** One line with the call, the place and both values. */
  readonly note: string;
  /** The digests of the first results that differ. */
  readonly digests: { readonly base: string; readonly head: string };
}

/** How many results differ. If the results repeat, only one period is looked at, so that each input counts once. */
interface Tally {
  readonly firstDifferingCall: number;
  readonly differingCount: number;
  readonly comparedCount: number;
  readonly resultsRepeat: boolean;
}

/**
 * Describes the first difference in a note such as this:
 * "results differ for 2 of 8 calls, first in call 3, at result.rows[2]: the base gives 1, the head gives 2"
 * @returns null when all calls that both sides made have equal results
 */
export async function findDifference(
  base: SideResults,
  head: SideResults,
): Promise<ResultDifference | null> {
  const tally = tallyDifferences(base.digests, head.digests);
  if (tally === null) return null;
  const call = tally.firstDifferingCall;
  const digests = { base: base.digests[call]!, head: head.digests[call]! };
  const baseResult = await base.show(call);
  const headResult = await head.show(call);
  const { path, baseText, headText, likelyCause } = compareResults(
    decodeShape(baseResult),
    decodeShape(headResult),
    digests,
  );
  const input = baseResult.input ?? headResult.input;
  const values = `${base.name} gives ${baseText}, ${head.name} gives ${headText}`;
  const details = terminalOnly(`${placeText(tally, input, path)}: ${values}`);
  const cause = likelyCause ? `. ${likelyCause}` : "";
  return { digests, note: `results differ${countText(tally, input !== null)}${details}${cause}` };
}

/** Compares the digests of the calls that both sides made. Null if all are equal. */
function tallyDifferences(base: readonly string[], head: readonly string[]): Tally | null {
  const pairs = base.slice(0, head.length).map((digest, call) => [digest, head[call]!]);
  const period = periodOf(pairs.map((pair) => pair.join()));
  const differs = pairs
    .slice(0, period)
    .map(([baseDigest, headDigest]) => baseDigest !== headDigest);
  if (!differs.includes(true)) return null;
  return {
    firstDifferingCall: differs.indexOf(true),
    differingCount: differs.filter(Boolean).length,
    comparedCount: period,
    resultsRepeat: period < pairs.length,
  };
}

/** The first place at which two results differ, and the value that each has there. */
interface Mismatch {
  /** The path within the result, such as ".rows[2]". Empty or undefined for the whole result. */
  readonly path: string | undefined;
  readonly baseText: string;
  readonly headText: string;
  /** A sentence that names a common mistake which would explain the difference. */
  readonly likelyCause: string | null;
}

/** Finds where two results differ. If either was too large to keep, their digests stand in for the values. */
function compareResults(
  baseShape: Shape | null,
  headShape: Shape | null,
  digests: ResultDifference["digests"],
): Mismatch {
  const digestTexts = [`digest ${digests.base}`, `digest ${digests.head}`] as const;
  const hasShapes = baseShape !== null && headShape !== null;
  const difference = hasShapes ? firstDifference(baseShape, headShape) : null;
  const [baseText, headText] = difference?.values.map(valueText) ?? digestTexts;
  const likelyCause = hasShapes ? usualDifference(baseShape, headShape) : null;
  return { path: difference?.path, baseText, headText, likelyCause };
}

function decodeShape({ shape }: ShownResult): Shape | null {
  return shape === null ? null : (deserialize(Buffer.from(shape, "base64")) as Shape);
}

/** Such as " for 2 of 8 calls". */
function countText({ differingCount, comparedCount, resultsRepeat }: Tally, hasInputs: boolean) {
  const unit = resultsRepeat || hasInputs ? "inputs" : "calls";
  return comparedCount === 1 ? "" : ` for ${differingCount} of ${comparedCount} ${unit}`;
}

/**
 * Such as ", first in call 3, at result.rows[2]".
 * @param input describes the first differing call and its input, or is null if only its number is known
 */
function placeText(tally: Tally, input: string | null, path: string | undefined): string {
  const call = input ?? (tally.comparedCount === 1 ? "" : `call ${tally.firstDifferingCall + 1}`);
  const place = path ? ` at result${valueText(path)}` : "";
  return call ? `, first in ${call}${place && ","}${place}` : place;
}

/**
 * Calls often cycle through their inputs.
 * @returns the period of the sequence, or its length if it does not repeat
 */
function periodOf(texts: readonly string[]): number {
  for (let period = 1; period <= texts.length / 2; period++) {
    if (texts.every((text, at) => text === texts[at % period])) return period;
  }
  return texts.length;
}
