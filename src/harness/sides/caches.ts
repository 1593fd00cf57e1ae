/** Ends what later stages have cached about a side's files. */
const cleanUps = new Map<string, (() => void)[]>();

export function untilChanged(root: string, cleanUp: () => void): void {
  cleanUps.getOrInsert(root, []).push(cleanUp);
}

/** Drops what is cached about the suites in `root`. Call it after files in that folder have changed. */
export function forgetModules(root: string): void {
  for (const cleanUp of cleanUps.get(root) ?? []) cleanUp();
  cleanUps.delete(root);
}
