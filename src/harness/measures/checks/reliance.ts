/** Decides whether a task is timed in another state than its own file gives it. order.ts observes both states. */
import { formatCount } from "../../../shared/units.js";
import type { VariantSource } from "../../tasks/processes/messages.js";
import { taskKey, type WarmCalls } from "../count/messages.js";
import { inOneProcess } from "../count/process.js";

/** The states differ if the calls take this many times the steps in one of them. */
const OTHER_STEPS_FACTOR = 1.25;
/** Batches that differ by more than this factor cycle through unequal inputs, so they say nothing about the state. */
const ALIKE_FACTOR = 1.02;

type InOrder = Readonly<Record<string, WarmCalls>>;

const fileKey = ({ root, suite }: VariantSource): string => `${root} ${suite}`;

/** Runs each file in order only once, when the first of its tasks is checked. */
export class Reliance {
  readonly #sourcesByFile: ReadonlyMap<string, readonly VariantSource[]>;
  readonly #inOrder = new Map<string, Promise<InOrder>>();

  /** @param sources all tasks that may be checked */
  constructor(sources: readonly VariantSource[]) {
    this.#sourcesByFile = Map.groupBy(sources, fileKey);
  }

  /** @returns how the task differs without the earlier ones, or null if it does not */
  async of(source: VariantSource, signal: AbortSignal): Promise<string | null> {
    const ofFile = await this.#inOrder.getOrInsertComputed(fileKey(source), async (file) => {
      const wanted = this.#sourcesByFile.get(file)!.map(taskKey);
      const outcome = await inOneProcess<InOrder>(
        [{ ask: "in-order", source, wanted }],
        signal,
      )[0]!;
      return outcome.status === "done" ? outcome.value : {};
    });
    const inOrder = ofFile[taskKey(source)];
    if (inOrder === undefined) return null;
    const request = { ask: "alone", source, calls: inOrder.calls } as const;
    const alone = await inOneProcess<WarmCalls>([request], signal)[0]!;
    if (signal.aborted || alone.status === "missing") return null;
    return alone.status === "failed"
      ? `alone, it fails (${alone.reason})`
      : differenceOf(alone.value, inOrder);
  }
}

function differenceOf(alone: WarmCalls, inOrder: WarmCalls): string | null {
  const isBelow = (low: WarmCalls, high: WarmCalls): boolean =>
    low.stepsMax <= ALIKE_FACTOR * low.stepsMin &&
    high.stepsMin > OTHER_STEPS_FACTOR * low.stepsMax;
  const stepsText = ({ stepsMin }: WarmCalls): string => formatCount(Math.round(stepsMin));
  if (isBelow(alone, inOrder) || isBelow(inOrder, alone))
    return `a call takes ${stepsText(inOrder)} steps after the others, but ${stepsText(alone)} alone`;
  // The work of a built-in function takes no steps.
  return inOrder.findsSomething && !alone.findsSomething ? "alone, its result is empty" : null;
}
