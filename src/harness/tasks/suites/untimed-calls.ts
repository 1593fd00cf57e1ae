/**
 * Keeps untimed tasks from affecting how V8 optimises the timed one.
 *
 * To time one task, a process runs the user's benchmark file until it reaches that task. On the way, the file calls
 * each earlier task once. V8's type feedback from those untimed calls could make a shared function up to 30 times
 * slower. So V8's compilers are off during those calls, and V8 then flushes its bytecode and feedback. The flush skips
 * functions that are already compiled, async functions and generators.
 */
import { setFlagsFromString } from "node:v8";
import { onServiceThread } from "../../../shared/service-thread.js";
import { sum } from "../../../shared/statistics/sum.js";
import { inspection } from "../../project/inspection.js";

/**
 * Uses filters instead of the optimisers' on/off flags, whose defaults differ between Node versions. `~` turns a
 * compiler off, and `*` lets it compile every function.
 */
const COMPILERS = {
  off: "--no-sparkplug --maglev-filter=~ --turbo-filter=~",
  on: "--sparkplug --maglev-filter=* --turbo-filter=*",
};
/** The interpreter can be 50 times as slow, so after this time a watchdog thread turns the compilers back on. */
const INTERPRETED_MS_MAX = 2000;
const WATCHDOG = {
  start: `() => Number(setTimeout(() => require("node:v8").setFlagsFromString("${COMPILERS.on}"), ${INTERPRETED_MS_MAX}))`,
  stop: "clearTimeout",
};

const ALREADY_OPTIMISED_NOTE =
  "earlier benchmarks in the file ran long enough to be optimised, which may slow down functions that later benchmarks also call. Move each benchmark to its own file to rule this out.";

/** Whether the file has yet to reach the task that this process will time. */
let isTaskAhead = false;
/** Set while the compilers are off. */
let interpreting: { readonly watchdog: unknown; readonly since: number } | undefined;

/** Called when this process begins to look for a task that it will time. */
export function expectTimedTask(): void {
  // A process that counts or profiles the task, instead of timing it, has V8 flags of its own, which must stay.
  const isCountingOrProfiling = inspection.isOn;
  isTaskAhead = !isCountingOrProfiling;
}

/** Turns the compilers off. Called before the file calls tasks that are not timed. */
export function beforeUntimedCalls(): void {
  if (!isTaskAhead || interpreting !== undefined) return;
  const watchdog = onServiceThread(WATCHDOG.start);
  interpreting = { watchdog, since: performance.now() };
  setFlagsFromString(COMPILERS.off);
}

/**
 * Flushes the feedback of the untimed calls and turns the compilers on. Called when the file reaches the timed task.
 * @returns notes for the user
 */
export function forgetUntimedCalls(): string[] {
  isTaskAhead = false;
  if (interpreting === undefined) return [];
  const { watchdog, since } = interpreting;
  interpreting = undefined;
  onServiceThread(WATCHDOG.stop, watchdog);
  const hasWatchdogFired = performance.now() - since > INTERPRETED_MS_MAX;
  // With this flag, the next garbage collection flushes bytecode regardless of its age.
  setFlagsFromString("--stress-flush-code");
  globalThis.gc?.();
  setFlagsFromString(`--no-stress-flush-code ${COMPILERS.on}`);
  return hasWatchdogFired ? [ALREADY_OPTIMISED_NOTE] : [];
}

/** Untimed calls cause a warning once they take this long in total, which is about the duration of a round. */
const COSTLY_TOTAL_MS = 1000;
/** The warnings name at most this many tasks. */
const NAMED_TASKS_MAX = 3;
/** The slowest task is always named. Any other must take this share of the total. */
const NAMED_SHARE_MIN = 0.1;
const untimed: { readonly name: string; readonly ms: number }[] = [];

export function afterUntimedCall(name: string, ms: number): void {
  untimed.push({ name, ms });
}

/** Warnings about slow tasks seen so far, which delay the start of every later task's process. */
export function costlyTaskNotes(): string[] {
  const total = sum(untimed, ({ ms }) => ms);
  if (total < COSTLY_TOTAL_MS) return [];
  return untimed
    .toSorted((a, b) => b.ms - a.ms)
    .filter(
      ({ ms }, rank) => rank === 0 || (rank < NAMED_TASKS_MAX && ms >= NAMED_SHARE_MIN * total),
    )
    .map(
      ({ name }) =>
        `the slow task "${name}" runs again before each round of every later task, which uses up time and budget. Move it to the end of the file, or to a file of its own.`,
    );
}
