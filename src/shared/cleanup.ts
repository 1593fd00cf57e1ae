/** Lets the CLI print its answer or error before temporary folders are removed, which can take minutes. */

const pending: (() => void)[] = [];
let isPostponed = false;

/** Runs `step` at once, unless a command has postponed the cleanup. */
export function cleanUp(step: () => void): void {
  if (isPostponed) pending.push(step);
  else step();
}

/** Runs the postponed steps now, for work that needs their disk space. */
export function flushCleanup(): void {
  while (pending.length > 0) pending.shift()!();
}

/** @returns a function that ends the delay and cleans up. An early exit calls it too. */
export function postponeCleanup(): () => void {
  const finish = (): void => {
    process.off("exit", finish);
    isPostponed = false;
    flushCleanup();
  };
  isPostponed = true;
  process.on("exit", finish);
  return finish;
}
