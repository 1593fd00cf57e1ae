/** Compares the results of two tasks call by call, and describes the first difference. */
import { deserialize, serialize } from "node:v8";
import { usualDifference } from "./usual-differences.js";
import { digestOf, firstDifference, preview, shapeOf, weightOf, type Shape } from "./shape.js";

/** One result, in a form that passes between processes. */
export interface ShownResult {
  /** The result as a serialized `Shape` (a comparable copy of its data), or null if it was too large to keep. */
  readonly shape: string | null;
  /** Describes the call and its input. Null if only the call's number is known. */
  readonly input: string | null;
}

export interface SideResults {
  readonly name: string;
  /** One digest per call, in order. Empty if results are not compared. */
  readonly digests: readonly string[];
  show(call: number): Promise<ShownResult>;
}

/** Bytes of results that a process keeps for the message. */
const KEPT_BYTES_MAX = 2 ** 25;

/** Collects a task's results: the digest of each, and the results themselves until KEPT_BYTES_MAX is reached. */
export class KeptResults implements SideResults {
  readonly name: string;
  readonly digests: string[] = [];
  /** Describes a call, such as "count([1, 2]) with seed 3". */
  describeCall: ((call: number) => Promise<string>) | undefined;
  readonly #shapes: Shape[] = [];
  #bytes = 0;

  constructor(name: string, input?: (call: number) => unknown) {
    this.name = name;
    this.describeCall =
      input && (async (call) => `call ${call + 1}, input ${previewOf(await input(call))}`);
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
    return preview(shapeOf(value));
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

/** @returns null when all calls that both sides made have equal results */
export async function findDifference(
  base: SideResults,
  head: SideResults,
): Promise<ResultDifference | null> {
  const digestPairs = base.digests
    .slice(0, head.digests.length)
    .map((digest, at) => [digest, head.digests[at]!]);
  // If the results repeat, look at one cycle only, so that each input counts once.
  const onePeriod = digestPairs.slice(0, periodOf(digestPairs.map((pair) => pair.join())));
  const firstDifferingCall = onePeriod.findIndex(([a, b]) => a !== b);
  if (firstDifferingCall < 0) return null;
  const digests = {
    base: base.digests[firstDifferingCall]!,
    head: head.digests[firstDifferingCall]!,
  };
  // Fetch both results of that call, to find the place where they differ.
  const shown = [await base.show(firstDifferingCall), await head.show(firstDifferingCall)];
  const [baseShape, headShape] = shown.map(({ shape }) =>
    shape === null ? null : (deserialize(Buffer.from(shape, "base64")) as Shape),
  );
  const lacksShape = baseShape === null || headShape === null;
  const mismatch = lacksShape ? null : firstDifference(baseShape, headShape);
  const [baseText, headText] =
    mismatch?.values ?? [digests.base, digests.head].map((text) => `digest ${text}`);
  // Build the note: how many calls differ, where the first does, both values, and a likely cause.
  const input = shown[0]!.input ?? shown[1]!.input;
  const differingCount = onePeriod.filter(([a, b]) => a !== b).length;
  const resultsRepeat = onePeriod.length < digestPairs.length;
  const hasSingleResult = onePeriod.length === 1;
  const unit = resultsRepeat || input !== null ? "inputs" : "calls";
  const extent = hasSingleResult ? "" : ` for ${differingCount} of ${onePeriod.length} ${unit}`;
  const call = input ?? (hasSingleResult ? null : `call ${firstDifferingCall + 1}`);
  const place = placeText(call, mismatch?.path);
  const values = `${base.name} gives ${baseText}, ${head.name} gives ${headText}`;
  const diagnosis = lacksShape ? null : usualDifference(baseShape!, headShape!);
  return {
    digests,
    note: `results differ${extent}${place}: ${values}${diagnosis ? `. ${diagnosis}` : ""}`,
  };
}

/** Such as ", first in call 3, at result.rows[2]". */
function placeText(call: string | null, path: string | undefined): string {
  if (!call) return path ? ` at result${path}` : "";
  return path ? `, first in ${call}, at result${path}` : `, first in ${call}`;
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
