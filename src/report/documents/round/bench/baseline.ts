/** The change of each time since a baseline, and the command of the gate that would confirm it. */
import type { Baseline, RoundRecord } from "../../../../records/round/record.js";
import type { RunRecord } from "../../../../records/run/record.js";
import { capitalised } from "../../../../shared/capital.js";
import { timeRatio, type TimeRatio } from "../../../../shared/statistics/times.js";
import { NS_PER_MS } from "../../../../shared/units.js";
import { listInWords } from "../../../../shared/words.js";
import { commandText } from "../../../command-text.js";
import { table, text, type Block } from "../../../content.js";
import { formatValue, minuteText, shortCommit } from "../../../format.js";
import { BACKEND_LOOKS } from "../../../speedups.js";
import { NO_VALUE, tableOf, type ColumnDefinition } from "../../../table.js";
import { meanTime } from "../account.js";
import { nounOf, spanOf, timesOf, type Piece } from "../parts.js";
import { changeCell, pieceName, trialTimes, type Timed } from "./timed.js";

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
  // A baseline from before 4.0 has no loaded rounds, so whole trials are then compared.
  const span = spanOf(all.flatMap((timed) => [timed.record, earlier(timed)]));
  const changeOf = ({ timed, piece }: Row, backend = 0): TimeRatio | undefined =>
    timeRatio(
      timesOf(timed.record, piece, span, backend),
      timesOf(earlier(timed), piece, span, backend),
      "unpaired",
    );
  const first = all[0]!;
  const rows: Row[] =
    all.length === 1
      ? first.pieces.map((piece) => ({
          name: capitalised(pieceName(piece, { span })),
          timed: first,
          piece,
        }))
      : all.map((timed) => ({ name: timed.label, timed, piece: "whole" }));
  const earlierText = ({ timed, piece }: Row, backend: number): string => {
    const ms = trialTimes({ record: earlier(timed), span }, piece, backend);
    return ms.length === 0 ? NO_VALUE : formatValue(NS_PER_MS * meanTime(ms), "nanoseconds");
  };
  const since = baseline.name === null ? "the last run" : `baseline ${baseline.name}`;
  const changes = tableOf(
    `Change in the time of a ${nounOf({ span })}, with 95 % intervals`,
    rows,
    [
      [`Since ${since}`, ({ name }) => name, "text", `Since ${since}`],
      ...first.record.arms.flatMap(({ backend }, at): ColumnDefinition<Row>[] => [
        [
          `${BACKEND_LOOKS[backend].label} then`,
          (row) => earlierText(row, at),
          "figure",
          at === 0 ? "then" : undefined,
        ],
        [
          BACKEND_LOOKS[backend].label,
          (row) => changeCell(changeOf(row, at)),
          at === 0 ? "deciding" : "figure",
          BACKEND_LOOKS[backend].label,
        ],
      ]),
    ],
  );

  // The sentence and the command are about the whole round that changed most clearly.
  const wholes = rows.filter(({ piece }) => piece === "whole");
  const most = wholes.toSorted((a, b) => clearness(changeOf(a)) - clearness(changeOf(b))).at(-1)!;
  const change = changeOf(most);
  const which = all.length === 1 ? "" : ` with ${most.timed.label}`;
  const { label } = BACKEND_LOOKS[first.variant!.backend];
  const sentence =
    change?.verdict !== undefined
      ? `Since ${since}, the time on ${label}${which} has changed by ${changeCell(change)}.`
      : `Since ${since}, the time on ${label} has not clearly changed.`;

  const origin = `${capitalised(since)} is from ${originText(baseline, all, earlier)}.`;
  const load = record.combinations[most.timed.index]!.text;
  const blocks = [...table(changes), ...confirmation(origin, load, baseline)];
  return { sentence, blocks, since };
}

/** The command of the gate that repeats the comparison with paired trials. */
function confirmation(origin: string, load: string | null, { environment }: Baseline): Block[] {
  const lead = `${origin} The change is unpaired, so it includes any drift of the machine. To confirm it`;
  if (load === null)
    return [
      text(`${lead}, give each setting of the file one value, and pass it to hearsay gate --run.`),
    ];
  const base = environment.commit === null ? "COMMIT" : shortCommit(environment.commit);
  return [text(`${lead}:`), text(commandText(["gate", "--base", base, "--run", load]), "command")];
}

/** "2027-01-09 12:00 UTC, with a busy machine" */
function originText(
  baseline: Baseline,
  all: readonly Timed[],
  earlier: (timed: Timed) => RunRecord,
): string {
  const hasOtherResults = all.some(
    (timed) => timed.trials[0]!.digest !== earlier(timed).arms[0]!.trials[0]!.digest,
  );
  const wasBusy = all.some((timed) => earlier(timed).comparison.waitedShare !== undefined);
  const { dirty } = baseline.environment;
  const flaws = [
    hasOtherResults && "other results",
    wasBusy && "a busy machine",
    dirty === true && "uncommitted edits",
  ].filter((flaw) => flaw !== false);
  return `${minuteText(baseline.createdAt)} UTC${flaws.length === 0 ? "" : `, with ${listInWords(flaws)}`}`;
}

/** How far the interval of a ratio lies from 1, on a log scale. 0 if the change is not clear. */
function clearness(change: TimeRatio | undefined): number {
  if (change?.verdict === undefined) return 0;
  return Math.min(...change.ci95.map((end) => Math.abs(Math.log(end!))));
}
