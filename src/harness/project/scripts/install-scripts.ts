/** The scripts with which a project changes its installed packages, and the commands that run them. */
import { homedir } from "node:os";
import { join } from "node:path";
import { isFile } from "../../../shared/paths.js";
import { readTextFile } from "../../../shared/text/file.js";
import { manifestIn, type Manifest } from "../manifests.js";
import type { Script } from "./build-inputs.js";
import { stepFrom } from "./build.js";
import { npmOf } from "./manager.js";
import { commandsIn, foldersAbove } from "./runs.js";
import { lineOf } from "./words.js";

const IGNORE_SCRIPTS = /^\s*(?:--install\.)?ignore-?scripts[ \t=:"']*(\w*)/im;
const WHOLE_INSTALL =
  /^(?!.*(ignore-scripts|skip-build| -g| --global))(yarn|(npm|pnpm|yarn|bun) (ci|i|install))( -\S+)*$/;

export const mayPatch = (text: string): boolean => text.includes("patch");

/** `prepare` usually sets up hooks or builds, so it counts only with a sign of patches. */
export function installScripts(
  { scripts = {} }: Manifest,
  hasPatches = false,
): [name: string, text: string][] {
  const counts = (name: string, text: string): boolean =>
    name === "postinstall" || (name === "prepare" && (hasPatches || mayPatch(text)));
  return Object.entries(scripts)
    .filter(([name, text]) => text && counts(name, text))
    .sort();
}

/** @param folders absolute */
export function installScriptsIn(folders: readonly string[], hasPatches = false): Script[] {
  return folders.flatMap((folder) =>
    installScripts(manifestIn(folder), hasPatches).map(([name, text]) => ({ folder, name, text })),
  );
}

/** A line that runs the scripts from `cwd`, also in a commit that lacks them. Yarn has no flag for that. */
export function lineToRun(cwd: string, scripts: readonly Script[]): string {
  const lines = scripts.map(({ folder, name }) =>
    stepFrom(cwd, { folder, build: `${npmOf(folder)} run --if-present ${name}` }),
  );
  return lines.join(" && ");
}

/** The folders in which a build begins with the project's usual install, scripts included. */
export function foldersInstalledBy(cwd: string, build: string): string[] {
  const folders: string[] = [];
  for (const command of commandsIn(cwd, build)) {
    const line = lineOf(command.words);
    if (line.startsWith("(")) folders.push(...foldersInstalledBy(command.cwd, line.slice(1, -1)));
    else if (WHOLE_INSTALL.test(line)) folders.push(command.cwd);
    else if (!line.startsWith("cd ")) break;
  }
  return folders;
}

/** `npm run` does not obey this setting, so hearsay must. The nearest one counts. */
export function ignoresScripts(folder: string): boolean {
  const { npm_config_ignore_scripts: lower, NPM_CONFIG_IGNORE_SCRIPTS: upper } = process.env;
  const inFiles = [...foldersAbove(join(folder, "package.json"), folder), homedir()]
    .flatMap((each) => [".npmrc", ".yarnrc", "pnpm-workspace.yaml"].map((name) => join(each, name)))
    .filter(isFile)
    .flatMap((file) => IGNORE_SCRIPTS.exec(readTextFile(file))?.[1] ?? []);
  return (lower || upper || (inFiles[0] ?? "false")) !== "false";
}
