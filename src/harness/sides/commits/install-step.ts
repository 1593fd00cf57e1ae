/**
 * Installs a commit's packages. The package manager needs the network and its cache, so it is not confined. Instead it
 * runs none of the project's code: no script, also of a dependency from git, no hook, no plugin and no committed Yarn.
 */
import fs from "node:fs";
import { join, resolve } from "node:path";
import { foldersUpFrom, isFile } from "../../../shared/paths.js";
import { readTextFile } from "../../../shared/text/file.js";
import { parseYaml } from "../../../shared/text/yaml.js";
import { isIn } from "../../project/disk.js";
import { runStep, type StepOptions } from "./step.js";

/** The command of Yarn 2 and later. Its first part fails in Yarn 1, which would ignore these flags and the lockfile. */
export const YARN_2 = "yarn workspaces list && yarn install --immutable --mode=skip-build";

/** Variables win over the project's settings, and reach the installs that a manager starts for a dependency from git. */
function variablesOf(line: string): NodeJS.ProcessEnv {
  const common = {
    npm_config_ignore_scripts: "true",
    npm_config_git: "git",
    YARN_IGNORE_PATH: "1",
    // A project could name a folder outside the side. Up to version 10, pnpm reads the variables of npm.
    pnpm_config_modules_dir: "node_modules",
    pnpm_config_virtual_store_dir: "node_modules/.pnpm",
    ...(line.startsWith("pnpm") && {
      npm_config_modules_dir: "node_modules",
      npm_config_virtual_store_dir: "node_modules/.pnpm",
    }),
  };
  // Yarn 2 refuses a variable that it does not know.
  if (line === YARN_2) return common;
  // Pruning would delete from the user's mirror every package that this commit lacks.
  return { ...common, YARN_IGNORE_SCRIPTS: "true", YARN_YARN_OFFLINE_MIRROR_PRUNING: "false" };
}

const YARN_2_DROPPED = [
  "plugins",
  "enableConstraintsChecks",
  "installStatePath",
  "pnpmStoreFolder",
];
const LOCKFILE_FOLDER = /^[^#;\n]*\b(lockfile-?dir\w*)["']?\s*[:=]\s*["']?([^\s"']+)/im;

/** Each takes those settings out of its file that load code or name such a folder, and that no variable overrides. */
const FILTERS: Readonly<Record<string, (text: string) => string>> = {
  ".yarnrc.yml": (text) => {
    const settings = Object.entries(parseYaml(".yarnrc.yml", text).value ?? {});
    const kept = settings.filter(([name]) => !YARN_2_DROPPED.includes(name));
    return JSON.stringify(Object.fromEntries(kept));
  },
  ".npmrc": (text) => text.replaceAll(/^\s*(logs-dir|node-options)\b.*$/gm, ""),
  ".yarnrc": (text) => text.replaceAll(/^.*modules-folder.*$/gm, ""),
  "bunfig.toml": (text) => text.replaceAll(/\bscanner(?=["']?\s*=)/g, "unused"),
};

/** pnpm installs beside its lockfile. That setting cannot be dropped, because the versions would be lost with it. */
function checkLockfileFolder(top: string, folder: string): void {
  for (const file of [".npmrc", "pnpm-workspace.yaml"].map((name) => join(folder, name))) {
    const [, name, path] = (isFile(file) && LOCKFILE_FOLDER.exec(readTextFile(file))) || [];
    if (path !== undefined && (/^[~$]/.test(path) || !isIn(top, resolve(folder, path))))
      throw new Error(`${name} would make it write outside the repository`);
  }
}

/** Two installs of Yarn 1 that fetch the same package damage its cache, so each waits for the last. */
let lastOfYarn1: Promise<unknown> = Promise.resolve();

function afterLastOfYarn1(run: () => Promise<void>): Promise<void> {
  const done = lastOfYarn1.then(run);
  lastOfYarn1 = done.catch(() => undefined);
  return done;
}

/**
 * As `runStep`.
 * @param top the commit's top folder
 */
export async function runInstallStep(
  top: string,
  line: string,
  options: StepOptions,
): Promise<void> {
  const folders = foldersUpFrom(options.cwd).filter((folder) => isIn(top, folder));
  if (line.startsWith("pnpm")) for (const folder of folders) checkLockfileFolder(top, folder);
  const filtered = folders
    .flatMap((folder) =>
      Object.entries(FILTERS).map(([name, filter]) => ({ file: join(folder, name), filter })),
    )
    .filter(({ file }) => isFile(file))
    .map(({ file, filter }) => ({ file, text: filter(readTextFile(file)) }));
  // The file is moved, not overwritten, because it may be a link.
  const aside = (file: string): string => `${file}.hearsay`;
  for (const { file, text } of filtered) {
    fs.renameSync(file, aside(file));
    fs.writeFileSync(file, text);
  }
  const run = () => runStep(line, { ...options, env: { ...options.env, ...variablesOf(line) } });
  try {
    await (line.startsWith("yarn install") ? afterLastOfYarn1(run) : run());
  } finally {
    for (const { file } of filtered) fs.renameSync(aside(file), file);
  }
}
