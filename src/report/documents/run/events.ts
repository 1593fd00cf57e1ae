/** Outages and partitions behind the curves of a chart, and in words for readers who do not see it. */
import type { Shade } from "../../chart.js";
import { quoted, type Run } from "./runs.js";

/** Runs with other events would cover each other's shades. */
const KINDS_MAX = 1;

export interface Events {
  readonly shades?: readonly Shade[];
  /** "", or a sentence with a blank before it. */
  readonly text: string;
}

/** The events that the runs have. None where two runs have different ones. */
export function eventsIn(runs: readonly Run[]): Events {
  const having = runs.filter(({ record }) => (record.scenario.events ?? []).length > 0);
  const kinds = new Set(having.map(({ record }) => JSON.stringify(record.scenario.events)));
  const events = having[0]?.record.scenario.events;
  if (events === undefined || kinds.size > KINDS_MAX) return { text: "" };
  const names = events.flatMap(({ name }) => (name === "" ? [] : [name]));
  const where =
    having.length === runs.length
      ? ""
      : ` in ${having.map(({ label }) => quoted(label)).join(", ")}`;
  return {
    shades: events.map(({ name, from, until }) => ({ from, to: until, name })),
    text: ` Shaded${where}: ${names.join("; ")}.`,
  };
}
