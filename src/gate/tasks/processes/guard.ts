/**
 * Installs the guard in a process that runs a benchmark file, or its Vite plugins. The guard tells the parent what the
 * file is about to do, and halts the process if it must not. So the file can neither catch an error, nor clean up.
 */
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import type { GuardMode } from "../../project/scripts/applied.js";
import type { SideGuard } from "../../sides/copies/origins.js";
import { watchReach } from "../../sides/copies/reach.js";
import { missingEnvFiles, watchMissedFiles, watchPointers } from "../../sides/copies/reads.js";
import type { Reach } from "./stops.js";

/** The parent kills a halted process at once. Without a parent, the process ends itself after this time. */
const HALT_MS_MAX = 30_000;

/** What this run lacks that the project's own has, such as "your .env". */
export const lacks = new Set<string>();

const send = process.send?.bind(process);
let isInstalled = false;

interface Guarded {
  /** Undefined for a file that the user has named, and in CI. Only its reads of Git LFS pointers are noticed. */
  readonly guardMode?: GuardMode | undefined;
  readonly guard?: SideGuard | undefined;
  readonly vite?: string | null;
}

/** @param suite gives the file for which the process works now, relative to `root` */
export function installGuard(
  root: string,
  suite: () => string,
  { guardMode, guard, vite }: Guarded,
): void {
  if (isInstalled) return;
  isInstalled = true;
  const report = (reach: Pick<Reach, "action" | "isStopped" | "readsPointer">): void => {
    send?.({ reach: { ...reach, suite: suite(), lacks: [...lacks] } satisfies Reach });
    if (reach.isStopped) halt();
  };
  const trees = guard?.trees ?? [];
  watchPointers(trees, (file) =>
    report({ action: `read ${file}`, isStopped: true, readsPointer: true }),
  );
  if (guardMode !== undefined) {
    const miss = (file: string): void => void lacks.add(`your ${file}`);
    watchMissedFiles(trees, miss);
    const mayLack = typeof guardMode === "string" ? [] : guardMode.mayLack;
    let hasWarned = guardMode !== "warn";
    let hasStarted = false;
    watchReach((action, isStart) => {
      // A thread or a program would look for an env file unseen, as a script for migrations does.
      if (isStart && !hasStarted) missingEnvFiles(trees, join(root, suite())).forEach(miss);
      hasStarted ||= isStart === true;
      const lacksMore = lacks.values().some((each) => !mayLack.includes(each));
      const isStopped = guardMode === "stop" || lacksMore;
      if (isStopped || !hasWarned) report({ action, isStopped });
      hasWarned = true;
    }, vite);
  }
  syncBuiltinESMExports();
}

function halt(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, HALT_MS_MAX);
  process.kill(process.pid, "SIGKILL");
}
