/** `hearsay bench FILE`: the tasks of a user's suite, each beside the first of its bench. No verdict hangs on them. */
import { join, relative, resolve } from "node:path";
import { InputError } from "../../shared/errors.js";
import {
  type MeasureRecord,
  type MeasureRow,
  renderMeasureRecord,
} from "../../records/timing/record.js";
import { ArmProcess } from "../../gate/arm-process.js";
import { pairEstimate } from "../../gate/suites/estimate.js";
import { declaredSuites, type DeclaredSuite } from "../../gate/suites/list.js";
import { PASSES_MS_MAX, pairId, pairsOfTasks, QUADS, ROUNDS } from "../../gate/suites/plan.js";
import { FIRST_TASK, recordOfRows } from "../../gate/suites/record.js";
import { failedRow } from "../../gate/suites/together.js";
import { armTime } from "../../gate/variance.js";
import { printable } from "../../report/escape.js";
import { formatValue } from "../../report/format.js";
import { commandText } from "../../report/command-text.js";
import { EXIT } from "../terminal/exit.js";
import { checkFolderWritable, writeWhole } from "../terminal/files.js";
import type { BenchFlags } from "./benches.js";
import { digestLines } from "../../report/documents/timing/remarks.js";
import { measureSides, type Kept, timingResult } from "../gate/measure.js";
import { renderTable } from "../terminal/table.js";
import type { Context } from "../frame/context.js";
import type { Result } from "../frame/result.js";

export async function runTasks(file: string, flags: BenchFlags, context: Context): Promise<Result> {
  if (flags.full === true)
    throw new InputError("--full can only be used for kernels, not for a suite");
  checkFolderWritable("--out", flags.out);
  // From here, wherever it was named from: rows are called by it.
  const suite = relative(process.cwd(), resolve(file));
  const kept = await (flags.quick === true ? timeInOneProcess : timeInRounds)(
    suite,
    flags,
    context,
  );
  const { record } = kept;
  const isSound = record.rows.every(({ status }) => status !== "failed" && status !== "incorrect");
  const exit =
    record.header.status === "partial" ? EXIT.interrupted : isSound ? EXIT.fine : EXIT.wrong;
  return { ...timingResult(kept), summary: () => tasksText(record), exit };
}

/** In rounds of fresh processes, as compare does. */
function timeInRounds(file: string, flags: BenchFlags, context: Context): Promise<Kept> {
  const head = { root: process.cwd(), arm: null, commit: file };
  const sides = { base: { ...head, commit: FIRST_TASK }, head };
  const { rounds = ROUNDS, seed, out, report } = flags;
  const plan = { only: "", quads: QUADS, floor: 2, suite: [file], beside: true } as const;
  const settings = { ...plan, rounds: Math.max(2, rounds), seed, out, report };
  return measureSides("compare", sides, settings, context);
}

/** All tasks of a bench in one process. */
async function timeInOneProcess(file: string, flags: BenchFlags, context: Context): Promise<Kept> {
  const root = process.cwd();
  const benches = await declaredSuites(root, root, [file], () => undefined);
  const { seed } = flags;
  const rows: MeasureRow[] = [];
  const status = await context.watch(async ({ progress, signal }) => {
    for (const [index, bench] of benches.entries()) {
      if (signal.aborted) break;
      progress.step(bench.id, index, benches.length);
      rows.push(...(await timeBench(bench, root, seed)));
    }
    return signal.aborted ? "partial" : "complete";
  }, "stopping after this bench");
  const command = commandText(context.args);
  const plan = { seed, quads: QUADS, look: ROUNDS };
  const record = recordOfRows(rows, { command, name: file, status, ...plan });
  const written = join(flags.out, `quick-${record.header.id}.jsonl`);
  writeWhole(written, renderMeasureRecord(record));
  return { record, file: written };
}

/** Tasks that throw, or end their process, have rows that say so, as they have in rounds. */
async function timeBench(
  { id, arms, suites }: DeclaredSuite,
  root: string,
  seed: number,
): Promise<readonly MeasureRow[]> {
  const process = new ArmProcess();
  try {
    const plan = { seed, quads: QUADS, msMax: PASSES_MS_MAX };
    const source = { root, suite: suites.head!, bench: id };
    return (await process.ask({ ask: "together", source, plan })).rows!;
  } catch (error) {
    const note = (error as Error).message.split("\n")[0]!;
    return pairsOfTasks(arms).map(([base, head]) => failedRow(pairId(id, base, head), note));
  } finally {
    process.stop();
  }
}

function tasksText({ header, rows }: MeasureRecord): string {
  const shown = rows.filter(({ scope }) => scope !== "canary");
  const isQuick = shown.every(({ rounds }) => rounds.length < 2);
  const table = renderTable(
    [
      { title: "task, or B-over-A", align: "left" },
      ...["A", "B", "B / A", "95 % interval"].map((title) => ({ title, align: "right" as const })),
    ],
    shown.map((row) => cellsOf(row, header.seed)),
  );
  const notes = shown.flatMap(({ id, note }) => (note === null ? [] : [`${id}: ${note}`]));
  return [
    table,
    ...notes.map(printable),
    isQuick
      ? "quick: one process, no basis for a verdict; the interval is over its quads alone"
      : "medians over rounds of fresh processes, ratios paired",
    ...digestLines(shown),
  ].join("\n");
}

function cellsOf(row: MeasureRow, seed: number): string[] {
  const estimate = pairEstimate(row);
  const name = printable(row.id);
  if (estimate === null) return [name, "", "", "", row.status];
  const { ratio, ci95 } = estimate;
  const times = (["A", "B"] as const).map((side) =>
    formatValue(armTime(row, side, seed).ns, "nanoseconds"),
  );
  const interval = ci95 === null ? "" : ci95.map((end) => end.toFixed(3)).join(" to ");
  return [name, ...times, ratio.toFixed(3), interval];
}
