/**
 * Loads a user's program: a WebAssembly module whose instances are nodes, or a TypeScript node. A small test trial
 * shows which settings it reads.
 */
import { readFileSync } from "node:fs";
import { basename, extname, resolve } from "node:path";
import { isTypeScriptNode } from "../../../protocols/shared/kinds.js";
import { inLines, InputError, LimitReached, TrialFailure } from "../../../shared/errors.js";
import { isNodeOrPacked } from "../../../shared/node-files.js";
import { nodeNoteLines } from "../../../shared/node-notes.js";
import { pathLabel, reading } from "../../../shared/text/file.js";
import { withoutBreakpoints } from "../nodes/breakpoints.js";
import { checkInterface, spreadsRumor } from "../programs/interface.js";
import { programProtocol, SETTINGS_MAX } from "../programs/protocol.js";
import type { Protocol } from "../../../protocols/protocol.js";
import type { MixPart, Program } from "../../../protocols/program.js";
import { addProtocol, findProtocol, protocols } from "../../../protocols/registry.js";
import { sha256 } from "../../../shared/sha256.js";
import { checkShares, parseMix } from "../../../simulator/scenario/mix.js";
import { WorkerPool } from "../../../workers/pool.js";
import type { FinishedTrial } from "../../../workers/jobs.js";
import { openNode } from "./own-node.js";
import type { WorkloadChoice } from "./own-workload.js";
import { loadParameters } from "../programs/clients/protocol.js";
import { smallScenario } from "../../../runs/own-protocol.js";
import { TrialExecutor } from "../../../runs/trials.js";

/** The size of the test trial. A TypeScript node uses its declared cluster size, up to `DECLARED_NODES_MAX`. */
const NODES = 4;
const DECLARED_NODES_MAX = 8;
const PERIOD_TICKS = 1000;
/** The hex digits of the hash that identifies a module. */
const KEY_LENGTH = 32;

/**
 * Registers the program as a protocol, under the name of its file.
 * @param mix other programs that some nodes run: "old.wasm:30%" for a share of them, or "new.wasm@60s" for an upgrade
 * @param field the name of the `mix` setting in error messages
 * @param workload the client requests that the nodes serve, from `--workload`
 * @throws InputError for a module that cannot be a node
 */
export async function loadProgram(
  file: string,
  mix: readonly string[] = [],
  field = "--mix",
  workload?: WorkloadChoice,
): Promise<Protocol> {
  const main = await openProgram(file, workload);
  const others: MixEntry[] = [];
  for (const text of mix) {
    const [otherFile, part] = parseMix(field, text);
    others.push({ text, program: await openProgram(otherFile, workload), part });
  }
  checkShares(
    field,
    others.map(({ part }) => part),
  );
  for (const { text, program } of others) checkMixable(`${field} ${text}`, main, program);
  const program = others.length === 0 ? main : mixedWith(main, others);
  checkSettings(program);
  const id = freeId(program);
  const title = [id, ...others.map(({ text }) => `some nodes run ${text}`)].join(", ");
  const protocol = { ...programProtocol(program, id), title };
  addProtocol(protocol);
  return protocol;
}

/**
 * Traits that all programs in a mix must share. For example, a WebAssembly module's messages have
 * no port, so a TypeScript node's socket could not receive them.
 */
const TRAITS: readonly {
  /** The two halves of the error message: "a.wasm spreads a rumor, b.wasm does not". */
  readonly has: string;
  readonly lacks: string;
  readonly test: (program: Program) => boolean;
}[] = [
  { has: "is a TypeScript node", lacks: "is not", test: isTypeScriptNode },
  { has: "spreads a rumor", lacks: "does not", test: ({ spreads }) => spreads },
  {
    has: "reports members",
    lacks: "does not",
    test: ({ declared }) => declared?.reportsMembers === true,
  },
];

function checkMixable(label: string, main: Program, other: Program): void {
  for (const { has, lacks, test } of TRAITS) {
    if (test(main) === test(other)) continue;
    const [withTrait, withoutTrait] = test(main) ? [main, other] : [other, main];
    throw new InputError(`${label}: ${withTrait.file} ${has}, ${withoutTrait.file} ${lacks}`);
  }
  // Only TypeScript nodes must agree on their defaults.
  if (!isTypeScriptNode(main)) return;
  const differing = Object.keys(main.settings).find(
    (name) => name in other.settings && other.settings[name] !== main.settings[name],
  );
  if (differing === undefined) return;
  throw new InputError(
    `${label}: mixed programs share their settings, but have different defaults for ${differing}; rename that setting in one program`,
  );
}

/** An additional program of a mix, as the user named it. */
interface MixEntry {
  /** The whole argument, such as "old.wasm:30%". */
  readonly text: string;
  readonly program: Program;
  /** Which nodes run the program, and from when. */
  readonly part: MixPart;
}

/**
 * Combines programs and their settings. Drops `state`, which would make all nodes share one WebAssembly instance.
 * Nodes that run different programs cannot do that.
 */
function mixedWith({ state: _, ...main }: Program, others: readonly MixEntry[]): Program {
  const settings = Object.assign({}, ...others.map(({ program }) => program.settings)) as object;
  const parts = others.map(({ program, part }) => [program.key, part]);
  return {
    ...main,
    key: sha256(JSON.stringify([main.key, parts]), KEY_LENGTH),
    settings: { ...settings, ...main.settings },
    mixed: others.map(({ text, program: { module, file }, part }) => ({
      module,
      file,
      // The text after the file name, which selects the nodes and the time.
      when: text.slice(file.length),
      ...part,
    })),
  };
}

/** Opens a TypeScript node, a program written for Jepsen's Maelstrom, or a WebAssembly module. */
async function openProgram(file: string, workload?: WorkloadChoice): Promise<Program> {
  if (isNodeOrPacked(file)) return withTrialFindings(await openNode(file, workload));
  // With `--workload`, a file that is not a TypeScript node is a Maelstrom program. It has no settings to find.
  if (workload !== undefined) return openNode(file, workload);
  const bytes = reading(pathLabel(file), () => readFileSync(file));
  const module = compileProgram(file, bytes);
  checkInterface(file, module);
  const key = sha256(bytes, KEY_LENGTH);
  return withTrialFindings({ file, key, module, spreads: spreadsRumor(module), settings: {} });
}

function compileProgram(file: string, bytes: Buffer<ArrayBuffer>): WebAssembly.Module {
  if (bytes.length === 0) throw new InputError(`${file} is empty: did its build fail?`);
  try {
    return new WebAssembly.Module(bytes);
  } catch (error) {
    const cause = (error as Error).message.replace(/^WebAssembly\.Module\(\): /, "");
    throw new InputError(`${file} is not a WebAssembly module: ${cause}`);
  }
}

/** "target/foca_node.wasm" -> "foca-node". If another module or mix has that name, a part of the key is appended. */
function freeId(program: Program): string {
  const { file, key, mixed } = program;
  const base = basename(resolve(file), extname(file));
  const withoutNodeSuffix = isNodeOrPacked(file) ? base.replace(/\.node(\.\w+)?$/i, "") : base;
  const name = withoutNodeSuffix
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/^-|-$/g, "");
  let stem = name;
  // A TypeScript node may have the same name as a built-in model of the same system.
  if (isTypeScriptNode(program) && protocols.some(({ id }) => id === name)) stem += "-node";
  if (mixed) stem += "-mixed";
  const named = findProtocol(stem);
  const isFree = stem !== "" && (named === undefined || named.program?.key === key);
  return isFree ? stem : `${stem}-${key.slice(0, 6)}`;
}

/**
 * The program, with what test trials reveal. One trial shows its settings, and whether it spreads a rumor. If the
 * program declares `state`, a second one shows whether a single instance can serve all nodes.
 */
async function withTrialFindings(program: Program): Promise<Program> {
  await using pool = new WorkerPool(1);
  try {
    const { output, digest } = await runTestTrial(program, pool);
    const { settings, state, spreads = false, instanceBytes } = output!;
    // A Go program reveals only at run time that it spreads a rumor. Repeat the trial with that knowledge.
    if (spreads && !program.spreads) return await withTrialFindings({ ...program, spreads });

    const withSettings = { ...program, settings, instanceBytes };
    checkSettings(withSettings);
    // A module may declare `state`, the address range of a node's state. Its nodes can then share one instance.
    if (state === undefined) {
      // Keep the worker thread, so that untimed trials, such as those of a hunt, can reuse it.
      pool.leaveWarm();
      return withSettings;
    }

    // Sharing is unsafe if the program also keeps state elsewhere, such as on a heap. So repeat the trial with a shared
    // instance, and compare the digests, which are hashes of the two outcomes.
    const withSharedInstance = { ...withSettings, state };
    const sharedTrial = await runTestTrial(withSharedInstance, pool);
    return sharedTrial.digest === digest ? withSharedInstance : withSettings;
  } catch (error) {
    if (!(error instanceof TrialFailure) || error instanceof LimitReached) throw error;
    throw new InputError(`${program.file} failed in a test trial: ${error.message}`);
  }
}

/** A program's settings and its workload's parameters form one list, so they must fit it and have distinct names. */
function checkSettings({ file, settings, declared }: Program): void {
  const workloadParameterNames = Object.keys(
    declared?.workload ? loadParameters(declared.workload) : {},
  );
  const count = Object.keys(settings).length;
  const settingsMax = SETTINGS_MAX - workloadParameterNames.length;
  if (count > settingsMax)
    throw new InputError(`${file} can request at most ${settingsMax} settings, got ${count}`);
  const taken = workloadParameterNames.find((name) => Object.hasOwn(settings, name));
  if (taken !== undefined)
    throw new InputError(`${file}: ${taken} is a parameter of the workload; rename the setting`);
}

/**
 * Removes what a TypeScript node declares for checking and measuring: its invariants, liveness properties, gauges and
 * workload. These apply only in real runs, where the user has chosen the size and the faults.
 */
function withoutProperties({ declared, ...program }: Program): Program {
  if (declared === undefined) return program;
  const { workload: _, ...others } = declared;
  return { ...program, declared: { ...others, always: [], eventually: [], gauges: [] } };
}

async function runTestTrial(program: Program, pool: WorkerPool): Promise<FinishedTrial> {
  // Prefer the declared cluster size, which the node's code may depend on.
  const { declared } = program;
  const nodes = declared === undefined ? NODES : Math.min(declared.nodes, DECLARED_NODES_MAX);
  const plain = withoutBreakpoints(withoutProperties(program));
  const scenario = smallScenario(programProtocol(plain, "program"), nodes);
  const clock = { ...scenario.clock, periodTicks: PERIOD_TICKS };
  const executor = new TrialExecutor({ ...scenario, clock }, pool);
  const finished = await executor.runTrial("wasm", 1, () => undefined);
  const crashes = finished.output?.crashes ?? [];
  if (crashes.length < nodes) return finished;
  const { cause } = crashes[0]!;
  throw inLines(InputError, [
    `${program.file}: all nodes died in a test trial: ${cause}`,
    ...nodeNoteLines(finished.output),
  ]);
}
