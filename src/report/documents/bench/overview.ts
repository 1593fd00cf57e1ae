/** The parts of `hearsay bench overview` that set the kernels alone beside the kernels in a whole gossip round. */
import type { BenchRow } from "../../../records/bench/record.js";
import { capitalised } from "../../../shared/capital.js";
import { formatBytes, formatCount } from "../../../shared/units.js";
import { table, text, type Block } from "../../content.js";
import { plural } from "../../format.js";
import { speedupText } from "../../speedups.js";
import { tableOf, type Table } from "../../table.js";
import { accountTable, type TimedRound } from "../round/account.js";
import { kernelName, PART_OF_BENCH } from "./kernels-chart.js";
import { CHANCE_MARK } from "../../ratio-words.js";
import { findVariant, isChance } from "./tables.js";
import { TIME_COLUMNS } from "./throughput.js";

/** Undefined if the backends' results differ, and for an old record, which lacks the parts. */
export function timedRoundOf(row: BenchRow | undefined): TimedRound | undefined {
  const speedup = row && findVariant(row, "ts")?.overWasm;
  if (row?.parts === undefined || !speedup) return undefined;
  return { parts: row.parts, nodes: row.size, workers: row.workers!, speedup };
}

/** The account of the round, with each kernel's speed-up alone, and why the two differ. */
export function accountBlocks(row: BenchRow | undefined, kernels: readonly BenchRow[]): Block[] {
  const round = timedRoundOf(row);
  if (round === undefined) return [];
  const alone = kernels.flatMap((kernel) => {
    const speedup = findVariant(kernel, "ts")?.overWasm;
    return speedup ? [[PART_OF_BENCH.get(kernel.id)!, speedup] as const] : [];
  });
  if (alone.length === 0) return table(accountTable(round));
  const largest = formatBytes(Math.max(...kernels.map(({ workingSetBytes }) => workingSetBytes)));
  const why =
    `Alone, each kernel repeats one cached batch of up to ${largest}. In the round, data is ` +
    `spread over ${formatBytes(row!.workingSetBytes)}, and a push samples 3 distinct peers, not 1.`;
  return [...table(accountTable(round, new Map(alone))), text(why)];
}

/**
 * For the terminal: the times of the kernels alone, and of rounds. Of several worker counts it has the fewest and the
 * most, so that its length does not depend on the machine.
 */
export function timesTable(kernels: readonly BenchRow[], rounds: readonly BenchRow[]): Table {
  const ends = rounds.filter(
    ({ size }, at) => rounds[at - 1]?.size !== size || rounds[at + 1]?.size !== size,
  );
  const name = ({ id, size, workers, operation }: BenchRow): string =>
    workers === undefined
      ? `${capitalised(kernelName(id)!)}, per ${operation}`
      : `${formatCount(size)} nodes, ${plural(workers, "worker")}`;
  // The speed-ups of the kernels stand beside those in the round.
  const speedup = (row: BenchRow): string => {
    const ts = findVariant(row, "ts");
    if (row.workers === undefined || !ts?.overWasm) return "";
    return speedupText(ts.overWasm) + (isChance(ts) ? CHANCE_MARK : "");
  };
  return tableOf(
    "Times of kernels and rounds",
    [...kernels, ...ends],
    [
      ["Work", name, "text", "Kernels alone; other rounds"],
      ...TIME_COLUMNS,
      ["Speed-up", speedup, "figure", "Speed-up"],
    ],
  );
}
