/**
 * Tells for which benchmarking tool a file is written. A file for an unsupported one is rejected, because it would run
 * its own measurement for minutes.
 */
import { registerHooks } from "node:module";
import {
  BENCH_TOOLS,
  ON_MOCHA,
  TOOL_PACKAGES,
  UNSUPPORTED_TOOLS,
} from "../../shared/bench-tools.js";
import { isFile } from "../../shared/paths.js";
import { folderOf, importedFiles, importsIn, sourceText } from "./imports.js";
import { inspection } from "./inspection.js";

/** vitest's convention for the names of benchmark files. */
export const BENCH_FILE = /\.(bench|benchmark)\.[cm]?[jt]sx?$/;

/** Matches the quoted package name of a supported tool that runs without Vitest. */
const OWN_RUNNER = new RegExp(
  `["'](${TOOL_PACKAGES.filter((name) => name !== "vitest").join("|")})["']`,
);
const OWN_RUNNER_IMPORT = new RegExp(`\\b(from|import|require)[\\s(]*${OWN_RUNNER.source}`);
const VITEST_IMPORT = /(from|import|require)[\s(]*["']vitest["']/;
const COMMENT = /(?<=^|\s)(\/\/.*|\/\*[^]*?\*\/)/g;
const TEST_CALL = /(^|[^.\w])(describe|suite|test|it|bench)(\.\w+)*\(/;

export const OTHER_TOOL_ADVICE =
  "see node_modules/hearsay/docs/your-benchmarks.md#other-tools for a replacement";

const TEST_RUNNER = "a test runner's describe() and it()";

export interface Tool {
  /** The program that starts the file: Vitest, that of @chainsafe/benchmark, or for any other tool Node. */
  readonly host: "vitest" | "chainsafe" | "node";
  /** Who imports a supported tool other than Vitest, whose import alone shows no benchmark. */
  readonly importer: "file" | "helper" | null;
  /** The tool, if hearsay does not run it. */
  readonly unsupported: string | null;
}

/** Judges by the file's text, and then by that of its helpers: the files that it imports by a path. It need not exist. */
export function toolOf(file: string): Tool {
  if (!inspection.asHarnessWork(() => isFile(file)))
    return { host: "node", importer: null, unsupported: null };
  // A plan asks for each pair of a script and a file, so only the wanted field is computed.
  return {
    get host() {
      return hostIn(file) ?? inspection.asHarnessWork(() => unnamedHost(file));
    },
    get importer() {
      if (importsTool(file)) return "file";
      return inspection.asHarnessWork(() => helpersOf(file)).some(importsTool) ? "helper" : null;
    },
    get unsupported() {
      return unsupportedIn(file);
    },
  };
}

/** Whether the file or one of its helpers imports a tool. Such a file may be part of a plan, and is no build step. */
export function usesTool(file: string): boolean {
  return toolOf(file).importer !== null;
}

/** The tool that the file, or one that it imports by a path, runs synchronously. Only a run could show all such calls. */
export function synchronousToolOf(file: string): "tinybench" | "benchmark" | undefined {
  const files = new Set([file]);
  // The loop also visits the files that it adds.
  for (const each of files)
    for (const next of inspection.asHarnessWork(() =>
      importedFiles(each, "possible").filter(isFile),
    ))
      files.add(next);
  const texts = [...files].map((each) => sourceText(each).replaceAll(COMMENT, ""));
  const has = (pattern: RegExp): boolean => texts.some((text) => pattern.test(text));
  const tools = texts.flatMap((text) => importsIn(text));
  // The function of that name in Effect takes an argument.
  if (tools.includes("tinybench") && has(/\.runSync\(\s*\)/)) return "tinybench";
  const mayWait = has(/\b(async|defer)["']?\s*[:=,}]/);
  const hasRun = tools.includes("benchmark") && has(/\.run\(\s*\)/);
  return hasRun && !mayWait ? "benchmark" : undefined;
}

const importsTool = (file: string): boolean => OWN_RUNNER_IMPORT.test(sourceText(file));
const helpersOf = (file: string): string[] =>
  importedFiles(file).filter((each) => isFile(each) && !BENCH_FILE.test(each));

function unnamedHost(file: string): Tool["host"] {
  // A file for Vitest may use global names, or a `test` that a package has extended.
  if (TEST_CALL.test(sourceText(file)) && folderOf("vitest", file) !== null) return "vitest";
  const helpers = helpersOf(file);
  const helper = helpers.find(importsTool);
  return (helper ? hostIn(helper) : helpers.map(hostIn).find(Boolean)) ?? "node";
}

function hostIn(file: string): Tool["host"] | null {
  const text = sourceText(file);
  if (importsIn(text, "certain").some((name) => BENCH_TOOLS["@chainsafe/benchmark"].includes(name)))
    return "chainsafe";
  if (VITEST_IMPORT.test(text)) return "vitest";
  return OWN_RUNNER.test(text) ? "node" : null;
}

/** Thrown for a file that is written for an unsupported tool. The message is printed after the file's name. */
export class OtherTool extends Error {}

/**
 * Throws `OtherTool` if the file uses an unsupported tool: at once if its text shows that, or else when it is loaded. A
 * file that also names a supported tool is accepted, because the other tool may be the code under test.
 */
export function refuseOtherTools(file: string): void {
  // Check the text first: if the tool is not installed, Vite would fail before any module hook runs.
  const tool = toolOf(file).unsupported;
  // A preload may have defined the globals.
  if (tool !== null && !(tool === TEST_RUNNER && "describe" in globalThis)) throw refusal(tool);
  const text = sourceText(file);
  if (!OWN_RUNNER.test(text) && !/["']vitest["']/.test(text)) refuseIndirectImports();
}

function unsupportedIn(file: string): string | null {
  const text = sourceText(file);
  if (/["']vitest["']/.test(text) || importsIn(text, "certain").includes(ON_MOCHA)) return null;
  if (OWN_RUNNER.test(text)) {
    const declaresDescribe = /\b(import|const|let|var|function)\b[\s\w,{]*\bdescribe\b/.test(text);
    return /^describe(\.\w+)?\(/m.test(text) && !declaresDescribe ? TEST_RUNNER : null;
  }
  if (/^\s*Deno\.bench\(/m.test(text)) return "Deno";
  return importsIn(text, "certain").find((name) => UNSUPPORTED_TOOLS.includes(name)) ?? null;
}

/** Rejects an unsupported tool that the user's other files import, unless a supported tool was imported before it. */
function refuseIndirectImports(): void {
  let usesSupportedTool = false;
  registerHooks({
    resolve(specifier, context, next) {
      usesSupportedTool ||= TOOL_PACKAGES.includes(specifier);
      const isUsersCode = context.parentURL?.includes("/node_modules/") !== true;
      if (!usesSupportedTool && isUsersCode && UNSUPPORTED_TOOLS.includes(specifier))
        throw refusal(specifier);
      return next(specifier, context);
    },
  });
}

export function refusal(tool: string): OtherTool {
  return new OtherTool(`is written for ${tool}, which hearsay does not run: ${OTHER_TOOL_ADVICE}`);
}
