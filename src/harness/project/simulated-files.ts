/** Recognises the files that the gate simulates: scenarios, and the nodes of clusters. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { runTextIn, SCENARIO_PREFIX } from "../../records/timing/record.js";
import { isNodeFile } from "../../shared/node-files.js";
import { isFile, isFolder } from "../../shared/paths.js";
import { shellWords } from "../../shared/shell.js";
import { contentOf, readTextFile } from "../../shared/text/file.js";
import { parseYaml } from "../../shared/text/yaml.js";

export const SCENARIO_FILE = /\.(ya?ml|json)$/i;
/** The name of a code file, or of a protocol's folder. */
const CODE_NAME =
  /\bprotocol["']?\s*:\s*["']?((?:\.|\w:|[\w-]*\/)[^\s"',}]*)|[^\s"',[{]+\.(?:[cm]?[jt]s|wasm)\b/g;

/** Whether a file defines a cluster node. Benchmark files may have the same suffix, so a default export is required too. */
export function holdsNode(path: string): boolean {
  if (!isNodeFile(path) || !existsSync(path)) return false;
  return /\bexport\s+default\b|\bas\s+default\b|\bexport\s*\{\s*default\b|\bmodule\.exports\s*=/.test(
    readFileSync(path, "utf8"),
  );
}

/** Whether a file is a scenario that needs no --suite. Other tools use such names too, as in compose.bench.yaml. */
export function isBenchScenario(path: string): boolean {
  if (!/\.bench\.ya?ml$/.test(path)) return false;
  // A commit may have a file that the disk lacks.
  if (!isFile(path)) return true;
  return /(^|\{|^\{.*,|^scenarios:[^]*)["' ]?\bprotocol["']?\s*:/m.test(readTextFile(path));
}

/** Whether a scenario runs a user's code. If not, its own settings are what is under test. */
export function namesCode(file: string, bytes: Buffer): boolean {
  return codeNamedIn(file, bytes).length > 0;
}

/** The arguments of `hearsay run` for the scenario with this id. The first is its name or file. */
export function scenarioArguments(id: string): string[] {
  const text = runTextIn(id);
  return text === undefined ? [`./${id.slice(SCENARIO_PREFIX.length)}`] : shellWords(text);
}

/** Whether these arguments of `hearsay run`, or the scenario file among them, name a user's code. */
export function runsOwnCode(root: string, args: readonly string[]): boolean {
  const path = resolve(root, args[0]!);
  if (isFolder(path) || namesCode(path, Buffer.from(args.join(" ")))) return true;
  return isFile(path) && (!SCENARIO_FILE.test(path) || namesCode(path, readFileSync(path)));
}

/** The code files and protocols that a scenario names. Its text need not be valid. */
function codeNamedIn(file: string, bytes: Buffer): string[] {
  const text = contentOf(bytes, file).replace(/(^|\s)#.*/g, "");
  return [...text.matchAll(CODE_NAME)].map(([name, folder]) => join(folder ?? name, ".")).sort();
}

/** Whether these bytes name other code than a side's own scenario. They would then replace what is under test. */
export function switchesCode(root: string, file: string, bytes: Buffer): boolean {
  const path = join(root, file);
  if (!SCENARIO_FILE.test(file) || !isFile(path)) return false;
  return codeNamedIn(file, bytes).join() !== codeNamedIn(file, readFileSync(path)).join();
}

/** The absolute paths of the existing files and folders that any value of a scenario may name. */
export function pathsNamedIn(scenario: string): string[] {
  const textsIn = (value: unknown): string[] =>
    typeof value === "string" ? [value] : Object.values(value ?? {}).flatMap(textsIn);
  return textsIn(parseYaml(scenario, readTextFile(scenario)).value)
    // A program in `mix` has a suffix, as in "old.wasm:30%".
    .flatMap((text) => [text, text.replace(/[:@][^/]*$/, "")])
    .map((text) => resolve(dirname(scenario), text))
    .filter((path) => existsSync(path));
}

/** The same for arguments of `hearsay run`, such as `--set filter=./mine.ts`. A scenario file stands for its values. */
export function pathsNamedBy(root: string, args: readonly string[]): string[] {
  const path = resolve(root, args[0]!);
  const isScenario = SCENARIO_FILE.test(path) && isFile(path);
  const named = args.slice(Number(isScenario)).map((arg) => resolve(root, arg.replace(/.*=/, "")));
  return [...(isScenario ? pathsNamedIn(path) : []), ...named.filter((each) => existsSync(each))];
}
