/** The first table: what the question asks for in the first columns, the best run first. */
import { goalsOf } from "../../goals.js";
import type { Run } from "./runs.js";
import { detectionOf, detectionTime } from "./detections.js";
import type { Table } from "../../table.js";
import { committeeCells, committeeColumns } from "./committee.js";
import { alternativesOf } from "./conditions.js";
import { pairsOf } from "./pairs.js";
import { answerNames, cellText, headOf, textOf, valueOf } from "./values.js";

export function rankingTable(all: readonly Run[]): Table | undefined {
  const runs = all.filter(({ trials }) => trials.length > 0);
  const names = [...new Set(runs.flatMap(answerNames))];
  const main = names[0];
  if (main === undefined) return undefined;
  const isSized = new Set(runs.map(({ record }) => record.scenario.nodes)).size > 1;
  const committee = committeeColumns(runs);
  const isNamed = runs.some(({ record }) => goalsOf(record).length > 0);
  return {
    caption: "Means over the trials, ± half of the 95 % interval",
    columns: [
      { title: "Run", align: "left" },
      ...names.map((name) => ({
        // A model's own measure has its words only in records of that model.
        title: headOf(textOf(runs.find((run) => valueOf(run, name) !== undefined)!.record, name)),
        align: "right" as const,
      })),
      ...(isNamed ? [{ title: "Goals", align: "left" as const }] : []),
      ...committee.map((title) => ({ title, align: "right" as const })),
      ...(isSized ? [{ title: "Nodes", align: "right" as const }] : []),
      { title: "Trials", align: "right" },
    ],
    rows: ordered(runs, main).map((run) => [
      run.label,
      ...names.map((name) => valueCell(run, name)),
      ...(isNamed ? [goalsText(run)] : []),
      ...(committee.length > 0 ? committeeCells(run) : []),
      ...(isSized ? [run.record.scenario.nodes.toLocaleString("en")] : []),
      String(run.trials.length),
    ]),
  };
}

/** Without a crash that lasts nobody can know of one: "no crash" or "returned", not "never". */
function valueCell(run: Run, name: string): string {
  const isCrash = name === "allKnow" || name === "firstKnows";
  const detection = isCrash && valueOf(run, name)?.mean === null ? detectionOf(run) : undefined;
  return detection === undefined || detection.outage === "lasting"
    ? cellText(run, name)
    : detectionTime(detection, "allMs");
}

function goalsText({ record }: Run): string {
  const missed = goalsOf(record).filter(({ state }) => state !== "met");
  return missed.length === 0
    ? "met"
    : missed.map(({ text, state }) => `${text}: ${state}`).join("; ");
}

/** Whether the table begins with the best run: only runs that the same befalls have one. */
export function isOrdered(runs: readonly Run[]): boolean {
  return runs.length > 1 && pairsOf(runs).length === 0 && alternativesOf(runs).length === 1;
}

/** Runs without a fault first, each group by the first measure. Runs that are compared two by two stay neighbours. */
function ordered(runs: readonly Run[], main: string): readonly Run[] {
  if (pairsOf(runs).length > 0) return runs;
  const sign = textOf(runs[0]!.record, main).better === "higher" ? -1 : 1;
  const place = (run: Run): number => {
    const mean = valueOf(run, main)?.mean ?? null;
    return mean === null ? Infinity : sign * mean;
  };
  return runs.toSorted((a, b) => {
    const order = Number(hasFault(a)) - Number(hasFault(b));
    return order !== 0 || place(a) === place(b) ? order : place(a) - place(b);
  });
}

/** A false alarm, a missed node: the answer names a run with one only when all have some. */
function hasFault(run: Run): boolean {
  return answerNames(run).some(
    (name) => textOf(run.record, name).none !== undefined && valueOf(run, name)?.mean !== 0,
  );
}
