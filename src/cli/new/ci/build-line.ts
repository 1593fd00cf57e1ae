/** The command that builds a package in a fresh clone, with the packages of its workspace that it depends on. */
import { join, posix } from "node:path";
import { manifestIn, neededPackages, projectOf } from "../../../gate/commits/manifests.js";
import { shellWord } from "../../../shared/shell.js";

/**
 * @param manager the package manager: npm, pnpm, yarn or bun
 * @param top the repository's root
 * @param folder the package's folder, relative to `top`
 * @param ownBuild the package's own build, if that is not its "build" script
 * @returns undefined if there is nothing to build
 */
export function buildLine(
  manager: string,
  top: string,
  folder: string,
  ownBuild: string | null = null,
): string | undefined {
  const hasBuild = (packageFolder: string): boolean =>
    manifestIn(join(top, packageFolder)).scripts?.["build"] !== undefined;
  // The root folder of the package's workspace. For a package outside any workspace, this is its own folder.
  const workspace = projectOf(top, folder);
  const needed = neededPackages(top, workspace, folder);
  const namesToBuild = [...needed]
    .filter(([, packageFolder]) => hasBuild(packageFolder))
    .map(([name]) => name);
  const commands = dependencyBuildCommands(manager, namesToBuild);
  // Some workspaces have one script for all packages.
  if (commands.length === 0 && !hasBuild(folder) && needed.size > 0 && hasBuild(workspace)) {
    const pathToWorkspace = posix.relative(`/${folder}`, `/${workspace}`);
    commands.push(`(cd ${pathToWorkspace} && ${manager} run build)`);
  }
  if (ownBuild !== null) commands.push(ownBuild);
  else if (hasBuild(folder)) commands.push(`${manager} run build`);
  return commands.join(" && ") || undefined;
}

function dependencyBuildCommands(manager: string, names: readonly string[]): string[] {
  // pnpm needs no names: the filter "{.}^..." selects the dependencies of the package in the current folder.
  if (manager === "pnpm") return names.length === 0 ? [] : ['pnpm --filter "{.}^..." run build'];
  return names.map((name) => {
    const word = shellWord(name, "linux");
    if (manager === "yarn") return `yarn workspace ${word} run build`;
    return manager === "bun"
      ? `bun run --filter ${word} build`
      : `npm run build --workspace ${word}`;
  });
}
