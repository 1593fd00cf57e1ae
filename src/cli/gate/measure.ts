/** What compare, gate, calibrate, history and bisect share: two sides are measured, and the record is stored. */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { InputError, Interrupted } from "../../shared/errors.js";
import type { AcceptEntry } from "../../records/timing/accept.js";
import { floorOf } from "../../records/timing/floors.js";
import { openJournal } from "../../records/timing/journal.js";
import {
  MEASURE_SCHEMA,
  renderMeasureRecord,
  rowName,
  type MeasureHeader,
  type MeasureRecord,
  type MeasureRow,
} from "../../records/timing/record.js";
import type { Checkout } from "../../gate/checkout.js";
import { figureCount, type FigureName } from "../../gate/figures.js";
import { canaryTargets, type SessionPlan } from "../../gate/session.js";
import type { ShardChoice } from "../../gate/shards.js";
import { canariesOf } from "../../gate/verdicts.js";
import { LoadFailure } from "../../gate/suites/list.js";
import { commandText } from "../../report/command-text.js";
import { checkFolderWritable } from "../terminal/files.js";
import { measureContent } from "../../report/documents/timing/document.js";
import type { MeasureOptions } from "../../records/timing/ending.js";
import { exactRows, type ExactFlags } from "./exact.js";
import { withoutExports, writeExports, type ExportFlags } from "./exports.js";
import { acceptedOf, outcomeOf } from "./outcome.js";
import { readFloors, targetsOf, targetsOfShard, type Sides, type TargetFlags } from "./sides.js";
import { renderMeasureSummary } from "./summary.js";
import type { RecordFlags } from "../frame/command.js";
import type { Context } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import type { ReportContent } from "../../report/content.js";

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

const LOOKS = [8, 14, 20];
/** Verdicts may be had early for most rows; floors and trends are made of estimates, which want their rounds. */
const LOOKS_OF: Readonly<Partial<Record<MeasureHeader["purpose"], readonly number[]>>> = {
  compare: [4, ...LOOKS],
  gate: [4, ...LOOKS],
  bisect: [4, ...LOOKS],
};
const idOf = ({ id }: { readonly id: string }): string => id;
const CANARY_IDS = canaryTargets().map(idOf);

/** What would come to light only after minutes of building and measuring. */
export function checkMeasure({ out, past, shard, suite, also }: MeasureFlags): void {
  checkFolderWritable("--out", out);
  if (suite !== undefined && (also?.length ?? 0) > 0) {
    throw new InputError("--also cannot be used with --suite: tasks of a suite have only times");
  }
  if (past !== undefined && shard === undefined) {
    throw new InputError("--past needs --shard I/N: it says how long each part takes");
  }
}

/** Two commits, built beside each other and taken away afterwards. */
export async function runCommits(
  purpose: Exclude<MeasureHeader["purpose"], "compare">,
  [base, head]: readonly [string, string],
  flags: MeasureFlags,
  context: Context,
): Promise<Kept> {
  checkMeasure(flags);
  if (flags.build !== undefined && flags.suite === undefined) {
    throw new InputError("--build can only be used with --suite");
  }
  const start = context.clock();
  const built: Checkout[] = [];
  // Until the folders are gone again: while rows are measured, the run itself listens as well.
  const interrupt = context.catchInterrupt(() => undefined);
  try {
    built.push(...(await buildBoth([base, head], flags, context, interrupt.signal)));
    interrupt.signal.throwIfAborted();
    const sides = {
      base: { root: built[0]!.root, arm: null, commit: base },
      head: { root: built[1]!.root, arm: null, commit: head },
    };
    // Building is part of what a job takes.
    const spentMs = context.clock() - start;
    const budget =
      flags.budget === undefined ? {} : { budget: Math.max(0, flags.budget - spentMs) };
    return await measureSides(purpose, sides, { ...flags, ...budget }, context, interrupt.signal);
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
  { suite, build }: MeasureFlags,
  context: Context,
  signal: AbortSignal,
): Promise<readonly Checkout[]> {
  const recipe = suite === undefined ? {} : { build: build ?? null };
  const names = commits.map((commit) => commit.slice(0, 12)).join(" and ");
  context.note(`  building ${names}`);
  const { buildCommit } = await context.git();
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

/** Measures, judges and keeps the record; prints no result. */
export async function measureSides(
  purpose: MeasureHeader["purpose"],
  sides: Sides,
  flags: MeasureFlags,
  context: Context,
  signal?: AbortSignal,
): Promise<Kept> {
  const environment = await context.environment();
  const floors = readFloors(flags.out, environment.class);
  const all = await targetsOf(sides, flags, floors);
  const shard = flags.shard ?? { index: 1, count: 1 };
  const targets = targetsOfShard(all, shard, flags.past ?? []);
  const looks = flags.rounds === undefined ? [...(LOOKS_OF[purpose] ?? LOOKS)] : [flags.rounds];
  const { seed, quads, also: figures = [] } = flags;
  const start = context.clock();
  const exact = await exactRows(purpose, sides, flags, context);
  signal?.throwIfAborted();
  const budgetMs = flags.budget === undefined ? null : flags.budget - (context.clock() - start);
  // Exact rows are no share of the work: the first shard has them.
  const exactHere = shard.index === 1 ? exact : [];
  const config = { targets: all.map(({ id, floor }) => [id, floor]), looks, quads, figures };
  const planned: MeasureHeader = {
    schema: MEASURE_SCHEMA,
    kind: "measure",
    id: context.newId(),
    createdAt: context.now().toISOString(),
    purpose,
    status: "partial",
    command: commandText(withoutExports(context.args)),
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
  return keepSession(planned, exactHere, session, flags, context);
}

/** Writes each round as it ends, and the whole record at the end. */
async function keepSession(
  planned: MeasureHeader,
  exact: readonly MeasureRow[],
  session: Omit<SessionPlan, "signal">,
  { out }: MeasureFlags,
  context: Context,
): Promise<Kept> {
  const file = join(out, `${planned.purpose}-${planned.id}.jsonl`);
  const { measureSession } = await context.sampler();
  const journal = openJournal(file, planned);
  return context.watch(async ({ progress, signal }) => {
    try {
      for (const row of exact) journal.append(row);
      const timed = await measureSession(
        { ...session, signal },
        {
          onRound: (id, done, count) => progress.step(id, done, Math.max(count, done + 1)),
          onRow: (row) => journal.append(row),
        },
      );
      const rows = [...timed, ...exact];
      const status = signal.aborted ? "partial" : "complete";
      const record = { header: { ...planned, status, canaries: canariesOf(rows) }, rows } as const;
      journal.finish(renderMeasureRecord(record));
      return { record, file };
    } finally {
      journal.close();
    }
  }, "stopping after this round");
}

/** A stored record with its page. */
export function timingResult({ record, file }: Kept, options: MeasureOptions = {}): Result {
  const page = file.replace(/\.jsonl$/, ".html");
  const content = (): ReportContent => measureContent([record], options);
  return {
    written: [file],
    pages: [{ file: page, content, createdAt: record.header.createdAt }],
    json: () => renderMeasureRecord(record),
  };
}

/** The result of a command that judges: page, exports, summary and exit code. */
export async function reportOutcome(
  kept: Kept,
  accept: readonly AcceptEntry[],
  flags: MeasureFlags,
): Promise<Result> {
  const { record, file } = kept;
  const accepted = await acceptedOf(accept, record);
  const toSummary = record.header.purpose === "gate";
  return {
    ...timingResult(kept, { accepted }),
    exports: () => writeExports(record, { accepted, flags, toSummary }),
    summary: () => renderMeasureSummary(record, file, accepted),
    exit: outcomeOf(record, { ...flags, accepted }),
  };
}
