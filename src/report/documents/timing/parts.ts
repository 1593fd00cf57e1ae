/** Shows where in a scenario's round the time has changed. Each kernel has its own verdict, beside that of the round. */
import type { Part } from "../../../records/round-parts.js";
import { estimateOf } from "../../../records/timing/estimate.js";
import { isOfScenario, type TimingRow } from "../../../records/timing/record.js";
import { ROUND_METRIC, TRIAL_METRIC } from "../../../records/timing/scenario-times.js";
import { formatValue } from "../../format.js";
import { tableOf, withShort, type Table } from "../../table.js";
import { PART_NAMES, PARTS } from "../round/parts.js";
import { pairedTime, type Measured } from "./rows.js";
import { cellsOf } from "./tables.js";

interface Split {
  readonly round: Measured;
  readonly parts: readonly Measured[];
  /** The whole trial, if only its loaded rounds make up `round`. */
  readonly trial: readonly Measured[];
}

function splitsOf(all: readonly Measured[]): Split[] {
  return all.flatMap((round) => {
    if (!isOfScenario(round.row) || round.row.metric !== ROUND_METRIC) return [];
    const own = all.filter(({ row, record }) => row.id === round.row.id && record === round.record);
    const parts = PARTS.flatMap((part) => own.filter(({ row }) => row.metric === part));
    const trial = own.filter(({ row }) => row.metric === TRIAL_METRIC);
    return parts.some(({ row }) => row.isPart) ? [{ round, parts, trial }] : [];
  });
}

/** "round" or "trial". */
export const spanOf = ({ unit }: TimingRow): string => unit.replace("ns/", "");

export const partNameOf = ({ row }: Measured): string =>
  PART_NAMES[row.metric as Part] ?? `whole ${spanOf(row)}`;

export function isInPartTable({ row }: Measured, all: readonly Measured[]): boolean {
  return row.kind === "wall" && splitsOf(all).some(({ round }) => round.row.id === row.id);
}

export function partTables(all: readonly Measured[]): Table[] {
  return splitsOf(all).map(({ round, parts, trial }, _, { length }) => {
    const title = length === 1 ? `Time per ${spanOf(round.row)}` : round.row.id;
    const table = tableOf(
      `The parts of a ${spanOf(round.row)} in ${round.row.id}`,
      [...parts, round, ...trial],
      [[title, partNameOf], ...cellsOf("Base", "Head", "Change", "95 % interval", "Verdict")],
    );
    // With the head's time, a line would not fit into 80 columns.
    const shown = table.columns.filter((one) => one.title !== "Head");
    return withShort(table, Object.fromEntries(shown.map((one) => [one.title, one.title])));
  });
}

export function partWords(all: readonly Measured[]): string[] {
  const splits = splitsOf(all);
  return [...largestChangeWords(splits), ...otherStateWords(splits)];
}

/** Of the parts that have surely changed by more than their floor, names the one that moves its round most. */
function largestChangeWords(splits: readonly Split[]): string[] {
  const changed = splits.flatMap(({ round, parts }) =>
    parts.flatMap((part) => {
      const { delta, ci95 } = estimateOf(part.row);
      if (ci95 === null) return [];
      const floor = Math.log1p(part.row.verdict.floor);
      if (ci95[0] <= floor && ci95[1] >= -floor) return [];
      const ns = pairedTime(part.row, "head")! - pairedTime(part.row, "base")!;
      return { part, delta, ns, effect: ns / pairedTime(round.row, "base")! };
    }),
  );
  const [largest] = changed.sort((a, b) => Math.abs(b.effect) - Math.abs(a.effect));
  if (largest === undefined) return [];
  const { part, delta, ns } = largest;
  const factor = Number(Math.exp(delta!).toPrecision(3));
  const time = formatValue(Math.abs(ns), "nanoseconds");
  const effect = ns > 0 ? `adds ${time} to` : `saves ${time} of`;
  return [
    `${partNameOf(part)} takes ${factor} times as long, which ${effect} a ${spanOf(part.row)}`,
  ];
}

/** An optimisation should leave every byte as it was, and the outcomes may not show that it does not. */
function otherStateWords(splits: readonly Split[]): string[] {
  return splits
    .filter(({ round: { row } }) => row.digests.base !== row.digests.head)
    .map(({ round }) => `the same seed ends in different states in ${round.row.id}`);
}
