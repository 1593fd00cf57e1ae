/** The change of each time since a baseline, and the command of the gate that would confirm it. */
import type { Baseline, RoundRecord } from "../../../../records/round/record.js";
import { capitalised } from "../../../../shared/capital.js";
import { isBeyondFloor, isSure, unpairedRatio } from "../../../../shared/statistics/interval.js";
import { listInWords } from "../../../../shared/words.js";
import { commandText } from "../../../command-text.js";
import { table, text, type Block } from "../../../content.js";
import { minuteText, shortCommit } from "../../../format.js";
import type { Ratio } from "../../../ratio-words.js";
import { BACKEND_LOOKS } from "../../../speedups.js";
import { tableOf, type ColumnDefinition } from "../../../table.js";
import { changeCell, PIECE_NAMES, trialTimes } from "./timed.js";
import type { Piece, Timed } from "./timed.js";

/** The gate's default floor. A change is not called clear unless its interval lies beyond it. */
const FLOOR = 0.02;

/** One combination has a row for each part. Several have a row each, for the whole round. */
interface Row {
  readonly name: string;
  readonly timed: Timed;
  readonly piece: Piece;
}

/** @returns a sentence for the top of the report, and the blocks with the details */
export function baselineReport(record: RoundRecord, baseline: Baseline, all: readonly Timed[]) {
  const earlier = ({ index }: Timed) =>
    baseline.combinations.find(({ key }) => key === record.combinations[index]!.key)!.run;
  const changeOf = ({ timed, piece }: Row, backend = 0): Ratio | undefined => {
    const now = trialTimes(timed.record, piece, backend);
    const before = trialTimes(earlier(timed), piece, backend);
    // Seeds differ in their work, so only those of both runs count.
    return unpairedRatio(now.slice(0, before.length), before.slice(0, now.length));
  };
  const first = all[0]!;
  const rows: Row[] =
    all.length === 1
      ? first.pieces.map((piece) => ({
          name: capitalised(PIECE_NAMES[piece]),
          timed: first,
          piece,
        }))
      : all.map((timed) => ({ name: timed.label, timed, piece: "whole" }));
  const since = baseline.name === null ? "the last run" : `baseline ${baseline.name}`;
  const changes = tableOf("Change in the time of a round, with 95 % intervals", rows, [
    [`Since ${since}`, ({ name }) => name],
    ...first.record.arms.map(({ backend }, at): ColumnDefinition<Row> => [
      BACKEND_LOOKS[backend].label,
      (row) => changeCell(changeOf(row, at)),
      at === 0 ? "deciding" : "figure",
    ]),
  ]);

  // The sentence and the command are about the whole round that changed most clearly.
  const wholes = rows.filter(({ piece }) => piece === "whole");
  const most = wholes.toSorted((a, b) => clearness(changeOf(a)) - clearness(changeOf(b))).at(-1)!;
  const change = changeOf(most);
  const which = all.length === 1 ? "" : ` with ${most.timed.label}`;
  const { label } = BACKEND_LOOKS[first.variant!.backend];
  const sentence =
    change !== undefined && isBeyondFloor(change, FLOOR)
      ? `Since ${since}, the time on ${label}${which} has changed by ${changeCell(change)}.`
      : `Since ${since}, the time on ${label} has not clearly changed.`;

  const hasOtherResults = all.some(
    (timed) => timed.trials[0]!.digest !== earlier(timed).arms[0]!.trials[0]!.digest,
  );
  const wasBusy = all.some((timed) => earlier(timed).comparison.waitedShare !== undefined);
  const { commit, dirty } = baseline.environment;
  const flaws = [
    hasOtherResults && "other results",
    wasBusy && "a busy machine",
    dirty === true && "uncommitted edits",
  ].filter((flaw) => flaw !== false);
  const origin = `${capitalised(since)} is from ${minuteText(baseline.createdAt)} UTC${flaws.length === 0 ? "" : `, with ${listInWords(flaws)}`}.`;
  const load = record.combinations[most.timed.index]!.text;
  const base = commit === null ? "COMMIT" : shortCommit(commit);
  const advice =
    load === null
      ? "To confirm it, give each setting of the file one value, and pass it to hearsay gate --run."
      : "To confirm it:";
  const blocks: Block[] = [
    ...table(changes),
    text(`${origin} The change is unpaired, so it includes any drift of the machine. ${advice}`),
  ];
  if (load !== null)
    blocks.push(text(commandText(["gate", "--base", base, "--run", load]), "command"));
  return { sentence, blocks, since };
}

/** How far the interval of a ratio lies from 1, on a log scale. 0 if it includes 1. */
function clearness(change: Ratio | undefined): number {
  if (change === undefined || !isSure(change)) return 0;
  return Math.min(...change.ci95.map((end) => Math.abs(Math.log(end!))));
}
