/**
 * Loads the protocol in a user's folder. It is compiled in two stages: `loadSteps` builds its code (its "steps") for
 * the TypeScript backend, and `addModule` adds the WebAssembly module. Both write to a cached build folder, whose path
 * is `protocol.built`. Newly compiled code first runs a small trial on each backend.
 */
import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { packageRoot } from "../shared/artifacts.js";
import { hasModule, withIndexChecks } from "../simulator/compile/outputs.js";
import { BrokenLaw, InputError, TrialFailure } from "../shared/errors.js";
import { completeNetwork } from "../simulator/network/complete.js";
import type { Protocol } from "../protocols/protocol.js";
import { checkAnswer } from "../simulator/metrics/answer.js";
import { addProtocol, findProtocol, protocols } from "../protocols/registry.js";
import { WorkerPool } from "../workers/pool.js";
import { runWithWatchdog } from "./endless.js";
import { TrialExecutor } from "./trials.js";
import { checkConditionNames, checkGaugeNames } from "../simulator/scenario/answer-names.js";
import type { BackendName, Scenario } from "../simulator/scenario/scenario.js";

export const FALSE_BIT_ROUNDS =
  "the steps give a different result from the fast path that bitRounds declares";

/** Loads the compiler on demand. Built-in protocols do not need it, and it is a fifth of a run's code. */
const compiler = () => import("../simulator/compile/folder.js");

/** The size of the small trial. */
const NODES = 100;
const ROUNDS = 10;

/**
 * Compiles the protocol if its files have changed, and registers it under the name of its folder. A folder in hearsay's
 * own src/protocols resolves to the built-in protocol.
 * @throws InputError for errors in the files
 */
export async function loadProtocol(folder: string): Promise<Protocol> {
  const protocol = await loadSteps(folder);
  await addModule(protocol);
  return protocol;
}

/** Maps the build folder of each loaded protocol to its source folder. */
const sourceFolders = new Map<string | undefined, string>();

/** The folder from which a user's protocol was loaded. Undefined for any other protocol. */
export const sourceFolderOf = ({ built }: Protocol): string | undefined => sourceFolders.get(built);

/** The "subject": the name or path that selects this protocol on the command line. */
export function subjectOf({ id, program }: Protocol): string {
  const buildFolder = findProtocol(id)?.built;
  const folder = sourceFolders.get(buildFolder);
  if (program !== undefined) return program.file;
  if (folder === undefined) return id;
  // Without a slash, the folder would be read as the name of a built-in protocol.
  return /[/\\]/.test(folder) ? folder : `./${folder}`;
}

/** Finishes compiling a protocol from `loadSteps`, for WebAssembly and for the browser page (the microscope). */
export async function addModule(protocol: Protocol): Promise<void> {
  const folder = sourceFolders.get(protocol.built);
  if (folder === undefined) return;
  const { compileRest } = await compiler();
  await compileRest(protocol, folder, (compiled) => checkFirstTrials(compiled, folder));
}

/** Compiles the WebAssembly module only if the scenario uses that backend. */
export async function addModuleFor({ protocol, backends }: Scenario): Promise<void> {
  if (backends.includes("wasm")) await addModule(protocol);
}

/** Like `loadProtocol`, but may defer the WebAssembly build until `addModule` is called. */
export async function loadSteps(folder: string): Promise<Protocol> {
  const builtIn = builtInAt(folder);
  if (builtIn !== undefined) return builtIn;
  const { compileFolder } = await compiler();
  const protocol = await compileFolder(
    folder,
    (compiled) => checkFirstTrials(compiled, folder),
    checkNames,
  );
  if (protocols.some(({ id }) => id === protocol.id)) {
    throw new InputError(`${folder}: ${protocol.id} is a built-in protocol; rename the folder`);
  }
  addProtocol(protocol);
  sourceFolders.set(protocol.built, folder);
  return protocol;
}

function checkNames(protocol: Protocol, file: string): void {
  checkAnswer(protocol, file);
  checkConditionNames(protocol, file);
  checkGaugeNames(protocol, file);
}

function builtInAt(folder: string): Protocol | undefined {
  if (!existsSync(folder)) return undefined;
  const path = realpathSync(folder);
  const isOurs = dirname(path) === join(realpathSync(packageRoot), "src", "protocols");
  return isOurs ? protocols.find(({ id }) => id === basename(path)) : undefined;
}

/**
 * Runs a small trial in each way that the protocol can run, and compares the final states.
 * @throws InputError if a trial fails or the states differ
 */
async function checkFirstTrials(protocol: Protocol, folder: string): Promise<void> {
  const hasWasm = hasModule(protocol);
  // A protocol with `bitRounds` runs its steps only in a traced trial. An untraced one takes the engine's fast path.
  const hasFastPath = protocol.bitRounds !== undefined;
  const throughSteps = { observe: hasFastPath };
  const throughFastPath = { observe: false };
  try {
    // TypeScript runs first, because it reports out-of-range indexes. WebAssembly would fail unpredictably.
    const tsDigest = await smallTrialDigest(protocol, "ts", throughSteps);
    const wasmDigest = hasWasm ? await smallTrialDigest(protocol, "wasm", throughSteps) : undefined;
    const fastDigest = hasFastPath
      ? await smallTrialDigest(protocol, hasWasm ? "wasm" : "ts", throughFastPath)
      : undefined;
    if (hasWasm && wasmDigest !== tsDigest) {
      throw new InputError(
        `${folder}/steps.ts gives different results in TypeScript and WebAssembly; use mul32(a, b) ` +
          "to multiply integers, div32(a, b) to divide them, and >>> 0 after bitwise operations",
      );
    }
    if (hasFastPath && fastDigest !== tsDigest)
      throw new InputError(`${folder}/protocol.ts: ${FALSE_BIT_ROUNDS}`);
  } catch (error) {
    if (!(error instanceof TrialFailure)) throw error;
    // A `BrokenLaw` is a violated invariant. It counts only in real runs, where the user has chosen the settings.
    if (error instanceof BrokenLaw) return;
    throw new InputError(`${folder}/steps.ts fails in its first rounds: ${error.message}`);
  }
}

/** Runs a small trial, traced if `observe` is set, and returns the hash of its final state. */
async function smallTrialDigest(
  protocol: Protocol,
  backend: BackendName,
  { observe }: { readonly observe: boolean },
): Promise<string> {
  const scenario = smallScenario(backend === "ts" ? withIndexChecks(protocol) : protocol);
  await using pool = new WorkerPool(1);
  const executor = new TrialExecutor(scenario, pool, { observe });
  return (await runWithWatchdog(executor, backend, scenario.seed)).digest;
}

/** A scenario for the first trial of a protocol. */
export function smallScenario(protocol: Protocol, nodes = NODES): Scenario {
  const [kind = "round"] = protocol.clocks;
  const defaults = Object.entries(protocol.parameters).map(([name, spec]) => {
    // A parameter that counts distinct peers cannot exceed the number of other nodes.
    const maximum = spec.distinctPeers === true ? Math.max(spec.min, nodes - 1) : Infinity;
    return [name, Math.min(spec.default, maximum)];
  });
  return {
    name: protocol.id,
    title: protocol.title,
    protocol,
    parameters: Object.fromEntries(defaults) as Record<string, number>,
    nodes,
    network: completeNetwork(nodes, 0),
    clock:
      kind === "round"
        ? { kind, tickMs: 0, periodTicks: protocol.roundTicks, timer: "periodic" }
        : { kind, tickMs: 1, periodTicks: 10, timer: "periodic" },
    seed: 1,
    trials: 1,
    backends: ["wasm"],
    workers: 1,
    stop: { coverage: 1, maxRounds: ROUNDS },
    observe: false,
  };
}
