/** The whole gossip round in the report of `hearsay wasm --engine`: its headline, table, chart and notes. */
import type { RoundInEngines } from "../../../records/wasm/record.js";
import { formatCount } from "../../../shared/units.js";
import { listInWords } from "../../../shared/words.js";
import { withTable } from "../../chart-table.js";
import type { ChartWithTable } from "../../chart.js";
import { folded, section, table, text, type Block, type Section } from "../../content.js";
import { plural, pluralRange } from "../../format.js";
import { DECIDED_BY, dotOf, gainText, ratioCells, ratioDots } from "../../ratio-words.js";
import { SPEEDUP_AXIS } from "../../speedups.js";
import { NO_VALUE, tableOf, type Table } from "../../table.js";
import { nounOf } from "../round/parts.js";
import { timeText } from "../tasks/times.js";
import { fasterSide } from "./function-answer.js";

type Row = RoundInEngines["rows"][number];
/** A timed engine. `size` is the number of nodes that it ran. */
type Timed = Row & Row["points"][number];

const MAIN_TRIAL =
  "This is the trial of npm start, with peer sampling, Bloom dedup and Merkle diffing.";
const METHOD =
  "In a process of the engine, each backend has its own worker threads and shared memory. After a warm-up the two backends take turns, a round or a few at a time; a trial under 250 ms is one turn, and one under 100 ms is repeated. A time is the median over the trials, without set-up. Of a stream it covers the loaded rounds, and of a burst the whole trial. A speed-up is the geometric mean over the pairs of trials, with a Student's t confidence interval. Every trial must give the digest that hearsay run gives.";

function timedRows(round: RoundInEngines | undefined): Timed[] {
  return (round?.rows ?? []).flatMap((row) => row.points.map((point) => ({ ...row, ...point })));
}

/** The most nodes that an engine ran, and each engine's name, with its own count if that is lower. */
function sizesOf(timed: readonly Timed[]) {
  const nodes = Math.max(...timed.map(({ size }) => size));
  const nameOf = ({ label, size }: Timed): string =>
    size === nodes ? label : `${label} (${formatCount(size)} nodes)`;
  return { nodesText: `${formatCount(nodes)} nodes`, nameOf };
}

/** @returns undefined if no engine was timed, and none gave a wrong digest */
export function roundAnswer(round: RoundInEngines): string | undefined {
  const wrong = round.rows.filter(({ status }) => status === "differs").map(({ label }) => label);
  if (wrong.length > 0) return `A gossip round gives a different result in ${listInWords(wrong)}.`;
  const timed = timedRows(round);
  if (timed.length === 0) return undefined;
  const { nodesText, nameOf } = sizesOf(timed);
  const clauses = (["WASM", "TypeScript", null] as const).flatMap((side) => {
    const rows = timed.filter((row) => fasterSide(row) === side);
    if (rows.length === 0) return [];
    if (side === null) {
      const hasIntervals = rows.some(({ tsOverWasm }) => !tsOverWasm.ci95.includes(null));
      const finding = hasIntervals ? "neither side is clearly faster" : "one sample cannot decide";
      return `${finding} in ${listInWords(rows.map(nameOf))}`;
    }
    const gains = rows.map((row, index) => {
      const factor = gainText([row.tsOverWasm]);
      return `${factor}${index === 0 ? " times as fast" : ""} in ${nameOf(row)}`;
    });
    return `${side} is ${listInWords(gains)}`;
  });
  return `In a ${timed[0]!.span === "trial" ? "trial" : "gossip round"} of ${nodesText}, ${clauses.join("; ")}.`;
}

export function shrunkNotes(round: RoundInEngines | undefined): string[] {
  return timedRows(round).flatMap(({ label, size, shrunkBecause }) => {
    if (shrunkBecause === undefined) return [];
    const wanted = formatCount(round!.sizes[0]!);
    return `${label} ran ${formatCount(size)} nodes, because it failed with ${wanted}: ${shrunkBecause}.`;
  });
}

function roundTable({ name, run, rows }: RoundInEngines): Table {
  const cell = (textOf: (point: Row["points"][number]) => string) => (row: Row) =>
    row.points.map(textOf)[0] ?? NO_VALUE;
  return tableOf<Row>(
    `Time of a whole ${nounOf(rows.find(({ span }) => span) ?? {})} of ${run ?? name}`,
    rows,
    [
      ["Engine", ({ label }) => label, "text", "engine"],
      ["Nodes", cell(({ size }) => formatCount(size)), "figure", "nodes"],
      ["Workers", ({ workers }) => String(workers ?? NO_VALUE)],
      ["TypeScript", cell(({ ts }) => timeText(ts.median)), "figure", "TypeScript"],
      ["WASM", cell(({ wasm }) => timeText(wasm.median)), "figure", "WASM"],
      ...ratioCells<Row>(
        "Speed-up",
        ({ points }) => points[0]?.tsOverWasm,
        "speed-up",
        "95 % interval",
      ),
      ["Digest", ({ digest }) => digest ?? NO_VALUE, "text"],
    ],
  );
}

/** One sentence for each size that ran: its digest, and what was timed. */
function digestLines(round: RoundInEngines): Block[] {
  const bySize = Map.groupBy(timedRows(round), ({ size }) => size);
  return [...bySize].map(([size, rows]) => {
    const { digest, workers } = rows[0]!;
    const pairs = pluralRange(
      rows.map(({ ts }) => ts.ns.length),
      "pair",
    );
    const isFresh = rows.some(({ processes = 1 }) => processes > 1);
    const trials = `${pairs} of trials on ${plural(workers!, "worker")}, ${isFresh ? "each in a fresh process" : "all in one process"}`;
    const engines = listInWords(rows.map(({ label }) => label));
    return text(
      `With ${formatCount(size)} nodes, both backends gave the digest ${digest} in ${engines} (${trials}).`,
    );
  });
}

/** For the terminal. */
export function roundBlocks(round: RoundInEngines | undefined): Block[] {
  if (round === undefined || timedRows(round).length === 0) return [];
  const times = roundTable(round);
  return [text(`${times.caption}:`, "lead"), ...table(times), ...digestLines(round)];
}

/** @param number tells the sections of several records apart, and is empty for a single record */
export function roundSection(round: RoundInEngines | undefined, number: string): Section[] {
  if (round === undefined || timedRows(round).length === 0) return [];
  return section(`whole-round${number}`, `The whole round ${number}`.trim(), [
    ...table(roundTable(round)),
    ...digestLines(round),
    folded("Method", [text(round.run === undefined ? `${MAIN_TRIAL} ${METHOD}` : METHOD)]),
  ]);
}

export function roundChart(round: RoundInEngines | undefined): ChartWithTable | undefined {
  const timed = timedRows(round);
  if (timed.length === 0) return undefined;
  const { nodesText, nameOf } = sizesOf(timed);
  const values = timed.map(({ tsOverWasm }) => dotOf(tsOverWasm));
  const dots = {
    id: "engines-round",
    title: `WASM speed-up in a whole ${nounOf(timed[0]!)} of ${nodesText}`,
    summary: `Above 1, WASM is faster. ${DECIDED_BY}`,
    rows: timed.map(nameOf),
    series: [{ label: "whole round", style: 0, values }],
  };
  return withTable(ratioDots(dots, SPEEDUP_AXIS), "Engine");
}
