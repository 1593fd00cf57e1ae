/** Turns the command that runs a benchmark file into the variables, flags and preloads of hearsay's own processes. */
import { realpathSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { parseEnv } from "node:util";
import { isNodeFlag } from "../../../shared/node-flag.js";
import { isFile, isFolder, relativePath } from "../../../shared/paths.js";
import { readTextFile } from "../../../shared/text/file.js";
import { isIn } from "../disk.js";
import { topOf } from "../folder.js";
import { folderOf } from "../imports.js";
import type { ViteConfig } from "../vite.js";
import {
  chainsafeAt,
  foldersAbove,
  isNodeBench,
  runtimeAt,
  takesValue,
  vitestAt,
  vitestFilters,
  type Run,
} from "./runs.js";
import { lineOf, wordsOf, type Word } from "./words.js";

/** A module that the project's script loads before its benchmark file, with --import or --require. */
export interface Preload {
  readonly specifier: string;
  /** The folder from which it is resolved. */
  readonly folder: string;
  readonly isRequired: boolean;
}

export interface Launch {
  /** The working directory, relative to the side's folder. */
  readonly folder?: string | undefined;
  /** The file's own arguments. */
  readonly args?: readonly string[] | undefined;
  readonly env: Readonly<Record<string, string>>;
  readonly flags: readonly string[];
  readonly preloads: readonly Preload[];
  /** The configuration that `vitest bench --config` names. */
  readonly config?: ViteConfig | undefined;
  /** The values of Vitest's --project. */
  readonly projects?: readonly string[] | undefined;
  /** The configuration that the script gives @chainsafe/benchmark. */
  readonly benchrc?: string | undefined;
  /** The absolute patterns of that tool's --ignore. */
  readonly ignored?: readonly string[] | undefined;
  /** Whether Vite must not load the file: it would ignore the conditions, and the hooks of a preload. */
  readonly needsNode: boolean;
  /** Whether NODE_ENV comes from an env file, whose values must stay out of records. */
  readonly hidesNodeEnv: boolean;
  /** The parts of the command that apply, and those that do not, as they are written. */
  readonly taken: readonly string[];
  readonly skipped: readonly string[];
  /** Those of `skipped` that may change what the benchmark does. */
  readonly unfollowed: readonly string[];
  /** The parts that apply only once the user names the script. */
  readonly withheld: readonly string[];
}

/** Vitest 5 adds " (bench)" to a project's name. */
const VITEST_PROJECT = /--project[= ]["']?([\w@/:.-]+)(?: \(bench\))?["']?(?= |$)/g;
const SHORT_FLAGS: Readonly<Record<string, string>> = { "-C": "--conditions", "-r": "--require" };
/** These make Node do something else than run the file, or watch it at a cost. */
const DISTURBING =
  /^--(watch|inspect|test|bench|frozen-intrinsics|run|eval|print|check|prof|cpu-prof|heap-prof|log|trace-(?!warnings)|permission|allow-(?!natives)|(experimental-)?loader|experimental-(permission|test))/;
/** hearsay loads TypeScript itself. These hooks work only for `require`, or check types in every process. */
const OTHER_COMPILERS = /^(ts-node|@babel\/register|@swc-node|esbuild-register|esm$)/;
/** Any other argument, such as --save or a path, may make the file act on its placeholder results. */
const PLAIN_ARGUMENT = /^(\w[\w-]*|-?\d*\.?\d+)$/;
/** A skipped part that matches one of these as a whole cannot change which code a benchmark runs. */
const HARMLESS = [
  // Compilers, and programs that only schedule or watch the process.
  /^(tsx|ts-node(-esm)?|vite-node|esno|esr|jiti|tsm|babel-node|node|time|(taskset|nice)( -\w| [\d,-]+)*)$/,
  /^--(import|require|(experimental-)?loader)[= ](tsx|ts-node|@babel\/register|@swc-node|esbuild-register|esm$)\S*$/,
  /^((-T|--transpile-only|--transpileOnly|--files|--esm)( |$))+$/,
  /^--(watch|inspect|prof|cpu-prof|heap-prof|log|trace-|env-file-if-exists)/,
  // The flags of Node's own runner, and one that would keep hearsay from watching the file.
  /^--(bench-[\w-]+|frozen-intrinsics)([= ]|$)/,
  // What happens to the output.
  /^(\d )?(\||>|>>|>&|&>) /,
  // Vitest's flags for reporting, watching and selecting.
  /^((--(no-)?(reporters?|output[\w.-]+|compare|silent|watch|color|ui|passWithNoTests|testNamePattern|dir|file-?[pP]arallelism)|-[tw])([= ][^-\s]\S*)?( |$))+([|>].*)?$/,
];

/**
 * @param root the side's folder
 * @param ownFlags the values of --node-flag. Each replaces the script's flags of the same name.
 * @param isNamed whether --script names the script
 */
export function launchOf(
  run: Run,
  root: string,
  ownFlags: readonly string[],
  isNamed: boolean,
): Launch {
  const settings = processSettings(run, root, ownFlags);
  const { taken, skipped, withheld } = settings;
  const entersFolder =
    isFolder(run.cwd) && isIn(realpathSync(topOf(root) ?? root), realpathSync(run.cwd));
  const folder = relativePath(root, entersFolder ? run.cwd : run.folder);
  if (run.cwd !== run.folder)
    (entersFolder ? taken : skipped).unshift(`cd ${relativePath(run.folder, run.cwd)}`);

  const { args: given = [], config, benchrc, ignored, projects } = partsOf(run);
  const configs = run.isInferred ? {} : { config, benchrc, projects };
  for (const name of projects ?? []) (run.isInferred ? withheld : taken).push(`--project ${name}`);
  const file = config?.config ?? benchrc;
  // The tool's default configuration applies anyway.
  if (file !== undefined && file !== join(run.cwd, ".benchrc.yaml"))
    (run.isInferred ? withheld : taken).unshift(`--config ${relativePath(run.cwd, file)}`);

  const arePlain = !run.isDisputed && given.every(({ text }) => PLAIN_ARGUMENT.test(text));
  const args = isNamed || (arePlain && !run.isInferred) ? given.map(({ text }) => text) : [];
  if (given.length > 0) (args.length > 0 ? taken : withheld).push(lineOf(given));

  const unfollowed = skipped.filter((part) => {
    const long = part.replace(/^-[Cr](?= )/, (flag) => SHORT_FLAGS[flag]!);
    const isReplaced = ownFlags.some((own) => flagName(own) === flagName(long.split(" ")[0]!));
    return !isReplaced && !HARMLESS.some((kind) => kind.test(long));
  });
  return { ...settings, ...configs, folder, args, ignored, unfollowed };
}

/** The variables, flags and preloads of a launch. */
function processSettings(run: Run, root: string, ownFlags: readonly string[]) {
  const assigned: Record<string, string> = {};
  const fromFiles: Record<string, string | undefined> = {};
  const flags: string[] = [];
  const preloads: Preload[] = [];
  const taken: string[] = [];
  const withheld: string[] = [];
  const isVitest = vitestAt(run.words) >= 0;
  const { options = [], others, isTsx } = partsOf(run);
  const skipped = [...others.map(lineOf).filter(Boolean), ...(run.repeats ?? [])];
  // `npx tsx` may use a copy that the project does not have.
  if (isTsx && folderOf("tsx", join(run.cwd, "package.json")) === null) skipped.unshift("tsx");
  else if (isTsx) {
    preloads.push({ specifier: "tsx", folder: run.cwd, isRequired: false });
    taken.push("tsx");
  }

  const setsOptions = run.variables.some(({ text }) => text.startsWith("NODE_OPTIONS="));
  const nodeOptions = setsOptions ? [] : npmrcOptions(run, root);
  for (const { raw, text, isLiteral } of run.variables) {
    const [name, value] = nameAndValue(text);
    if (!isLiteral) skipped.push(raw);
    else if (name === "NODE_OPTIONS") nodeOptions.push(...wordsOf(value));
    else if (run.isInferred && process.env[name] !== value) withheld.push(raw);
    else {
      taken.push(raw);
      assigned[name] = value;
    }
  }

  const ownNames = ownFlags.map((flag) => flagName(flag));
  const apply = (flag: string): boolean => {
    const [name, value] = nameAndValue(flag);
    // hearsay takes the place of Node's runner.
    if (flag === "--bench") return true;
    if (ownNames.includes(flagName(flag)) || DISTURBING.test(name)) return false;
    if (name.startsWith("--env-file")) {
      // A file that git ignores is only in the user's folder.
      const path = resolve(run.cwd, value);
      const file = [path, join(process.cwd(), relative(root, path))].find(isFile);
      if (file !== undefined) Object.assign(fromFiles, parseEnv(readTextFile(file)));
      return file !== undefined;
    }
    if (name === "--import" || name === "--require") {
      if (OTHER_COMPILERS.test(value)) return false;
      preloads.push({ specifier: value, folder: run.cwd, isRequired: name === "--require" });
      return true;
    }
    if (isNodeFlag(flag)) flags.push(flag);
    return flags.includes(flag);
  };
  for (const words of [...grouped(nodeOptions), ...grouped(options)]) {
    const flag = words.map(({ text }, at) => (at === 0 && SHORT_FLAGS[text]) || text).join("=");
    if (!words.every(({ isLiteral }) => isLiteral)) skipped.push(lineOf(words));
    else if (run.isInferred && loadsSettings(flag)) withheld.push(lineOf(words));
    else (apply(flag) ? taken : skipped).push(lineOf(words));
  }

  // As in Node, an env file never replaces a variable that is set.
  const filled = Object.entries(fromFiles).filter(
    ([name]) => !(name in process.env || name in assigned),
  );
  const env = { ...(Object.fromEntries(filled) as Record<string, string>), ...assigned };
  const hidesNodeEnv = filled.some(([name]) => name === "NODE_ENV");
  const resolves = preloads.length > 0 || flags.some((flag) => flag.startsWith("--conditions"));
  const needsNode = resolves && !isVitest;
  return { env, flags, preloads, needsNode, hidesNodeEnv, taken, skipped, withheld };
}

export function argumentsOf(run: Run): string {
  return lineOf(partsOf(run).args ?? []);
}

/** The variables and flags that `launchOf` may take, or "" if there is nothing. Two scripts agree if this is equal. */
export function settingsOf(run: Run): string {
  const { options = [], isTsx, config, benchrc, projects = [] } = partsOf(run);
  const variables = new Map(run.variables.map(({ text }) => [nameAndValue(text)[0], text]));
  // A flag may name a file by a relative path.
  const flags = options.length > 0 && `${run.cwd} ${lineOf(options)}`;
  return [
    ...[...variables.values()].sort(),
    flags,
    isTsx && "tsx",
    config?.config,
    benchrc,
    ...projects,
  ]
    .filter(Boolean)
    .join("\n");
}

/** Whether a flag reads an env file, or preloads code that may set variables. */
function loadsSettings(flag: string): boolean {
  const [name, value] = nameAndValue(flag);
  const isCompiler = /^tsx(\/|$)/.test(value) || OTHER_COMPILERS.test(value);
  return name.startsWith("--env-file") || (/^--(import|require)$/.test(name) && !isCompiler);
}

/** npm and pnpm give scripts the `node-options` of the project's .npmrc as NODE_OPTIONS. */
function npmrcOptions({ folder }: Run, root: string): Word[] {
  const [value = ""] = foldersAbove(join(folder, ".npmrc"), root)
    .map((each) => join(each, ".npmrc"))
    .filter(isFile)
    .flatMap((file) => /^node-options *=([^;#\n]*)/m.exec(readTextFile(file))?.[1] ?? []);
  return wordsOf(value.trim().replace(/^(["'])(.*)\1$/, "$2"));
}

interface Parts {
  /** The flags for Node. */
  readonly options?: readonly Word[];
  /** The file's own arguments. */
  readonly args?: readonly Word[];
  readonly benchrc?: string;
  readonly ignored?: readonly string[];
  /** The parts that are not applied. */
  readonly others: readonly (readonly Word[])[];
  readonly isTsx?: boolean;
  readonly config?: ViteConfig;
  readonly projects?: readonly string[];
}

function partsOf(run: Run): Parts {
  if (run.words[0]?.text === "hearsay") return { others: [] };
  if (chainsafeAt(run.words) >= 0) return { ...chainsafeParts(run), ignored: ignoredBy(run) };
  return vitestAt(run.words) >= 0 ? vitestParts(run) : nodeParts(run);
}

function vitestParts(run: Run): Parts {
  const at = vitestAt(run.words);
  const filters = vitestFilters(run);
  const before = run.words.slice(0, at).filter(({ text }) => text !== "vp");
  const line = lineOf(run.words.slice(at + 1).filter((word) => !filters.includes(word)));
  const projects = [...line.matchAll(VITEST_PROJECT)].map(([, name]) => name!);
  const rest = wordsOf(line.replaceAll(VITEST_PROJECT, "")).filter(
    (word) => !/^(bench|run|--run)$/.test(word.text),
  );
  const flagAt = rest.findIndex(({ text }) => /^(-c|--config)(=|$)/.test(text));
  const inline = nameAndValue(rest[flagAt]?.text ?? "")[1];
  const config = resolve(run.cwd, inline || (rest[flagAt + 1]?.text ?? ""));
  if (flagAt < 0 || !isFile(config)) return { others: [before, rest], projects };
  const others = [before, rest.toSpliced(flagAt, inline ? 1 : 2)];
  return { others, projects, config: { root: run.cwd, config } };
}

/** Except for its setup files, the tool's flags only select files, and say how to measure and where to store results. */
function chainsafeParts(run: Run): Parts {
  const at = chainsafeAt(run.words);
  const node = at === 0 ? { others: [] } : nodeParts({ ...run, words: run.words.slice(0, at + 1) });
  const rest = run.words.slice(at + 1);
  const others = [...node.others, rest.filter(({ text }) => text.startsWith("--setup"))];
  const flagAt = rest.findIndex(({ text }) => /^--config(=|$)/.test(text));
  if (flagAt < 0) return { ...node, others };
  const path = nameAndValue(rest[flagAt]!.text)[1] || (rest[flagAt + 1]?.text ?? "");
  const benchrc = resolve(run.cwd, path);
  return isFile(benchrc) ? { ...node, others, benchrc } : { ...node, others: [...others, rest] };
}

/** `--ignore` takes all words up to the next flag. */
function ignoredBy({ words, cwd }: Run): string[] {
  let flag = "";
  return words
    .flatMap(({ text }) => text.split("="))
    .flatMap((text) => {
      if (text.startsWith("-")) flag = text;
      return text !== flag && /^--(ignore|exclude)$/.test(flag) ? resolve(cwd, text) : [];
    });
}

function nodeParts({ words, isIndirect }: Run): Parts {
  const at = runtimeAt(words);
  const program = words[at]?.text;
  if (program === undefined || program === "bun" || program === "deno") return { others: [words] };
  const rest = words.slice(at + 1);
  const fileAt = rest.findIndex(
    ({ text }, index) => !text.startsWith("-") && !takesValue(rest[index - 1]),
  );
  const options = rest.slice(0, Math.max(0, fileAt));
  const after = rest.slice(fileAt + 1);
  // The arguments end at a pipe or a redirection, such as `2> log`.
  const end = after.findIndex((_, index) => /^(2 (?=>))?(\||&?>)/.test(lineOf(after.slice(index))));
  const own = end < 0 ? after : after.slice(0, end);
  if (isNodeBench(options)) return { options, others: [words.slice(0, at)] };
  const args = !isIndirect && own.every(({ isLiteral }) => isLiteral) ? own : [];
  const others = [words.slice(0, at), after.slice(args.length)];
  if (program === "node" || program === "tsx")
    return { options, args, others, isTsx: program === "tsx" };
  return { args, others: [[words[at]!], options, ...others] };
}

/** Joins each flag with its value, if that is a word of its own. */
function grouped(words: readonly Word[]): Word[][] {
  return words.flatMap((word, at) =>
    takesValue(words[at - 1]) ? [] : [words.slice(at, at + (takesValue(word) ? 2 : 1))],
  );
}

function nameAndValue(text: string): [name: string, value: string] {
  const [name, ...rest] = text.split("=");
  return [name!, rest.join("=")];
}

/** "--no-opt" and "--opt" are one setting. */
function flagName(flag: string): string {
  return nameAndValue(flag)[0]
    .replaceAll("_", "-")
    .replace(/^--no-/, "--");
}
