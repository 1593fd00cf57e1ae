/** The parts of `hearsay bench overview` that set the kernels alone beside the kernels in a whole gossip round. */
import type { BenchRow } from "../../../records/bench/record.js";
import { capitalised } from "../../../shared/capital.js";
import { formatBytes, formatCount } from "../../../shared/units.js";
import { table, text, type Block } from "../../content.js";
import { plural } from "../../format.js";
import { speedupCell, speedupText } from "../../speedups.js";
import { tableOf, type Table } from "../../table.js";
import { accountOf, accountTable, sizeText, type TimedRound } from "../round/account.js";
import { kernelName, PART_OF_BENCH } from "./kernels-chart.js";
import { markedRatio, type Ratio } from "../../ratio-words.js";
import { findVariant } from "./tables.js";
import { TIME_COLUMNS } from "./throughput.js";

/** Undefined if the backends' results differ, and for an old record, which lacks the parts. */
export function timedRoundOf(row: BenchRow | undefined): TimedRound | undefined {
  const speedup = row && findVariant(row, "ts")?.overWasm;
  if (row?.parts === undefined || !speedup) return undefined;
  return { parts: row.parts, nodes: row.size, workers: row.workers!, speedup };
}

/** The speed-ups of the kernels in their own benchmarks, by their part of the round. */
function speedupsAlone(kernels: readonly BenchRow[]): Map<string, Ratio> {
  return new Map(
    kernels.flatMap((kernel) => {
      const speedup = findVariant(kernel, "ts")?.overWasm;
      return speedup ? [[PART_OF_BENCH.get(kernel.id)!, speedup] as const] : [];
    }),
  );
}

/** For the terminal: the times of all parts of the round, beside each kernel's speed-up alone. */
export function accountBlocks(row: BenchRow | undefined, kernels: readonly BenchRow[]): Block[] {
  const round = timedRoundOf(row);
  const alone = speedupsAlone(kernels);
  return table(round && accountTable(round, alone.size === 0 ? undefined : alone));
}

/** For the page: each kernel's speed-up in the round and alone, and why the two differ. */
export function speedupBlocks(row: BenchRow | undefined, kernels: readonly BenchRow[]): Block[] {
  const round = timedRoundOf(row);
  const alone = speedupsAlone(kernels);
  if (round === undefined || alone.size === 0) return table(round && accountTable(round));
  const largest = formatBytes(Math.max(...kernels.map(({ workingSetBytes }) => workingSetBytes)));
  const why =
    `Alone, each kernel repeats one cached batch of up to ${largest}. In the round, data is ` +
    `spread over ${formatBytes(row!.workingSetBytes)}.`;
  return [...table(speedupsTable(round, alone)), text(why)];
}

function speedupsTable(round: TimedRound, alone: ReadonlyMap<string, Ratio>): Table {
  const caption = `WASM's speed-up in each kernel, alone and in a round of ${sizeText(round)}, with 95 % intervals in brackets`;
  const kernels = accountOf(round).filter(({ part }) => alone.has(part));
  return tableOf(caption, kernels, [
    ["Kernel", ({ name }) => capitalised(name), "text"],
    ["Alone", ({ part }) => speedupCell(alone.get(part)), "deciding"],
    ["In the round", ({ speedup }) => speedupCell(speedup), "figure"],
  ]);
}

/** For the terminal. The kernels' speed-ups stand in the account of the round. */
export function kernelTimesTable(kernels: readonly BenchRow[]): Table {
  const name = ({ id, operation }: BenchRow): string =>
    `${capitalised(kernelName(id)!)}, per ${operation}`;
  return tableOf("Times of the kernels alone", kernels, [
    ["Kernel", name, "text", "Kernels alone"],
    ...TIME_COLUMNS,
  ]);
}

/**
 * For the terminal. Of several worker counts it has the fewest and the most, so that its length does not depend on the
 * machine.
 * @param inAccount the row that the account of the round has shown
 */
export function roundTimesTable(rounds: readonly BenchRow[], inAccount?: BenchRow): Table {
  const ends = rounds.filter(
    ({ size }, at) => rounds[at - 1]?.size !== size || rounds[at + 1]?.size !== size,
  );
  const name = ({ size, workers }: BenchRow): string =>
    `${formatCount(size)} nodes, ${plural(workers!, "worker")}`;
  const speedup = (row: BenchRow): string => {
    const found = findVariant(row, "ts")?.overWasm;
    return found ? markedRatio(speedupText(found), found) : "";
  };
  return tableOf(
    "Times of other rounds",
    ends.filter((row) => row !== inAccount),
    [
      ["Round", name, "text", "Other rounds"],
      ...TIME_COLUMNS,
      ["Speed-up", speedup, "figure", "Speed-up"],
    ],
  );
}
