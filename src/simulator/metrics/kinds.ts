/** Measures the messages and bytes per node for each message kind, for protocols that declare kinds. */
import type { MeasureText } from "../../protocols/measure-text.js";
import { capitalised } from "../../shared/capital.js";
import type { Metrics } from "./counts.js";

/** The meaning of each message kind, by the kind's name. */
type Kinds = Readonly<Record<string, string>>;

/** Kinds with these names need a different label, to avoid a clash with the common rumor measures. */
const COMMON = ["rumor", "redundant"];

const measureName = (what: "messages" | "bytes", kind: string): string => what + capitalised(kind);

/** The measures of these kinds: `messagesInv`, `bytesInv`. */
export function kindTexts(kinds: Kinds): Readonly<Record<string, MeasureText>> {
  const entries = Object.entries(kinds).flatMap(([kind, meaning]): [string, MeasureText][] => [
    [
      measureName("messages", kind),
      {
        unit: "number",
        total: true,
        label: COMMON.includes(kind)
          ? `messages of the kind ${kind} per node`
          : `${kind} messages per node`,
        meaning: `${kind} that a node sends: ${meaning}`,
      },
    ],
    [
      measureName("bytes", kind),
      {
        unit: "bytes",
        label: `${kind} traffic per node`,
        total: true,
        meaning: `of ${kind} that a node sends: ${meaning}`,
      },
    ],
  ]);
  return Object.fromEntries(entries);
}

/** Names of the measures of these kinds: messages and bytes of each kind in turn. */
export function kindMeasures(kinds: readonly string[]): string[] {
  return kinds.flatMap((kind) => [measureName("messages", kind), measureName("bytes", kind)]);
}

/**
 * Totals of a trial.
 * @param series the running total of each measure at each step; index 0 is the start of the trial
 * @param startSteps the steps before the first news, whose traffic is left out
 */
export function kindTotals(
  kinds: Kinds = {},
  series: Readonly<Record<string, readonly number[]>>,
  startSteps = 0,
): Metrics {
  const total = (sums: readonly number[] = []): number | null =>
    sums.length === 0 ? null : sums.at(-1)! - (startSteps === 0 ? 0 : sums[startSteps]!);
  return Object.fromEntries(
    Object.keys(kindTexts(kinds)).map((name) => [name, total(series[name])]),
  );
}
