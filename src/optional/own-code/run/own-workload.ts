/**
 * Bundles a user's node or Maelstrom program together with a workload: the requests that simulated clients send, and
 * the checks on the replies. The result is an ordinary node, whose definition (its default export) names the workload.
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, statSync } from "node:fs";
import { extname } from "node:path";
import type { DeclaredWorkload, NodeBundle } from "../../../protocols/program.js";
import { InputError } from "../../../shared/errors.js";
import { FAULT_KINDS } from "../../../shared/fault-kinds.js";
import { isNodeFile } from "../../../shared/node-files.js";
import { pathLabel, readFailure } from "../../../shared/text/file.js";
import { buildGo, GO_BUILD_LINE, isGoPackage } from "../compile/go-build.js";
import { bundleNode } from "../compile/node-bundle.js";
import type { NodeDefinition } from "../nodes/definition.js";
import { GO_MODULES, HOST_MODULE } from "../programs/interface.js";
import { isPath, isScript } from "../../../simulator/scenario/load.js";
import { workloadOf } from "../workloads/all.js";
import { checkersOf, FOLLOWS_PROTOCOL, timesOf } from "../workloads/verdict.js";

/** What `--workload` and `--arg` ask for. */
export interface WorkloadChoice {
  /** The name of a built-in workload, or the path of a workload file. */
  readonly name: string;
  /** The arguments of a Maelstrom program. */
  readonly args?: readonly string[] | undefined;
  /** Whether to include the program's stderr in the log. */
  readonly logs?: boolean | undefined;
}

/** The faults that a hunt tries. Maelstrom programs assume no restarts and at-most-once delivery. */
const MAELSTROM_FAULTS: readonly string[] = [
  "partition",
  "partial",
  "cut",
  "pause",
  "slow",
  "loss",
];
/**
 * Five nodes, as in Maelstrom. `within` is the deadline for liveness properties, in seconds. With this value, most of a
 * hunt's faults occur while clients are active.
 */
const MAELSTROM_DEFAULTS = { nodes: 5, within: 30 } as const;
/** The file name under which a bundle holds the WebAssembly module of a Go program. */
export const GO_PATH = "/program.wasm";
/** The hex digits of the hash that identifies a bundle. */
const KEY_LENGTH = 32;
/** The first bytes of executables of Linux, macOS and Windows. */
const NATIVE = /^(\x7fELF|\xcf\xfa\xed\xfe|\xca\xfe\xba\xbe|MZ)/;

export const isWorkloadFile = (name: string): boolean => isPath(name) || isScript(name);

/**
 * Generates an entry module that adds the workload to a node definition, and bundles it. `file` is one of three kinds.
 * A TypeScript node brings its own definition. A Maelstrom script and a Go program get a generated one.
 * @throws InputError for a file that cannot run under a workload
 */
export async function bundleWithWorkload(
  file: string,
  choice: WorkloadChoice,
): Promise<NodeBundle> {
  const { name, args = [] } = choice;
  // `workloadOf` throws if the name is not that of a built-in workload.
  if (!isWorkloadFile(name)) workloadOf(name, "--workload");
  else if (!existsSync(name)) throw new InputError(`--workload ${pathLabel(name)} does not exist`);
  if (isNodeFile(file)) return bundleTypeScriptNode(file, name, args);
  const goModule = await goModuleOf(file);
  if (goModule === undefined) return bundleMaelstromScript(file, name, args);
  return bundleGoProgram(goModule, name, args);
}

/** The definition is the file's default export, plus `argv` if there are arguments. */
function bundleTypeScriptNode(
  file: string,
  workload: string,
  args: readonly string[],
): Promise<NodeBundle> {
  const definitionSource = `{ ...all.default, ...${JSON.stringify(argvField(args))} }`;
  return bundleNode(
    file,
    (specifierOf) =>
      `import * as all from ${specifierOf(file)}; ${entrySource(definitionSource, workload, specifierOf)}`,
  );
}

/** The script is imported only when the node starts. */
function bundleMaelstromScript(
  file: string,
  workload: string,
  args: readonly string[],
): Promise<NodeBundle> {
  return bundleNode(file, (specifierOf) => {
    const definitionSource = maelstromDefinitionSource(`() => import(${specifierOf(file)})`, args);
    return entrySource(definitionSource, workload, specifierOf);
  });
}

/** The program's WebAssembly module is stored in the bundle as a file, at GO_PATH. */
async function bundleGoProgram(
  goModule: Buffer,
  workload: string,
  args: readonly string[],
): Promise<NodeBundle> {
  const definitionSource = maelstromDefinitionSource(JSON.stringify(GO_PATH), args);
  // With a built-in workload the entry module imports nothing, so skip bundling.
  const bundle = isWorkloadFile(workload)
    ? await bundleNode(workload, (specifierOf) =>
        entrySource(definitionSource, workload, specifierOf),
      )
    : { code: builtInEntrySource(definitionSource, workload), files: {} };
  const key = createHash("sha256").update(bundle.code).update(goModule).digest("hex");
  const files = { ...bundle.files, [GO_PATH]: goModule.toString("base64") };
  return { ...bundle, key: key.slice(0, KEY_LENGTH), files };
}

/**
 * The source text of a node definition that runs a Maelstrom program, such as
 * `{ ...{"nodes":5,"within":30,"excludedFaults":[...]}, start: ({ serve }) => serve("/program.wasm") }`.
 * @param programSource the argument of `serve`: a function that imports a script, or the path of a Go module
 */
function maelstromDefinitionSource(programSource: string, args: readonly string[]): string {
  const excludedFaults = FAULT_KINDS.filter((kind) => !MAELSTROM_FAULTS.includes(kind));
  const fields = JSON.stringify({ ...MAELSTROM_DEFAULTS, excludedFaults, ...argvField(args) });
  return `{ ...${fields}, start: ({ serve }) => serve(${programSource}) }`;
}

/** A value to spread into a definition. Without arguments it is `false`, which adds no field. */
function argvField(args: readonly string[]): { argv: readonly string[] } | false {
  return args.length > 0 && { argv: args };
}

/**
 * The source text of the bundle's entry module. It adds the workload to the node's definition, and hands the result to
 * the simulator by calling `__loaded`.
 * @param specifierOf returns the quoted import specifier of a file
 */
function entrySource(
  definitionSource: string,
  workload: string,
  specifierOf: (path: string) => string,
): string {
  if (!isWorkloadFile(workload)) return builtInEntrySource(definitionSource, workload);
  return `import * as own from ${specifierOf(workload)}; __loaded({ ...${definitionSource}, workload: own.default ?? null });`;
}

function builtInEntrySource(definitionSource: string, workload: string): string {
  return `__loaded({ ...${definitionSource}, workload: ${JSON.stringify(workload)} });`;
}

/**
 * Builds or reads the WebAssembly module of a Go program.
 * @returns undefined for a script
 * @throws InputError for a program in any other language
 */
async function goModuleOf(file: string): Promise<Buffer | undefined> {
  const label = pathLabel(file);
  let bytes: Buffer<ArrayBuffer>;
  try {
    if (isGoPackage(file)) bytes = await buildGo(file);
    else if (statSync(file).isFile()) bytes = readFileSync(file);
    else
      throw new InputError(
        `${label} has no Go files; pass the program's file or the folder of its main package`,
      );
  } catch (error) {
    throw error instanceof InputError ? error : readFailure(error, label);
  }
  const head = bytes.toString("latin1", 0, 200);
  const isNodeJsExecutable = extname(file) === "" && /^#!.*\bnode\b/.test(head);
  if (isScript(file) || isNodeJsExecutable) return undefined;
  // Go builds a library package into an archive instead of a module.
  if (head.startsWith("!<arch>")) throw new InputError(`${label} is not a main package`);
  if (head.startsWith("\0asm") && WebAssembly.validate(bytes)) {
    const importedModules = WebAssembly.Module.imports(new WebAssembly.Module(bytes)).map(
      (each) => each.module,
    );
    const importsGoRuntime = importedModules.some((each) => GO_MODULES.includes(each));
    const importsHearsay = importedModules.includes(HOST_MODULE);
    if (importsGoRuntime && !importsHearsay) return bytes;
    throw new InputError(`${label}: with a workload, a module must be built with ${GO_BUILD_LINE}`);
  }
  if (NATIVE.test(head) && bytes.includes("\xff Go buildinf:", 0, "latin1")) {
    throw new InputError(
      `${label} is a native Go binary, which cannot be simulated; pass the folder of its main package, or a module built there with ${GO_BUILD_LINE}`,
    );
  }
  throw new InputError(
    `${label} cannot be simulated: a workload runs programs in JavaScript, TypeScript and Go, and NAME.node.ts`,
  );
}

/** The workload of a definition, without its functions. */
export function declaredWorkload(given: NodeDefinition["workload"]): DeclaredWorkload {
  const workload = workloadOf(given);
  const { replies, hasTopology = false } = workload;
  const times = Object.entries(timesOf(workload)).map(([name, { meaning }]) => [name, meaning]);
  return {
    name: typeof given === "string" ? given : "own",
    // The names of the properties that are checked at the end of a trial.
    laws: [...Object.keys(checkersOf(workload)), FOLLOWS_PROTOCOL],
    requests: Object.keys(replies),
    times: Object.fromEntries(times) as DeclaredWorkload["times"],
    hasTopology,
    // Only a workload in which clients add values to a set, and read them back, has a `setLog`.
    isSet: workload.setLog !== undefined,
  };
}
