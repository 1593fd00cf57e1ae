/**
 * Decides whether hearsay understands all of how a project starts a benchmark file. Any setting may be the one that keeps
 * the file away from real data, so one that hearsay would omit counts as much as one that it would add.
 */
import { join, parse, resolve } from "node:path";
import { shown } from "../../../shared/check.js";
import { below } from "../folder.js";
import { manifestIn, packageFoldersOnDisk, readOnce } from "../manifests.js";
import { toolOf } from "../tools.js";
import { startedFiles } from "./build-inputs.js";
import { chooseScript, type Choice, type ScriptFlag } from "./choice.js";
import { launchOf } from "./launch.js";
import {
  changesVariables,
  commandsOfScript,
  isOtherProgram,
  isPlainCall,
  isPlainCommand,
  isPlainRunner,
} from "./plain.js";
import {
  BENCH_SCRIPT,
  foldersAbove,
  isBenchmark,
  MAIN_SCRIPT,
  namedFiles,
  type Command,
  type Run,
} from "./runs.js";
import { lostFileSetting, managerVariableOf } from "./setting-files.js";
import { lineOf } from "./words.js";

export interface StartFlags {
  readonly script?: ScriptFlag;
  /** The values of --node-flag. */
  readonly nodeFlag?: readonly string[] | undefined;
}

/** What hearsay does not understand or apply of the file's start, or null. It quotes no part of a script. */
export function unknownStart(root: string, suite: string, flags: StartFlags): string | null {
  const file = resolve(root, suite);
  const variable = flags.script !== false && managerVariableOf(file);
  return variable && chooseScript(root, suite, undefined).candidates.length > 0
    ? `hearsay does not set ${variable}`
    : causeOf(root, file, flags);
}

/** Whether a script that hearsay cannot follow may start the file with settings, also through a script that it can. */
export function hasOtherStarter(root: string, suite: string): boolean {
  const file = resolve(root, suite);
  const choice = chooseScript(root, file, undefined);
  return (otherStarter(root, file, choice, undefined) ?? starterBeside(root, file)) !== undefined;
}

/** The name of a script that starts the file with settings from a package beside it. */
function starterBeside(root: string, file: string): string | undefined {
  const list = () => packageFoldersOnDisk(root).flatMap((path) => startsOutside(join(root, path)));
  return readOnce(["started beside", root], () => new Map(list())).get(file);
}

function startsOutside(folder: string): [file: string, script: string][] {
  return Object.entries(manifestIn(folder).scripts ?? {})
    .filter(([, text]) => /\.\./.test(text))
    .flatMap(([name]) =>
      commandsOfScript(folder, name).flatMap((command) =>
        namedFiles(command)
          .filter((file) => below(folder, file) === null && !isPlainCommand(command, folder, file))
          .map((file): [string, string] => [file, name]),
      ),
    );
}

function causeOf(root: string, file: string, { script, nodeFlag = [] }: StartFlags): string | null {
  const choice = chooseScript(root, file, script);
  const { run, candidates } = choice;
  const lost = lostFileSetting(root, file, run);
  if (lost !== null || script === false) return lost;
  const isChosen = run !== null && !run.isInferred;
  // If nobody has chosen, any of the scripts may be the usual one.
  for (const each of isChosen ? [run] : candidates) {
    const launch = launchOf(
      { ...each, isInferred: !isChosen },
      root,
      nodeFlag,
      isChosen && !!script,
    );
    const unfollowed = launch.unfollowed.filter(
      (part) => part !== lineOf(each.words) || !isPlainCall(each),
    );
    const name = shown(each.script);
    if (unfollowed.length > 0 || inheritsSettings(each))
      return `script ${name} could not be followed`;
    if (each.isIndirect && !namedFiles(each).every((runner) => isPlainRunner(runner, file)))
      return `the runner of script ${name} may give it settings`;
    const lacksConditions =
      each.script !== run?.script && launch.flags.some((flag) => flag.startsWith("--conditions"));
    if (launch.withheld.length > 0 || lacksConditions)
      return `script ${name} has settings that apply only on request`;
  }
  const other =
    otherStarter(root, file, choice, script) ?? (isChosen ? undefined : starterBeside(root, file));
  return other === undefined ? null : `script ${shown(other)} could not be followed`;
}

/** Whether an earlier command of the script prepares variables, as `. ./test.sh` or `cp .env.test .env` does. */
function inheritsSettings(run: Run): boolean {
  const commands = commandsOfScript(run.folder, run.script);
  const at = commands.findIndex(({ line }) => line === run.line);
  // A command without words only assigns. The run has its variables if they were exported.
  const isLost = ({ words, variables }: Command): boolean =>
    words.length === 0 && variables.some(({ raw }) => !lineOf(run.variables).includes(raw));
  return commands
    .slice(0, at)
    .some((each) => !isBenchmark(each) && (changesVariables(each) || isLost(each)));
}

/** The name of a script that may start the file with settings, through a program that is not followed. */
function otherStarter(
  root: string,
  file: string,
  { run, candidates }: Choice,
  flag: string | undefined,
): string | undefined {
  const isChosen = run !== null && !run.isInferred;
  const isLikely = (name: string, command: Command): boolean =>
    (flag && isChosen ? name === flag : MAIN_SCRIPT.test(name)) ||
    (candidates.length === 0 &&
      (BENCH_SCRIPT.test(name) || /\bbench/.test(name)) &&
      !isOtherProgram(command, file));
  const callsCandidate = ({ words }: Command): boolean =>
    candidates.some(({ script }) =>
      lineOf(words)
        .split(/[\s"']/)
        .slice(1)
        .includes(script),
    );
  const mayStart = (name: string, command: Command): boolean =>
    (isLikely(name, command) && !isBenchmark(command)) ||
    (!isChosen && (callsCandidate(command) || mentions(command, file)));
  return foldersAbove(file, root).flatMap((folder) =>
    Object.keys(manifestIn(folder).scripts ?? {})
      .filter((name) => !candidates.some((each) => each.folder === folder && each.script === name))
      .filter((name) =>
        commandsOfScript(folder, name).some(
          (command) =>
            mayStart(name, command) &&
            !isPlainCommand(command, folder, file) &&
            !hasStartedHearsay(name, command),
        ),
      ),
  )[0];
}

/** Whether a command, or the file that it starts, names the benchmark after a runtime or an import. */
function mentions(command: Command, file: string): boolean {
  const { cwd, words } = command;
  const text = lineOf(words);
  const name = parse(file).name.replace(/\W/g, "\\$&");
  const start = new RegExp(
    `\\b(node|tsx|bun|deno|vitest|import|require|fork|execPath)\\b.*[\\s"'/]${name}[."']`,
  );
  const texts = [text, ...startedFiles(cwd, [{ folder: cwd, text }]).values()];
  // The name of bench/sort.js may also be that of a source.
  const context = file.includes(".bench") ? "" : parse(parse(file).dir).name;
  const isForVitest = toolOf(file).host === "vitest";
  return texts.some(
    (each) =>
      (start.test(each) && each.includes(context)) ||
      (isForVitest && !isBenchmark(command) && /\bvitest\b.* bench\b/.test(each)),
  );
}

/** In `dotenv -- hearsay gate`, this process has got the settings. */
function hasStartedHearsay(script: string, { words }: Command): boolean {
  return (
    process.env["npm_lifecycle_event"] === script && words.some(({ text }) => text === "hearsay")
  );
}
