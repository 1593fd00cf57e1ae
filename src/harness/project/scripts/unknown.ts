/**
 * Decides whether a benchmark file's launch is known: whether hearsay gives it all that the project's own command does.
 * Only the plain calls of the manual's table are. Any omitted setting may select other code, or a test database.
 */
import { join, parse, resolve } from "node:path";
import { shown } from "../../../shared/check.js";
import { isFile } from "../../../shared/paths.js";
import { shellWord } from "../../../shared/shell.js";
import { below } from "../folder.js";
import { importedFiles } from "../imports.js";
import { manifestIn, packageFoldersOnDisk, readingPackagesOnce, readOnce } from "../manifests.js";
import { isWasmInputs } from "../names.js";
import { protection } from "../protection.js";
import { BENCH_FILE, toolOf } from "../tools.js";
import { ENTERS_PACKAGES, startedTexts } from "./build-inputs.js";
import { chooseScript, type Choice, type ScriptFlag } from "./choice.js";
import { argumentsOf, launchOf, settingsOf } from "./launch.js";
import {
  BENCH_SCRIPT,
  commandsIn,
  foldersAbove,
  isBenchmark,
  MAIN_SCRIPT,
  namedFiles,
  otherEngineOf,
  type Command,
  type Run,
} from "./runs.js";
import { lostFileSetting } from "./setting-files.js";
import { lineOf } from "./words.js";

export interface StartFlags {
  readonly script?: ScriptFlag;
  /** The values of --node-flag. */
  readonly nodeFlag?: readonly string[] | undefined;
}

/** It goes into records, so it quotes no part of a script. */
export interface UnknownLaunch {
  readonly cause: string;
  /** How to pass the settings. */
  readonly remedy: string;
  /** The flags of which one is all that is missing. */
  readonly choices?: readonly string[];
}

/** A program that starts the file may also give it arguments, messages or a thread's data. */
const BY_HAND =
  "Set its variables in your shell, write any other input into the file, and pass --no-script";
const OMITS = "--no-script omits all settings of scripts";
/** Such a command may change the variables of later ones. So may one whose name only a shell knows. */
const CHANGES_VARIABLES =
  /^(\.|source|export|eval|unset|set \w+=\S*)( |$)|(?<!process)\.env\b|^"?[$`]/;
/** The flags with which a package manager or a task runner selects packages. */
const SELECTION =
  / (-[wFC]|--(workspace|filter|prefix|cwd|dir|scope|(workspace-)?concurrency)|workspace)[= ]\S+| (run|workspaces( foreach)?|-[rsApt]+|--(all|ws|workspaces|recursive|if-present|parallel|sequential|stream|silent|force))(?= |$)/g;
const SCRIPT_CALL = /^(?:npm|pnpm|yarn|bun|turbo|lerna) ([\w:-]+)$/;

/** @returns null if the launch is known. With --no-script, the user has taken charge of the settings. */
export function unknownLaunch(
  root: string,
  suite: string,
  { script, nodeFlag = [] }: StartFlags,
): UnknownLaunch | null {
  const file = resolve(root, suite);
  // Only hearsay starts a file of inputs for WASM.
  if (script === false || isWasmInputs(suite) || !isFile(file)) return null;
  const choice = chooseScript(root, suite, script);
  const { run, candidates } = choice;
  const flagFor = (name: string): string => `--script ${shellWord(name)}`;
  const launch = (each: Run) => launchOf(each, root, nodeFlag, script !== undefined);
  const isFollowed = (each: Run): boolean =>
    !each.isIndirect && launch(each).unfollowed.length === 0 && !inheritsSettings(each);

  const engine = run && otherEngineOf(run);
  if (engine) {
    const cause = `script ${shown(run.script)} uses ${engine}, but hearsay measures in Node`;
    return { cause, remedy: "To accept that, pass --no-script" };
  }
  if (run && !isFollowed(run)) return notFollowed(run.script);
  const other = otherStarter(root, file, choice, script);
  if (other !== undefined) {
    const remedy = run && !script ? BY_HAND.replace("--no-script", flagFor(run.script)) : BY_HAND;
    return notFollowed(other, remedy);
  }
  // If nobody has chosen, any of the scripts may be the usual one.
  const rivals = run && !run.isInferred ? [] : candidates.filter((each) => !otherEngineOf(each));
  const hasEffect = (each: Run): boolean =>
    !isFollowed(each) ||
    settingsOf(each) + argumentsOf(each) !== (run ? settingsOf(run) + argumentsOf(run) : "");
  if (run?.isDisputed || rivals.some(hasEffect)) {
    // Choosing any other script would leave the launch unknown.
    const choices = [...new Set(candidates.filter(isFollowed).map((each) => flagFor(each.script)))];
    if (choices.length === 0) return notFollowed(candidates[0]!.script);
    return {
      cause: "no script was chosen",
      remedy: `Pass ${choices.join(" or ")}; ${OMITS}`,
      choices,
    };
  }
  if (run && launch(run).withheld.length > 0) {
    const cause = `a part of script ${shown(run.script)} was not applied`;
    const flag = flagFor(run.script);
    return { cause, remedy: `Pass ${flag} to apply it; ${OMITS}`, choices: [flag] };
  }
  const lost = lostFileSetting(root, file, choice);
  return lost === null ? null : { cause: lost, remedy: BY_HAND };
}

function notFollowed(script: string, remedy = BY_HAND): UnknownLaunch {
  return { cause: `script ${shown(script)} could not be followed`, remedy };
}

/** `unknownLaunch` as a sentence. */
export function doubtOf(root: string, suite: string, flags: StartFlags): string | null {
  const unknown = unknownLaunch(root, suite, flags);
  return unknown && `${unknown.cause}. ${unknown.remedy}`;
}

type LostSetting = Omit<UnknownLaunch, "remedy"> & { readonly file: string };

/**
 * The files that would run without a setting of the project's own command.
 * @param folders the user's folder, whose scripts may be newer than those of the commits, and the sides
 */
export function lostSettings(
  suites: readonly string[],
  folders: readonly string[],
  flags: StartFlags,
): LostSetting[] {
  const lostBy = (suite: string): LostSetting[] => {
    const roots = folders.filter((root) => isFile(resolve(root, suite)));
    const unknown = roots.map((root) => unknownLaunch(root, suite, flags)).find(Boolean);
    if (unknown) return [{ ...unknown, file: suite }];
    const settings = roots.map((root) => {
      const { run } = chooseScript(root, suite, flags.script);
      return run === null ? "" : launchOf(run, root, [], true).taken.toSorted().join();
    });
    const cause = "a commit's script gives it other settings";
    return new Set(settings).size > 1 ? [{ file: suite, cause }] : [];
  };
  return readingPackagesOnce(() => suites.flatMap(lostBy));
}

/** All commands of a script, and of those that it calls. */
function commandsOfScript(folder: string, name: string): Command[] {
  return commandsIn(folder, `npm run ${shellWord(name, "linux")}`);
}

/** Whether an earlier command of the script prepares variables, as `. ./test.sh` or `cp .env.test .env` does. */
function inheritsSettings(run: Pick<Run, "folder" | "script" | "line" | "variables">): boolean {
  const commands = commandsOfScript(run.folder, run.script);
  const at = commands.findIndex(({ line }) => line === run.line);
  // A command without words only assigns. The run has its variables if they were exported.
  const isLost = ({ words, variables }: Command): boolean =>
    words.length === 0 && variables.some(({ raw }) => !lineOf(run.variables).includes(raw));
  return commands
    .slice(0, at)
    .some(
      (each) => !isBenchmark(each) && (CHANGES_VARIABLES.test(lineOf(each.words)) || isLost(each)),
    );
}

/** The name of a script that may start the file through a program that is not followed, such as make or a runner. */
function otherStarter(
  root: string,
  file: string,
  { run, candidates }: Choice,
  flag: string | undefined,
): string | undefined {
  const isChosen = run !== null && !run.isInferred;
  const names = candidates.map(({ script }) => script);
  const mayStart = (name: string, commands: readonly Command[]): boolean => {
    if (flag === undefined ? MAIN_SCRIPT.test(name) : name === flag) return true;
    if (isChosen) return false;
    const callsCandidate = ({ words }: Command): boolean =>
      lineOf(words.slice(1))
        .split(/[\s"']/)
        .some((word) => names.includes(word));
    return (
      (names.length === 0 && BENCH_SCRIPT.test(name)) ||
      commands.some((each) => callsCandidate(each) || mentions(each, file))
    );
  };
  /** Whether the script runs other benchmarks, or only hands over to hearsay or to a package's script. */
  const isPlain = (folder: string, script: string, commands: readonly Command[]): boolean => {
    const last = commands.at(-1);
    if (last === undefined || commands.some((each) => isBenchmark(each) && !isRunner(each)))
      return true;
    const startsHearsay = last.words.some(({ text }) => text === "hearsay");
    // In `dotenv -- hearsay gate`, this process has got the settings.
    if (startsHearsay && process.env["npm_lifecycle_event"] === script) return true;
    if (lacksVariable(last) || inheritsSettings({ ...last, folder, script })) return false;
    return last.words[0]?.text === "hearsay" || names.includes(memberScriptOf(last, folder) ?? "");
  };
  // With real data, only a benchmark file with a tool of its own is trusted to load no more than it imports.
  const mayLoad = (other: string): boolean =>
    !BENCH_FILE.test(other) ||
    toolOf(other).importer !== "file" ||
    importedFiles(other, "possible").includes(file);
  const isRunner = (command: Command): boolean =>
    protection.wanted === "one at a time" && namedFiles(command).filter(isFile).some(mayLoad);
  const above = foldersAbove(file, root).flatMap((folder) =>
    Object.keys(manifestIn(folder).scripts ?? {}).filter((name) => {
      if (candidates.some((each) => each.folder === folder && each.script === name)) return false;
      const commands = commandsOfScript(folder, name);
      // The chosen script starts the file itself, and this one starts another.
      if (isChosen && !run.isIndirect && commands.slice(-1).flatMap(namedFiles).some(isFile))
        return false;
      return mayStart(name, commands) && !isPlain(folder, name, commands);
    }),
  );
  return above[0] ?? (isChosen ? undefined : startersBeside(root).get(file));
}

/** Whether a command, or the file that it starts, names the benchmark after a runtime or an import. */
function mentions({ cwd, words }: Command, file: string): boolean {
  const text = lineOf(words);
  // The name of bench/sort.js may also be that of a source.
  const folder = file.includes(".bench") ? "" : parse(parse(file).dir).name;
  const name = RegExp.escape(parse(file).name);
  const starts = new RegExp(
    `\\b(node|tsx|bun|deno|vitest|import|require|fork)\\b.*[\\s"'/]${name}[."']`,
  );
  return [text, ...startedTexts(cwd, text)].some(
    (each) =>
      (starts.test(each) && each.includes(folder)) ||
      (toolOf(file).host === "vitest" && /\b(vitest|vp test)\b.* bench\b/.test(each)),
  );
}

/** For each file that a package beside it starts, the name of that script. */
function startersBeside(root: string): Map<string, string> {
  const startsOutside = (folder: string) =>
    Object.entries(manifestIn(folder).scripts ?? {})
      .filter(([, text]) => text.includes(".."))
      .flatMap(([name]) =>
        commandsOfScript(folder, name)
          .flatMap(namedFiles)
          .filter((file) => below(folder, file) === null)
          .map((file) => [file, name] as const),
      );
  const list = () => packageFoldersOnDisk(root).flatMap((path) => startsOutside(join(root, path)));
  return readOnce(["started beside", root], () => new Map(list()));
}

/** Whether this process lacks a variable that the command sets. */
function lacksVariable({ variables }: Command): boolean {
  return variables.some(({ text }) => {
    const [name = ""] = text.split("=");
    return text !== `${name}=${process.env[name]}`;
  });
}

/** The script that a command starts in other packages, as `pnpm -r bench` and `cd bench && npm start` do. */
function memberScriptOf({ cwd, words }: Command, folder: string): string | undefined {
  const line = lineOf(words);
  if (cwd === folder && !ENTERS_PACKAGES.test(line)) return undefined;
  return SCRIPT_CALL.exec(line.replaceAll(SELECTION, ""))?.[1];
}
