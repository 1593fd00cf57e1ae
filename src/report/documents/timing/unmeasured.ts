/** The findings for a change that has not reached the benchmarks. */
import { unmeasuredLists } from "../../../records/timing/ending.js";
import { voidingFlaw } from "../../../records/timing/flaws.js";
import type { TimingRecord, TimingRow } from "../../../records/timing/record.js";
import { isRegressedOrImproved } from "../../../records/timing/states.js";
import { shellWord } from "../../../shared/shell.js";
import { firstInWords } from "../../../shared/words.js";

/** Null unless sources changed, and no benchmark of any kind loads one of them or runs their changed code. */
export function unmeasuredWords(records: readonly TimingRecord[]): string | null {
  const all = records.flatMap((record) => record.rows);
  const unrun = [...new Set(records.flatMap(({ header }) => header.unrun ?? []))];
  if (unrun.length > 0)
    return `not measured: no benchmark was seen to run changed code in ${firstInWords(unrun)}`;
  const lists = unmeasuredLists(all);
  if (lists.length === 0 || lists[0]!.isPartial) return null;
  const { files, count, mayBeLoaded } = lists.find((list) => list.mayBeLoaded) ?? lists[0]!;
  if (mayBeLoaded) {
    // Changed data has reached a benchmark whose speed has changed.
    if (all.some(({ verdict, unmeasured }) => unmeasured && isRegressedOrImproved(verdict.state)))
      return null;
    return `the change was not measured: no selected benchmark calls changed code in ${firstInWords(files, count)}`;
  }
  return `the change was not measured: ${unloadedText(lists[0]!)}`;
}

export function partlyUnmeasuredWords(rows: readonly TimingRow[]): string | null {
  const [list] = unmeasuredLists(rows);
  return list?.isPartial ? `a part of the change was not measured: ${unloadedText(list)}` : null;
}

function unloadedText({ files, count, build }: NonNullable<TimingRow["unmeasured"]>): string {
  const advice =
    build === null
      ? ""
      : `. If that needs a build, add --build ${shellWord(build)}, which runs once for each commit`;
  return `no benchmark loads ${firstInWords(files, count)}${advice}`;
}

/** For records of version 1. A cluster or a program has no timed row whose remarks would name its stale output. */
export function staleSimulationWords(rows: readonly TimingRow[]): string[] {
  return [...Map.groupBy(rows, ({ id }) => id)].flatMap(([id, own]) => {
    const isUntimed = own.every(({ kind }) => kind === "cluster" || kind === "exact");
    const flaw = isUntimed ? voidingFlaw(own[0]!) : undefined;
    return flaw === undefined ? [] : `the ${id.replace("/", " ")} was not compared: ${flaw.detail}`;
  });
}
