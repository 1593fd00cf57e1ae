/** The work of compare, gate, calibrate and explain: sides, targets, the run, its record and exit code. */
import { createHash, randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { shown } from "../../shared/check.js";
import { InputError, Interrupted } from "../../shared/errors.js";
import type { AcceptEntry } from "../../records/timing/accept.js";
import { readEnvironment } from "../../records/environment.js";
import { floorOf, withRun } from "../../records/timing/floors.js";
import { openJournal } from "../../records/timing/journal.js";
import {
  MEASURE_SCHEMA,
  renderMeasureRecord,
  rowName,
  type MeasureHeader,
  type MeasureRecord,
  type MeasureRow,
} from "../../records/timing/record.js";
import { replaceWhole } from "../../records/whole-file.js";
import { BEHAVIOUR_PREFIX, ownProtocols } from "../../gate/behaviour.js";
import { benchFiles, buildCommit, commitOf, type Checkout } from "../../gate/checkout.js";
import { explainLines } from "../../gate/explain.js";
import { figureCount, type FigureName } from "../../gate/figures.js";
import { canaryTargets, measureSession } from "../../gate/session.js";
import type { ShardChoice } from "../../gate/shards.js";
import { canariesOf, isJudged } from "../../gate/verdicts.js";
import { LoadFailure } from "../../gate/suites/list.js";
import { commandText } from "../../report/command-text.js";
import { printable } from "../../report/escape.js";
import { EXIT } from "../terminal/exit.js";
import { checkFolderWritable, writeWhole } from "../terminal/files.js";
import { catchInterrupt, noteInterrupt } from "../terminal/interrupt.js";
import { measureContent } from "../../report/documents/timing/document.js";
import type { MeasureOptions } from "../../records/timing/ending.js";
import { exactRows, type ExactFlags } from "./exact.js";
import { checkExports, withoutExports, writeExports, type ExportFlags } from "./exports.js";
import { loadMeasure } from "./files.js";
import { acceptedOf, acceptLines, loadAccept, outcomeOf } from "./outcome.js";
import {
  floorsFile,
  readFloors,
  sideOf,
  suiteSides,
  targetsOf,
  targetsOfShard,
  type Sides,
  type TargetFlags,
} from "./sides.js";
import { renderMeasureSummary } from "./summary.js";
import { writeIndex } from "../terminal/report-index.js";
import type { RecordFlags } from "../terminal/record-output.js";
import { createStepProgress } from "../terminal/step-progress.js";

/** What commander hands over. */
export interface MeasureFlags extends ExportFlags, ExactFlags, TargetFlags, RecordFlags {
  readonly budget?: number;
  readonly rounds?: number;
  readonly quads: number;
  /** Figures besides times. */
  readonly also?: readonly FigureName[];
  readonly seed: number;
  readonly strict?: true;
  readonly requireAll?: true;
  readonly shard?: ShardChoice;
  readonly past?: readonly string[];
  readonly accept?: string;
  /** Line of the shell that builds a commit of a user's repository. */
  readonly build?: string;
}

export interface GateFlags extends MeasureFlags {
  readonly base: string;
}

const LOOKS = [8, 14, 20];
/** Verdicts may be had early for most rows; floors and trends are made of estimates, which want their rounds. */
const LOOKS_OF: Readonly<Partial<Record<MeasureHeader["purpose"], readonly number[]>>> = {
  compare: [4, ...LOOKS],
  gate: [4, ...LOOKS],
  bisect: [4, ...LOOKS],
};
const idOf = ({ id }: { readonly id: string }): string => id;
const CANARY_IDS = canaryTargets().map(idOf);

export async function runCompare(
  a: string,
  b: string,
  flags: MeasureFlags,
  args: readonly string[],
): Promise<number> {
  checkExports(flags);
  checkMeasure(flags);
  const accept = loadAccept(flags.accept);
  const sides = flags.suite === undefined ? { base: sideOf(a), head: sideOf(b) } : suiteSides(a, b);
  if ((sides.base.arm === null) !== (sides.head.arm === null)) {
    throw new InputError(
      `compare takes two built folders or two arms, got one of each: ${shown(a)} and ${shown(b)}`,
    );
  }
  return ended(await measureSides("compare", sides, flags, args), accept, flags);
}

export async function runGate(flags: GateFlags, args: readonly string[]): Promise<number> {
  checkExports(flags);
  const accept = loadAccept(flags.accept);
  const repository = process.cwd();
  const base = await commitOf(repository, flags.base);
  const head = await commitOf(repository, "HEAD");
  if (base === head) {
    process.stderr.write(
      `  ${shown(flags.base)} is HEAD: commit ${head.slice(0, 12)} is compared with itself; what is not committed is not measured\n`,
    );
  }
  const chosen = { ...flags, ...(await foreignFlags(repository, head, flags)) };
  return ended(await runCommits("gate", [base, head], chosen, args), accept, chosen);
}

/** What a repository that is not ours has to be measured: its protocols, or the benches that it has. */
async function foreignFlags(
  repository: string,
  head: string,
  { suite, only, quiet, build }: GateFlags,
): Promise<Partial<GateFlags>> {
  if (suite !== undefined || existsSync(join("tools", "build", "build.mjs"))) return {};
  if (ownProtocols(repository).length > 0) {
    return { suite: [], only: only === "" ? BEHAVIOUR_PREFIX : only };
  }
  const found = await benchFiles(repository, head);
  // What a build makes is there only after it.
  if (found.length === 0 && build !== undefined)
    return { suite: [], only: only || BEHAVIOUR_PREFIX };
  if (found.length === 0) {
    throw new InputError(
      `commit ${head.slice(0, 12)} has no file like *.bench.ts: name your benches with --suite FILE, and how they are built with --build "npm run build"`,
    );
  }
  const others = found.length === 1 ? "" : ` and ${found.length - 1} more`;
  if (quiet !== true) process.stderr.write(`  benches: ${printable(found[0]!)}${others}\n`);
  return { suite: found };
}

export async function runCalibrate(flags: MeasureFlags, args: readonly string[]): Promise<number> {
  checkExports(flags);
  const head = await commitOf(process.cwd(), "HEAD");
  const kept = await runCommits("calibrate", [head, head], flags, args);
  const { header, rows } = kept.record;
  const deltas = [
    ...rows.filter(isJudged).flatMap((row) => {
      const { delta } = row.verdict;
      return delta === null ? [] : [[rowName(row), delta] as const];
    }),
    // Canaries have a past too: what they may move by follows from it.
    ...header.canaries.map(({ id, delta }) => [id, delta] as const),
  ];
  // Floors are made of whole runs.
  if (header.status === "partial") return ended(kept, [], flags);
  const machineClass = header.environment.class;
  // Read again: another run may have ended meanwhile.
  const floors = withRun(readFloors(flags.out, machineClass), machineClass, deltas);
  replaceWhole(floorsFile(flags.out, machineClass), `${JSON.stringify(floors, null, 1)}\n`);
  return ended(kept, [], flags);
}

export function runExplain(id: string, file: string): Promise<number> {
  const { record, partial } = loadMeasure(file);
  if (partial !== null) process.stderr.write(`${partial}\n`);
  const { header, rows } = record;
  const meant = rowsMeant(rows, id);
  if (meant.length !== 1) {
    // Canaries stand first in a record, and nobody looks for them first.
    const others = rows.toSorted(
      (a, b) => Number(a.scope === "canary") - Number(b.scope === "canary"),
    );
    const names = (meant.length === 0 ? others : meant).map(rowName).slice(0, 5);
    throw new InputError(
      `${shown(id)} matches ${meant.length} rows of the record; its rows are ${names.map(shown).join(", ")} ...`,
    );
  }
  const lines = explainLines(rows, meant[0]!, { looks: header.looks, seed: header.seed });
  process.stdout.write(`${lines.join("\n").replace(/[^\P{C}\n]/gu, "?")}\n`);
  return Promise.resolve(EXIT.fine);
}

/** What would come to light only after minutes of building and measuring. */
function checkMeasure({ out, past, shard, suite, also }: MeasureFlags): void {
  checkFolderWritable("--out", out);
  if (suite !== undefined && (also?.length ?? 0) > 0) {
    throw new InputError("--also cannot be used with --suite: tasks of a suite have only times");
  }
  if (past !== undefined && shard === undefined) {
    throw new InputError("--past needs --shard I/N: it says how long each part takes");
  }
}

/** By the whole name, else by a part of it; of a row's times and other figures the times are meant. */
function rowsMeant(rows: readonly MeasureRow[], id: string): readonly MeasureRow[] {
  const found = rows.filter((row) => rowName(row) === id);
  if (found.length > 0) return found;
  const parts = rows.filter((row) => rowName(row).includes(id));
  const times = parts.filter(({ metric }) => metric === "wall");
  return times.length === 1 ? times : parts;
}

/** Two commits, built beside each other and taken away afterwards. */
export async function runCommits(
  purpose: Exclude<MeasureHeader["purpose"], "compare">,
  [base, head]: readonly [string, string],
  flags: MeasureFlags,
  args: readonly string[],
): Promise<Kept> {
  checkMeasure(flags);
  if (flags.build !== undefined && flags.suite === undefined) {
    throw new InputError("--build can only be used with --suite");
  }
  const start = performance.now();
  const built: Checkout[] = [];
  // Until the folders are gone again: while rows are measured, the run itself listens as well.
  const interrupt = catchInterrupt(() => undefined);
  try {
    built.push(...(await buildBoth([base, head], flags, interrupt.signal)));
    interrupt.signal.throwIfAborted();
    const sides = {
      base: { root: built[0]!.root, arm: null, commit: base },
      head: { root: built[1]!.root, arm: null, commit: head },
    };
    // Building is part of what a job takes.
    const spentMs = performance.now() - start;
    const budget =
      flags.budget === undefined ? {} : { budget: Math.max(0, flags.budget - spentMs) };
    return await measureSides(purpose, sides, { ...flags, ...budget }, args, interrupt.signal);
  } catch (error) {
    if (error === interrupt.signal.reason) {
      throw new Interrupted("stopped before anything was measured");
    }
    const isUnbuilt = flags.suite !== undefined && flags.build === undefined;
    if (!(error instanceof LoadFailure && isUnbuilt)) throw error;
    throw new LoadFailure(
      `${error.message}; if it has to be built, say how: --build "npm run build"`,
    );
  } finally {
    for (const checkout of built) await checkout.remove();
    interrupt.release();
  }
}

/** Both at once; when one fails, the other's folder goes too. */
async function buildBoth(
  commits: readonly string[],
  { quiet, suite, build }: MeasureFlags,
  signal: AbortSignal,
): Promise<readonly Checkout[]> {
  const recipe = suite === undefined ? {} : { build: build ?? null };
  const names = commits.map((commit) => commit.slice(0, 12)).join(" and ");
  if (quiet !== true) process.stderr.write(`  building ${names}\n`);
  const tries = await Promise.allSettled(
    commits.map((commit) => buildCommit(process.cwd(), commit, recipe, signal)),
  );
  const failed = tries.find(({ status }) => status === "rejected") as
    PromiseRejectedResult | undefined;
  const built = tries.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
  if (failed === undefined) return built;
  for (const checkout of built) await checkout.remove();
  throw failed.reason;
}

export interface Kept {
  readonly record: MeasureRecord;
  readonly file: string;
}

/** Measures, judges and keeps the record; says nothing of it yet. */
export async function measureSides(
  purpose: MeasureHeader["purpose"],
  sides: Sides,
  flags: MeasureFlags,
  args: readonly string[],
  signal?: AbortSignal,
): Promise<Kept> {
  const environment = readEnvironment();
  const floors = readFloors(flags.out, environment.class);
  const all = await targetsOf(sides, flags, floors);
  const shard = flags.shard ?? { index: 1, count: 1 };
  const targets = targetsOfShard(all, shard, flags.past ?? []);
  const looks = flags.rounds === undefined ? [...(LOOKS_OF[purpose] ?? LOOKS)] : [flags.rounds];
  const { seed, quads, also: figures = [] } = flags;
  const start = performance.now();
  const exact = await exactRows(purpose, sides, flags);
  signal?.throwIfAborted();
  const budgetMs = flags.budget === undefined ? null : flags.budget - (performance.now() - start);
  // Exact rows are no share of the work: the first shard has them.
  const exactHere = shard.index === 1 ? exact : [];
  const config = { targets: all.map(({ id, floor }) => [id, floor]), looks, quads, figures };
  const planned: MeasureHeader = {
    schema: MEASURE_SCHEMA,
    kind: "measure",
    id: randomUUID().slice(0, 8),
    createdAt: new Date().toISOString(),
    purpose,
    status: "partial",
    command: commandText(withoutExports(args)),
    configHash: createHash("sha256").update(JSON.stringify(config)).digest("hex").slice(0, 16),
    commits: { base: sides.base.commit, head: sides.head.commit },
    seed,
    environment,
    shard,
    looks,
    quads,
    rows: CANARY_IDS.length + targets.length * (1 + figureCount(figures)) + exactHere.length,
    canaries: [],
    ...(shard.count === 1 ? {} : { plan: [...CANARY_IDS, ...[...all, ...exact].map(idOf)] }),
  };
  const session = {
    targets,
    looks,
    quads,
    seed,
    budgetMs: budgetMs && Math.max(0, budgetMs),
    canaryFloor: (id: string) => floorOf(floors, id, 0.01),
    figures,
    figureFloor: (id: string, metric: string, least: number) =>
      floorOf(floors, rowName({ id, metric }), least),
  };
  return keepSession(planned, exactHere, session, flags);
}

/** Writes each round as it ends, and the whole record at the end. */
async function keepSession(
  planned: MeasureHeader,
  exact: readonly MeasureRow[],
  session: Omit<Parameters<typeof measureSession>[0], "signal">,
  { out, quiet }: MeasureFlags,
): Promise<Kept> {
  const file = join(out, `${planned.purpose}-${planned.id}.jsonl`);
  const journal = openJournal(file, planned);
  const progress = createStepProgress(process.stderr, quiet === true);
  const interrupt = noteInterrupt(progress, "stopping after this round");
  try {
    for (const row of exact) journal.append(row);
    const timed = await measureSession(
      { ...session, signal: interrupt.signal },
      {
        onRound: (id, done, count) => progress.step(id, done, Math.max(count, done + 1)),
        onRow: (row) => journal.append(row),
      },
    );
    const rows = [...timed, ...exact];
    const status = interrupt.signal.aborted ? "partial" : "complete";
    const record = { header: { ...planned, status, canaries: canariesOf(rows) }, rows } as const;
    journal.finish(renderMeasureRecord(record));
    return { record, file };
  } finally {
    journal.close();
    interrupt.release();
    progress.end();
  }
}

/** The page beside a record, and the folder's index; none where it is not wanted. */
export async function writePage(
  { record, file }: Kept,
  { out, report }: Pick<MeasureFlags, "out" | "report">,
  options: MeasureOptions = {},
): Promise<readonly string[]> {
  if (!report) return [];
  const page = file.replace(/\.jsonl$/, ".html");
  const { renderPage } = await import("../../report/formats/render-page.js");
  writeWhole(page, renderPage(measureContent([record], options), record.header.createdAt));
  writeIndex(out);
  return [page];
}

/** Says what came out, and with which code. */
async function ended(
  { record, file }: Kept,
  accept: readonly AcceptEntry[],
  flags: MeasureFlags,
): Promise<number> {
  const accepted = await acceptedOf(accept, record);
  // After the record, and after floors: a page that cannot be made costs no measurement.
  const files = [file, ...(await writePage({ record, file }, flags, { accepted }))];
  const toSummary = record.header.purpose === "gate";
  files.push(...(await writeExports(record, { accepted, flags, toSummary })));
  if (flags.json === true) process.stdout.write(renderMeasureRecord(record));
  else if (flags.quiet !== true) {
    process.stdout.write(renderMeasureSummary(record, files, acceptLines(accepted)));
  }
  return outcomeOf(record, { ...flags, accepted });
}
