/**
 * Keeps untimed tasks from affecting how V8 optimises the timed one. A file calls its earlier tasks once, and their
 * type feedback could make a shared function up to 30 times slower. So those calls are interpreted, and V8 then
 * flushes its bytecode and feedback. Compiled functions, async functions and generators are not flushed.
 */
import { setFlagsFromString } from "node:v8";
import { Worker } from "node:worker_threads";
import { sum } from "../../shared/statistics/sum.js";
import { inspection } from "../processes/inspection.js";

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
const WATCHDOG = `setTimeout(() => require("node:v8").setFlagsFromString("${COMPILERS.on}"), ${INTERPRETED_MS_MAX})`;

const ALREADY_OPTIMISED_NOTE =
  "earlier benchmarks in the file ran long enough to be optimised, which may slow functions that they share with later ones. Move each benchmark to its own file to rule this out.";

/** Whether the file has yet to reach the task that this process will time. */
let isTaskAhead = false;
/** Set while the compilers are off. */
let interpreting: { readonly watchdog: Worker; readonly since: number } | undefined;

/** Called when this process begins to look for a task that it will time. */
export function expectTimedTask(): void {
  // Counts do not depend on compiled code, and their processes have flags of their own.
  isTaskAhead = !inspection.isOn;
}

/** Called before the file calls tasks that are not timed. */
export function beforeUntimedCalls(): void {
  if (!isTaskAhead || interpreting !== undefined) return;
  const watchdog = new Worker(WATCHDOG, { eval: true, execArgv: [] });
  watchdog.unref();
  interpreting = { watchdog, since: performance.now() };
  setFlagsFromString(COMPILERS.off);
}

/**
 * Slow earlier tasks are reported once they take `ms` in total, which is about the duration of a round. The slowest is
 * always named. Others need `shareMin` of the total, up to `namesMax` names in all.
 */
const COSTLY = { ms: 1000, namesMax: 3, shareMin: 0.1 };
const untimed: { readonly name: string; readonly ms: number }[] = [];

export function afterUntimedCall(name: string, ms: number): void {
  untimed.push({ name, ms });
}

/** Warnings about slow tasks seen so far, which delay the start of every later task's process. */
export function costlyTaskNotes(): string[] {
  const total = sum(untimed, ({ ms }) => ms);
  if (total < COSTLY.ms) return [];
  return untimed
    .toSorted((a, b) => b.ms - a.ms)
    .filter(
      ({ ms }, rank) => rank === 0 || (rank < COSTLY.namesMax && ms >= COSTLY.shareMin * total),
    )
    .map(
      ({ name }) =>
        `the slow task "${name}" runs again before each round of every later task, which uses up time and budget. Move it to the end of the file, or to a file of its own.`,
    );
}

/**
 * Called when the file has reached the timed task.
 * @returns notes for the user
 */
export function forgetUntimedCalls(): string[] {
  isTaskAhead = false;
  if (interpreting === undefined) return [];
  const { watchdog, since } = interpreting;
  interpreting = undefined;
  void watchdog.terminate();
  const hasWatchdogFired = performance.now() - since > INTERPRETED_MS_MAX;
  setFlagsFromString("--stress-flush-code");
  globalThis.gc?.();
  setFlagsFromString(`--no-stress-flush-code ${COMPILERS.on}`);
  return hasWatchdogFired ? [ALREADY_OPTIMISED_NOTE] : [];
}
