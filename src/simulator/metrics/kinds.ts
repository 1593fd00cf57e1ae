/** Measures the messages and bytes per node for each message kind, for protocols that declare kinds. */
import type { MeasureText } from "../../protocols/measure-text.js";
import { capitalised } from "../../shared/capital.js";
import type { Metrics } from "./counts.js";

/** The meaning of each message kind, by the kind's name. */
type Kinds = Readonly<Record<string, string>>;

/** These kinds need a longer label, because other measures are already labelled "rumor messages per node" and so on. */
const KINDS_WITH_TAKEN_LABEL = ["rumor", "redundant"];

const measureName = (what: "messages" | "bytes", kind: string): string => what + capitalised(kind);

/**
 * Describes two measures for each kind. For the kind "ping", they are `messagesPing` and `bytesPing`. Both add up over
 * a trial (`total`).
 * @param isBuiltIn the labels of a user's kinds are the titles of CSV columns, so they keep their form even for plurals
 */
export function kindTexts(kinds: Kinds, isBuiltIn = false): Readonly<Record<string, MeasureText>> {
  const entries = Object.entries(kinds).flatMap(([kind, meaning]): [string, MeasureText][] => [
    [
      measureName("messages", kind),
      {
        unit: "number",
        total: true,
        label:
          KINDS_WITH_TAKEN_LABEL.includes(kind) || (isBuiltIn && kind.endsWith("s"))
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
        // Reports put the unit first: "bytes of ping that a node sends: …".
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
 * The value of each of these measures in one trial; null if the trial did not record it.
 * @param series the running total of each measure at each step; index 0 is the start of the trial
 * @param startSteps the number of start-up steps before there is anything to spread; their traffic is left out
 */
export function kindTotals(
  kinds: Kinds = {},
  series: Readonly<Record<string, readonly number[]>>,
  startSteps = 0,
): Metrics {
  const total = (runningTotals: readonly number[] = []): number | null => {
    if (runningTotals.length === 0) return null;
    const startUpTraffic = startSteps === 0 ? 0 : runningTotals[startSteps]!;
    return runningTotals.at(-1)! - startUpTraffic;
  };
  return Object.fromEntries(
    Object.keys(kindTexts(kinds)).map((name) => [name, total(series[name])]),
  );
}
