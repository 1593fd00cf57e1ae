/**
 * Derives a time per task (one benchmarked function) from a `hearsay bench FILE` record. Each row of the record times
 * the first task of a group (`base`, side "A") against another task (`head`, side "B"). A task that is alone in its
 * group is paired with itself. A row is timed in rounds, and in a round the sides alternate in blocks of many calls.
 */
import { blocksOfSide, pairEstimate, timeEstimate } from "../../../records/timing/estimate.js";
import type { Flaw } from "../../../records/timing/flaw-schema.js";
import type { TimingRow } from "../../../records/timing/record.js";
import type { TaskFacts } from "../../../records/timing/task-facts.js";
import { formatValue } from "../../format.js";

export interface Task extends TaskFacts {
  /** The task's group, as a heading. */
  readonly title: string;
  /** Null if the task was not timed. */
  readonly time: TaskTime | null;
  /** Why the task was not timed, unless another task is the cause. */
  readonly problem: string | null;
  /** A defect in the benchmark that makes its time misleading. */
  readonly flaw?: Flaw | undefined;
}

interface TaskTime {
  /**
   * The time of one call. For all but the first task of a group, it is the first's time multiplied
   * by their paired ratio.
   */
  readonly ns: number;
  /** Half-width of the time's 95 % confidence interval, on a log scale. */
  readonly reach: number;
  /** The same for the ratio to the group's first task. */
  readonly ratioReach: number;
  /** Bytes allocated per call, if measured. */
  readonly allocated: number | null;
}

export type TimedTask = Task & { readonly time: TaskTime };

/** "1 ms". */
export const timeText = (ns: number | undefined): string => formatValue(ns, "nanoseconds");

/**
 * The shortest plausible time per step and per built-in call, with a margin for fast CPUs. A step is one executed
 * source token. One iteration of a loop that sums an array has about 20, and takes at least 0.25 ns.
 */
const LEAST_NS = { step: 1 / 150, builtIn: 2 };

/** Whether the time is too short for any CPU to have done the work of one call, as `counted` without the optimiser. */
export function isTooFast({ counted }: TaskFacts, ns: number): boolean {
  if (counted === undefined || counted === null) return false;
  return ns < counted.steps * LEAST_NS.step + counted.builtIns * LEAST_NS.builtIn;
}

/** Whether the task appears to have done its work. It is "empty" if it is about as fast as an empty function. */
export function isCredible(task: TimedTask): boolean {
  return task.flaw === undefined && !task.isEmpty && !isTooFast(task, task.time.ns);
}

export function isTimed(task: Task): task is TimedTask {
  return task.time !== null;
}

/**
 * @param rows must all have `tasks` set
 * @returns the tasks in source order
 */
export function tasksOf(rows: readonly TimingRow[]): Task[] {
  const files = new Set(rows.map(({ tasks }) => tasks!.head.file));
  const titleOf = ({ tasks }: TimingRow): string => {
    const { file, group } = tasks!.head;
    const needsFile = files.size > 1 || group.length === 0;
    return (needsFile ? [file, ...group] : group).join(" > ");
  };
  return [...Map.groupBy(rows, titleOf)].flatMap(([title, group]) => tasksOfGroup(title, group));
}

/** Whether all tasks ran in one process. Only rounds in fresh processes record `evidence`. */
export function isOneProcess(rows: readonly TimingRow[]): boolean {
  return rows.every(({ rounds }) => rounds.length <= 1 && rounds[0]?.evidence === undefined);
}

const wasTimed = ({ rounds }: TimingRow): boolean => rounds.length > 0;

function tasksOfGroup(title: string, rows: readonly TimingRow[]): Task[] {
  const timedRows = rows.filter(wasTimed);
  const firstTaskTime = timedRows.length === 0 ? null : baseTime(timedRows);
  const tasks = new Map<string, Task>();
  for (const row of rows) {
    const { base, head } = row.tasks!;
    const problem = wasTimed(row) ? null : (row.note ?? row.status);
    const isPairedWithItself = base.name === head.name;
    if (isPairedWithItself) {
      tasks.set(base.name, { ...base, title, problem, time: wasTimed(row) ? firstTaskTime : null });
      continue;
    }
    // The first task appears in every row. Prefer its facts from the first row that was timed.
    if (!tasks.has(base.name) || row === timedRows[0]) {
      tasks.set(base.name, { ...base, title, problem: null, time: firstTaskTime });
    }
    const time = wasTimed(row) ? headTime(row, firstTaskTime!) : null;
    tasks.set(head.name, { ...head, title, problem, time });
  }
  const flaws = flawsByTaskName(rows);
  return [...tasks.values()].map((task) => {
    const flaw = flaws.get(task.name);
    // A task that lacked its input has no time.
    return { ...task, flaw, time: flaw?.kind === "order" ? null : task.time };
  });
}

/** A row's flaw names a side, base or head. It belongs to the task on that side. */
function flawsByTaskName(rows: readonly TimingRow[]): Map<string, Flaw> {
  return new Map(
    rows.flatMap(({ tasks, flaws = [] }) =>
      flaws.map((flaw) => [tasks![flaw.side].name, flaw] as const),
    ),
  );
}

/** The time of a group's first task, which is the base of all these rows. */
function baseTime(timedRows: readonly TimingRow[]): TaskTime {
  // In a single process, every row holds the same blocks of the first task, so count them once.
  const independentRows = isOneProcess(timedRows) ? timedRows.slice(0, 1) : timedRows;
  const rounds = independentRows.flatMap((row) =>
    blocksOfSide(row, "A").map((blocks, at) => ({
      blocks,
      process: row.rounds[at]!.sharesBase ? at : blocks,
    })),
  );
  const byProcess = [...Map.groupBy(rounds, ({ process }) => process).values()];
  const { ns, reach } = timeEstimate(
    byProcess.map((parts) => parts.flatMap(({ blocks }) => blocks)),
  );
  const allocated = timedRows[0]!.evidence?.allocated?.base ?? null;
  return { ns, reach, ratioReach: 0, allocated };
}

/** The time of a row's other task. `ratio` is its time divided by the first task's. */
function headTime(row: TimingRow, firstTaskTime: TaskTime): TaskTime {
  const { ratio, ci95 } = pairEstimate(row)!;
  const alone = timeEstimate(blocksOfSide(row, "B"));
  return {
    // A time that the task reports need not drift with the machine, as the first task's does.
    ns: row.tasks!.head.reportsTime ? alone.ns : firstTaskTime.ns * ratio,
    reach: alone.reach,
    ratioReach: ci95 === null ? Infinity : Math.log(ci95[1] / ratio),
    allocated: row.evidence?.allocated?.head ?? null,
  };
}
