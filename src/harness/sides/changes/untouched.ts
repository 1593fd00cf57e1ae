/** Remembers which files of a commit its build did not write. Content cannot tell: a build may write the same bytes. */
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { sourceFiles } from "../../project/git.js";

const untouchedByFolder = new Map<string, ReadonlySet<string>>();

/** Runs the build of the commit whose top folder is `top`. */
export async function watchBuild(top: string, build: () => Promise<void>): Promise<void> {
  const files = await sourceFiles(top);
  // Unlike the modification time, the change time cannot be preserved by `cp -p` or a build cache.
  const changeTime = async (file: string) =>
    (await stat(join(top, file)).catch(() => null))?.ctimeMs;
  const before = await Promise.all(files.map(changeTime));
  await build();
  const after = await Promise.all(files.map(changeTime));
  untouchedByFolder.set(top, new Set(files.filter((_, at) => before[at] === after[at])));
}

/** @returns paths relative to `top`, or undefined if no build ran there */
export function untouchedByBuild(top: string): ReadonlySet<string> | undefined {
  return untouchedByFolder.get(top);
}

export function forgetBuild(top: string): void {
  untouchedByFolder.delete(top);
}
