/**
 * Finds the commands of a package.json that run a benchmark file, and the commands that come before them. It follows
 * `pre` scripts, `&&`, `;`, `cd`, `npm run` and `run-s`, and runs nothing.
 */
import { existsSync, globSync } from "node:fs";
import { join, matchesGlob, resolve } from "node:path";
import { foldersUpFrom, isFile, relativePath } from "../../../shared/paths.js";
import { shellWord } from "../../../shared/shell.js";
import { manifestIn, readOnce } from "../manifests.js";
import { below, topOf } from "../folder.js";
import { withEnding } from "../imports.js";
import { BENCH_FILE, toolOf, usesTool } from "../tools.js";
import { commandsOf, isAssignment, lineOf, wordsOf, type Word } from "./words.js";

export interface Command {
  /** The absolute working directory. */
  readonly cwd: string;
  /** The assignments that apply to it, such as `NODE_ENV=production`. */
  readonly variables: readonly Word[];
  /** The program and its arguments. */
  readonly words: readonly Word[];
  /** The same for a shell outside the package manager. */
  readonly line: string;
}

export interface Run extends Command {
  /** The name of the script, and the absolute folder of its package.json. */
  readonly script: string;
  readonly folder: string;
  /** The commands before it, as one line to run in `folder`. Null if there are none. */
  readonly build: string | null;
  /** The script's later commands that run the same file, such as with other variables. */
  readonly repeats?: readonly string[];
  /** Set if it was taken only because its name resembles "bench". Nobody chose it, so it gives only Node's flags. */
  readonly isInferred?: boolean | undefined;
  /** Set if it starts a runner that may load the file, so that its arguments are not the file's. */
  readonly isIndirect?: boolean;
  /** Set if another script with the same claim has other arguments, or runs in another folder. */
  readonly isDisputed?: boolean | undefined;
}

const MANAGER = /^(npm|pnpm|yarn|bun)$/;
/** Words that only start the rest of their command. */
const LAUNCHERS = ["cross-env", "env", "export", "npx", "exec"];
const RUNTIME = /^(node|tsx|ts-node(-esm)?|vite-node|esno|esr|jiti|tsm|babel-node|bun|deno)$/;
const COMPILER = /^(tsc|tsgo|esbuild|swc|babel|rollup|rolldown|tsup|tsdown)$/;
export const BENCH_SCRIPT = /^(test:)?(bench|perf)/;
export const MAIN_SCRIPT = /^bench(mark)?s?$/;
/** These commands are no part of a build. */
const NO_BUILD =
  /^(echo|clear|set|(npm|pnpm|yarn|bun)( run)? (test|lint|type-?check))( |$)|^tsc .*--noEmit|^$/;
/** These only prepare a later one. hearsay installs the packages of a commit itself. */
export const PREPARING = /^(cd|mkdir|rm|rimraf|(npm|pnpm|yarn|bun) (ci|i|install))( |$)|^yarn$/;
/** A build needs the variables that it reads, but reading them builds nothing. */
const READS_VARIABLES = /^(\.|source|export) /;

/**
 * The command of each script that runs a file, itself or through a runner. The nearest package.json comes first.
 * @param suite relative to `root`
 */
export function runsOf(root: string, suite: string, manager: string): Run[] {
  return readOnce(["runs", root, suite, manager], () => findRuns(root, suite, manager));
}

function findRuns(root: string, suite: string, manager: string): Run[] {
  const file = resolve(root, suite);
  if (!isFile(file)) return [];
  return foldersAbove(file, root).flatMap((folder) => {
    const direct = runsIn(folder, (command) => runsFile(command, file), manager);
    const runners = runsIn(folder, (command) => startsRunner(command, file), manager);
    const byScript = Map.groupBy([...direct, ...runners], ({ script }) => script);
    return [...byScript.values()].map(([run, ...others]) => ({
      ...run!,
      isIndirect: !direct.includes(run!),
      repeats: others.filter((other) => direct.includes(other)).map(({ line }) => line),
    }));
  });
}

/** The scripts named "bench" that may run the file through a program that is not followed, such as make or turbo. */
export function opaqueScripts(
  root: string,
  suite: string,
): [name: string, text: string, folder: string][] {
  const file = resolve(root, suite);
  if (!isFile(file)) return [];
  const isKnown = (command: Command): boolean =>
    isBenchmark(command) ||
    runsFile(command, file) ||
    startsRunner(command, file) ||
    command.words[0]?.text === "hearsay";
  return foldersAbove(file, root).flatMap((folder) => {
    const known = runsIn(folder, isKnown, "npm").map(({ script }) => script);
    return Object.entries(manifestIn(folder).scripts ?? {})
      .filter(([name]) => MAIN_SCRIPT.test(name) && !known.includes(name))
      .map(([name, text]): [string, string, string] => [name, text, folder]);
  });
}

/** The folders that contain a path, from the nearest to the top of the repository that has `root`. */
export function foldersAbove(path: string, root: string): string[] {
  const top = topOf(root) ?? root;
  return foldersUpFrom(path)
    .slice(1)
    .filter((folder) => below(top, folder) !== null);
}

/** The absolute folder of the package.json that is nearest to a file. */
export function packageOf(root: string, suite: string): string {
  const folders = foldersAbove(resolve(root, suite), root);
  return folders.find((folder) => isFile(join(folder, "package.json"))) ?? root;
}

/** The commands of a package that run benchmarks, or that are the last of a script with a name like "bench". */
export function benchRuns(folder: string, manager = "npm"): Run[] {
  const known = runsIn(folder, isBenchmark, manager);
  const others = runsIn(folder, (command) => namedFiles(command).length > 0, manager).filter(
    ({ script }) => BENCH_SCRIPT.test(script) && !known.some((run) => run.script === script),
  );
  const main = others.filter(({ script }) => MAIN_SCRIPT.test(script));
  const unknown = known.length + main.length > 0 ? main : others;
  return [...known, ...new Map(unknown.map((run) => [run.script, run])).values()];
}

/** The commands that a shell line runs in a package, with each call of a script replaced by that script's commands. */
export function commandsIn(folder: string, line: string): Command[] {
  const scripts = { ...manifestIn(folder).scripts, "(line)": line };
  return expand({ folder, scripts, manager: "npm", isWanted: () => true }, ["(line)"], []);
}

/** Like `commandsIn`, each as its folder and its words. */
export function expandedCommands(folder: string, line: string): Set<string> {
  return new Set(
    commandsIn(folder, line).map(
      ({ cwd, words }) => `${relativePath(folder, cwd)} ${lineOf(words)}`,
    ),
  );
}

/** Whether Node's flags start its own runner, which takes any number of files and patterns, and gives them no arguments. */
export function isNodeBench(options: readonly Word[]): boolean {
  return options.some(({ text }) => text === "--bench");
}

/** The absolute paths of the scripts that a runtime starts, if the command has any. They may be still to be built. */
export function namedFiles({ cwd, words }: Pick<Command, "cwd" | "words">): string[] {
  const at = runtimeAt(words);
  const paths = (at < 0 || startsTool(words) ? [] : words.slice(at + 1)).filter(
    ({ text, isLiteral }, index, all) =>
      isLiteral && !/^(-|run$)/.test(text) && !takesValue(all[index - 1]),
  );
  if (paths.length === 0) return [];
  const first = words.indexOf(paths[0]!);
  if (!isNodeBench(words.slice(at, first))) return [withEnding(resolve(cwd, paths[0]!.text))];
  // The patterns end at a pipe or a redirection.
  const end = words.findIndex(({ isLiteral }, index) => index > first && !isLiteral);
  return words.slice(first, end < 0 ? undefined : end).flatMap(({ text }) => {
    const matches = globSync(text, { cwd });
    return (matches.length > 0 ? matches : [text]).map((path) => resolve(cwd, path));
  });
}

/** The place of a program such as `node` or `tsx`, or -1. */
export function runtimeAt(words: readonly Word[]): number {
  return words.findIndex(({ text }) => RUNTIME.test(text));
}

/** "bun" or "deno", if the command runs its file there. */
export function otherEngineOf({ words }: Command): string | undefined {
  const runtime = words[runtimeAt(words)]?.text;
  return runtime === "bun" || runtime === "deno" ? runtime : undefined;
}

/** Whether this is a flag of Node whose value is the next word. */
export function takesValue(word: Word | undefined): boolean {
  return /^(-[rCep]|--(require|import|conditions|env-file(-if-exists)?|(experimental-)?loader|disable-warning|tsconfig|eval|bench-[\w-]+))$/.test(
    word?.text ?? "",
  );
}

/** The place of Vitest in a command that runs `vitest bench`, or -1. Another program may start it, such as `dotenv`. In Vite+ it is the word `test` of `vp test bench`. */
export function vitestAt(words: readonly Word[]): number {
  const at = words.findIndex(
    ({ text }, index) =>
      /(^|\/)vitest(\.mjs)?$/.test(text) || (text === "test" && words[index - 1]?.text === "vp"),
  );
  return words.slice(at).some(({ text }) => text === "bench") ? at : -1;
}

/** The place of the program of @chainsafe/benchmark, or -1. */
export function chainsafeAt(words: readonly Word[]): number {
  return words.findIndex(
    ({ text }, at) =>
      (at === 0 && text === "benchmark") ||
      /\.bin\/benchmark$|@(chainsafe|dapplion)\/benchmark\//.test(text),
  );
}

function startsTool(words: readonly Word[]): boolean {
  return vitestAt(words) >= 0 || chainsafeAt(words) >= 0;
}

/** The words of `vitest bench` that select files. */
export function vitestFilters({ words }: Command): Word[] {
  const isFlag = (word: Word | undefined): boolean => /^(-(?!-run$)|[>|])/.test(word?.text ?? "");
  const start = vitestAt(words);
  return words.filter(
    (word, at) =>
      at > start &&
      !/^(bench|run|-.*)$/.test(word.text) &&
      word.isLiteral &&
      !isFlag(words[at - 1]),
  );
}

export function isBenchmark(command: Command): boolean {
  const isBenchFile = (file: string): boolean => BENCH_FILE.test(file) || usesTool(file);
  return startsTool(command.words) || namedFiles(command).some(isBenchFile);
}

function runsFile(command: Command, file: string): boolean {
  if (vitestAt(command.words) >= 0) {
    const filters = vitestFilters(command).map(({ text }) => text.replace(/^\.\//, ""));
    const path = relativePath(command.cwd, file);
    return (
      toolOf(file).host === "vitest" &&
      (filters.length === 0 || filters.some((one) => path.includes(one)))
    );
  }
  const { cwd, words } = command;
  if (PREPARING.test(lineOf(words))) return false;
  if (chainsafeAt(words) >= 0) {
    const specs = words
      .slice(chainsafeAt(words) + 1)
      .filter((_, at, all) => !/^--(?!local$|recursive$|no)[^=]*$/.test(all[at - 1]?.text ?? ""))
      .flatMap(({ text }) => (text.startsWith("-") ? [] : resolve(cwd, text)));
    const matches = (spec: string) => below(spec, file) !== null || matchesGlob(file, spec);
    return toolOf(file).host === "chainsafe" && (specs.length === 0 || specs.some(matches));
  }
  // Any other program that names the file may run it with settings of its own, unless it is a compiler.
  const isOtherRunner = runtimeAt(words) !== 0 && !COMPILER.test(words[0]?.text ?? "");
  const named = isOtherRunner ? words.map(({ text }) => resolve(cwd, text)) : namedFiles(command);
  return named.some((path) => withEnding(path) === file || matchesGlob(file, path));
}

/** The files that each runner was seen to load, during one comparison. All paths start at the repository's top. */
export const loadedByRunner = new Map<string, readonly string[]>();

export const fromTop = (root: string, path: string): string =>
  relativePath(topOf(root) ?? root, resolve(root, path));

/** Whether the command starts a script such as bench/index.js, which may load the file. Only a run of it can tell. */
function startsRunner(command: Command, file: string): boolean {
  const { cwd } = command;
  const [runner] = namedFiles(command);
  if (runner === undefined || runner === file || !isFile(runner) || BENCH_FILE.test(runner))
    return false;
  if (!/bench|perf/.test(relativePath(cwd, runner)) || toolOf(file).host === "vitest") return false;
  return loadedByRunner.get(fromTop(cwd, runner))?.includes(fromTop(cwd, file)) ?? true;
}

/** The wanted commands of all scripts. */
function runsIn(folder: string, isWanted: (command: Command) => boolean, manager: string): Run[] {
  const { scripts = {} } = manifestIn(folder);
  const project = { folder, scripts, manager, isWanted };
  return Object.keys(scripts).flatMap((script) => {
    const commands = expand(project, [script], []);
    return commands.flatMap((command, at): Run[] => {
      const mayRun =
        BENCH_SCRIPT.test(script) || isBenchmark(command) || runtimeAt(command.words) >= 0;
      if (!mayRun || !isWanted(command)) return [];
      const earlier = commands
        .slice(0, at)
        .filter((one) => !isBenchmark(one) && !NO_BUILD.test(lineOf(one.words)));
      const last = earlier.findLastIndex(
        ({ words }) => ![PREPARING, READS_VARIABLES].some((each) => each.test(lineOf(words))),
      );
      const lines = earlier.slice(0, last + 1).map(({ line }) => line);
      return [{ ...command, script, folder, build: lines.join(" && ") || null }];
    });
  });
}

interface Project {
  readonly folder: string;
  readonly scripts: Readonly<Record<string, unknown>>;
  readonly manager: string;
  readonly isWanted: (command: Command) => boolean;
}

/**
 * The commands of a script, after its `pre` script. A script that it calls stays one command, unless that script runs a
 * benchmark.
 * @param callers the names of the scripts that led here, ending with this one
 * @param extra the arguments that the caller appends
 */
function expand(
  project: Project,
  callers: readonly string[],
  inherited: readonly Word[],
  extra = "",
): Command[] {
  const { folder, scripts, manager, isWanted } = project;
  const name = callers.at(-1)!;
  const pre = Object.hasOwn(scripts, `pre${name}`)
    ? `${manager} run ${shellWord(`pre${name}`, "linux")} && `
    : "";
  let cwd = folder;
  const exported = [...inherited];
  const commands = commandsOf(`${pre}${String(scripts[name])} ${extra}`).flatMap((all) =>
    inSequence(all, project),
  );
  return commands.flatMap((all) => {
    const start = programAt(all);
    const assigned = all.slice(0, start < 0 ? undefined : start).filter(isAssignment);
    const words = start < 0 ? [] : all.slice(start);
    const variables = [...exported, ...assigned];
    if (all[0]!.text === "export") exported.push(...assigned);
    const isCd = words[0]?.text === "cd";
    const usesNpx = all[start - 1]?.text === "npx" || isInstalled(folder, words[0]?.text ?? "");
    const parts = isCd || start < 0 ? [] : [lineOf(variables), usesNpx ? "npx" : ""];
    const line = [...parts, lineOf(words)].filter(Boolean).join(" ");
    const command = { cwd, variables, words, line };
    if (isCd) cwd = resolve(cwd, words[1]?.text ?? ".");
    const called = calledScript(words, scripts);
    if (called === null || cwd !== folder || callers.includes(called.name)) return [command];
    const inner = expand(project, [...callers, called.name], variables, called.extra);
    return inner.some((one) => isWanted(one) || isBenchmark(one)) ? inner : [command];
  });
}

/** The place of a command's program, after its variables and launchers, or -1. */
function programAt(words: readonly Word[]): number {
  // In `export $(cat .env)`, the rest is no program.
  if (words[0]?.text === "export" && !words.slice(1).every(isAssignment)) return 0;
  return words.findIndex((word, at) => !isAssignment(word) && !isLauncher(word, words[at + 1]));
}

/** Turns `run-s build bench:*` into one `npm run` for each script. Any other command stays as it is. */
function inSequence(words: Word[], { scripts, manager }: Project): Word[][] {
  const start = programAt(words);
  if (!/^(run-s|npm-run-all2?)$/.test(words[start]?.text ?? "")) return [words];
  const asPath = (name: string): string => name.replaceAll(":", "/");
  const matches = words
    .slice(start + 1)
    .filter(({ text }) => !/^(-[scln]+|--(serial|sequential|silent|print-\w+))$/.test(text))
    .map(({ text }) =>
      Object.keys(scripts).filter((name) => matchesGlob(asPath(name), asPath(text))),
    );
  if (matches.some((names) => names.length === 0)) return [words];
  const variables = lineOf(words.slice(0, start).filter(isAssignment));
  return matches
    .flat()
    .map((name) => wordsOf(`${variables} ${manager} run ${shellWord(name, "linux")}`));
}

/** Recognises `npm run NAME -- EXTRA`, `yarn NAME`, `node --run NAME` and the like. */
function calledScript([manager, ...rest]: readonly Word[], scripts: Project["scripts"]) {
  const isNodeRun = manager?.text === "node" && rest[0]?.text === "--run";
  if (manager === undefined || !(isNodeRun || MANAGER.test(manager.text))) return null;
  const [name, ...extra] = rest.filter(
    ({ text }) => !/^(run|run-script|--run|-s|--silent|--force|--)$/.test(text),
  );
  if (name === undefined || !Object.hasOwn(scripts, name.text)) return null;
  return { name: name.text, extra: lineOf(extra) };
}

/** `pnpm` and `yarn` also start programs, as in `pnpm exec vitest` and `yarn tsx`. */
function isLauncher({ text }: Word, next: Word | undefined): boolean {
  const startsProgram = /^(exec|vitest|node|tsx|cross-env|hearsay)$/.test(next?.text ?? "");
  return LAUNCHERS.includes(text) || (MANAGER.test(text) && startsProgram);
}

/** A package manager puts installed programs on the PATH of its scripts. Elsewhere they need `npx`. */
function isInstalled(folder: string, program: string): boolean {
  if (!/^[\w-]+$/.test(program) || program === "node" || MANAGER.test(program)) return false;
  return readOnce(["installed", folder, program], () =>
    foldersUpFrom(folder).some((each) => existsSync(join(each, "node_modules", ".bin", program))),
  );
}
