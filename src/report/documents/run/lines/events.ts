/** Marks faults on a chart's time axis, and describes them for screen readers. */
import type { ScenarioRecord } from "../../../../records/run/record.js";
import type { Shade } from "../../../chart.js";
import { quoted } from "../runs.js";
import type { Measured } from "../values.js";

/** Only this many faults are labelled, so that labels do not obscure the lines. */
const NAMES_MAX = 5;

export interface Events {
  readonly shades?: readonly Shade[];
  /** "", or a sentence that starts with a space. */
  readonly text: string;
}

export function faultsOf({ events = [] }: ScenarioRecord): Shade[] {
  return events.map(({ name, from, until }) => ({ from, to: until, name }));
}

/** The distinct faults across all runs. If a fault affects only some runs, its label says so. */
export function eventsIn(runs: readonly Measured[]): Events {
  const all = runs.flatMap((run) => faultsOf(run.record.scenario).map((fault) => ({ fault, run })));
  const alike = [...Map.groupBy(all, ({ fault }) => JSON.stringify(fault)).values()];
  if (alike.length === 0) return { text: "" };
  const faults = alike.map((group): Shade => {
    const { fault, run } = group[0]!;
    const affectedRuns = new Set(group.map((each) => each.run)).size;
    if (fault.name === "" || affectedRuns === runs.length) return fault;
    const where = affectedRuns === 1 ? quoted(run.label) : `${affectedRuns} of ${runs.length} runs`;
    return { ...fault, name: `${fault.name}, in ${where}` };
  });
  const named = faults.filter(({ name }) => name !== "");
  const shown = named.slice(0, NAMES_MAX);
  const more = named.length > shown.length ? `; and ${named.length - shown.length} more` : "";
  return {
    shades: faults.map((fault) => (shown.includes(fault) ? fault : { ...fault, name: "" })),
    text: ` Marked in red: ${shown.map(({ name }) => name).join("; ")}${more}.`,
  };
}
