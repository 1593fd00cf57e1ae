/**
 * Marks scheduled faults, such as crashes and partitions, on a chart's time axis, and describes them for screen
 * readers. A fault is stored in a scenario's `events`, and drawn as a `Shade`: a named range of the axis.
 */
import type { ScenarioRecord } from "../../../../records/run/record.js";
import type { Shade } from "../../../chart.js";
import { quoted } from "../runs.js";
import type { Measured } from "../values.js";

/** Only this many faults are labelled, so that labels do not obscure the lines. */
const NAMES_MAX = 5;

/** The name of a fault that is drawn without a label. */
const UNLABELLED = "";

/** What a chart shows and says about its faults. */
export interface Events {
  /** The range of the time axis to shade for each fault. Absent if there are no faults. */
  readonly shades?: readonly Shade[];
  /** A sentence to append to the chart's summary, with a leading space; "" if there are no faults. */
  readonly text: string;
}

/** A shade for each fault of one scenario. */
export function faultsOf({ events = [] }: ScenarioRecord): Shade[] {
  return events.map(({ name, from, until }) => ({ from, to: until, name }));
}

/** The shades and the description for the faults of all runs in a chart. */
export function eventsIn(runs: readonly Measured[]): Events {
  const faults = distinctFaults(runs);
  if (faults.length === 0) return { text: "" };
  const named = faults.filter(({ name }) => name !== UNLABELLED);
  const shown = named.slice(0, NAMES_MAX);
  const more = named.length > shown.length ? `; and ${named.length - shown.length} more` : "";
  return {
    shades: faults.map((fault) => (shown.includes(fault) ? fault : { ...fault, name: UNLABELLED })),
    text: ` Marked in red: ${shown.map(({ name }) => name).join("; ")}${more}.`,
  };
}

/** Merges faults with equal times and names. If a fault affects only some runs, its name says so. */
function distinctFaults(runs: readonly Measured[]): Shade[] {
  const occurrences = runs.flatMap((run) =>
    faultsOf(run.record.scenario).map((fault) => ({ fault, run })),
  );
  const occurrencesByFault = Map.groupBy(occurrences, ({ fault }) => JSON.stringify(fault));
  return [...occurrencesByFault.values()].map((group) => {
    const { fault, run } = group[0]!;
    const affectedCount = new Set(group.map((each) => each.run)).size;
    if (fault.name === UNLABELLED || affectedCount === runs.length) return fault;
    const where =
      affectedCount === 1 ? quoted(run.label) : `${affectedCount} of ${runs.length} runs`;
    return { ...fault, name: `${fault.name}, in ${where}` };
  });
}
