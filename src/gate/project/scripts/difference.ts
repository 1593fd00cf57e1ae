/**
 * Tells whether hearsay starts a benchmark file differently from the project's own commands. Such a run may reach the
 * wrong data. The guard (tasks/processes/guard.ts) adds the differences that only show while the file runs.
 */
import { resolve } from "node:path";
import { isFile } from "../../../shared/paths.js";
import { manifestIn, readingPackagesOnce } from "../manifests.js";
import { isWasmInputs } from "../names.js";
import { chooseScript } from "./choice.js";
import { launchOf } from "./launch.js";
import { commandsOfScript } from "./plain.js";
import { BENCH_SCRIPT, foldersAbove } from "./runs.js";
import { hasOtherStarter, unknownStart, type StartFlags } from "./unknown.js";

export interface Difference {
  /** It goes into records, so it quotes no part of a script. */
  readonly cause: string;
  /** The values of --script with which there is no difference. */
  readonly scripts: readonly string[];
}

/**
 * The difference of each file that has one.
 * @param own the user's folder, which has the ignored files, and perhaps newer scripts than the commits
 * @param roots the folders in which the files run
 */
export function differenceOf(
  suites: readonly string[],
  own: string,
  roots: readonly string[],
  flags: StartFlags,
): Map<string, Difference> {
  // Only hearsay starts a file of inputs for WASM.
  const started = suites.filter((suite) => !isWasmInputs(suite));
  return readingPackagesOnce(() => {
    const differences = new Map<string, Difference>();
    for (const suite of started) {
      const folders = [own, ...roots].filter((root) => isFile(resolve(root, suite)));
      const cause = causeOf(suite, folders, flags);
      if (cause === null) continue;
      // --script would omit the settings of a script that calls the chosen one.
      const isCalled = folders.some((root) => hasOtherStarter(root, suite));
      const { candidates } = chooseScript(own, suite, undefined);
      const names = isCalled ? [] : candidates.map(({ script }) => script);
      const scripts = [...new Set(names)].filter(
        (script) => causeOf(suite, folders, { ...flags, script }) === null,
      );
      differences.set(suite, { cause, scripts });
    }
    return differences;
  });
}

function causeOf(suite: string, folders: readonly string[], flags: StartFlags): string | null {
  for (const root of folders) {
    const cause = unknownStart(root, suite, flags);
    if (cause !== null) return cause;
  }
  if (folders.some((root) => isUnlisted(root, suite)))
    return "none of your scripts for benchmarks starts it";
  const settings = folders.map((root) => {
    const { run } = chooseScript(root, suite, flags.script);
    return run === null ? "" : launchOf(run, root, [], true).taken.toSorted().join();
  });
  return new Set(settings).size > 1 ? "a commit's script gives it other settings" : null;
}

/** Whether the project has scripts for its benchmarks, and none starts this file. One that starts hearsay may mean any. */
function isUnlisted(root: string, suite: string): boolean {
  if (chooseScript(root, suite, undefined).candidates.length > 0) return false;
  const commands = foldersAbove(resolve(root, suite), root).flatMap((folder) =>
    Object.keys(manifestIn(folder).scripts ?? {})
      .filter((name) => BENCH_SCRIPT.test(name))
      .flatMap((name) => commandsOfScript(folder, name)),
  );
  const startsHearsay = commands.some(({ words }) => words.some(({ text }) => text === "hearsay"));
  return commands.length > 0 && !startsHearsay;
}
