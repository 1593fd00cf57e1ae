/** Decides which of the user's folders a benchmark belongs to, and so what is copied. */
import { existsSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { topOf } from "../../project/folder.js";
import { isIn, realPath } from "../../project/disk.js";

export const systemFolders = (): string[] => [homedir(), tmpdir()].map(realPath);

/** The home and temporary folders are never a project, even with a dotfiles repository or a stray package.json. */
export function isSystemFolder(folder: string): boolean {
  const folders = systemFolders();
  // CI jobs may put either one inside the project.
  const isParent = folders.some((each) => isIn(folder, each)) && !isProject(folder);
  return isParent || folders.includes(folder) || folder === dirname(folder);
}

export const isProject = (folder: string): boolean =>
  [".git", "package.json"].some((name) => existsSync(join(folder, name)));

/** The repository that contains a folder, or else its outermost package. */
function projectTop(folder: string): string | null {
  const repository = topOf(folder);
  let top = null;
  for (let at = folder; !isSystemFolder(at); at = dirname(at)) {
    if (at === repository) return at;
    if (existsSync(join(at, "package.json"))) top = at;
  }
  return top;
}

/**
 * The projects of the working directory and of the benchmark files, except those inside another one. A file without a
 * project brings its folder and the working directory, unless these are system folders.
 */
export function projectsOf(cwd: string, files: readonly string[]): string[] {
  const ofFiles = files.flatMap((file) => projectTop(dirname(file)) ?? [cwd, dirname(file), file]);
  const projects = [...new Set([projectTop(cwd) ?? [], ...ofFiles].flat())].filter(
    (project) => !isSystemFolder(project),
  );
  return projects.filter((one) => !projects.some((other) => other !== one && isIn(other, one)));
}
