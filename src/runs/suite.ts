/**
 * Resolves the argument of `hearsay run` to a suite, which is a named list of scenarios. Each scenario is still a
 * `SettingsLayer`: its settings, and a `label` function that says where a setting came from, for error messages.
 *
 * A scenario runs either a model, which is built in or compiled from a user's protocol folder, or a user's program (a
 * WebAssembly module or a TypeScript node). Users' folders and programs are loaded here, and registered under an id.
 */
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { checkChoice } from "../shared/check.js";
import { InputError } from "../shared/errors.js";
import { pathLabel, reading } from "../shared/text/file.js";
import type { Protocol } from "../protocols/protocol.js";
import { findProtocol, protocols } from "../protocols/registry.js";
import { isProgramFile } from "../shared/node-files.js";
import { isFolder } from "../shared/paths.js";
import { builtinNames, findSuite, isShipped, suiteOf } from "../simulator/scenario/find.js";
import {
  isPath,
  isScript,
  SCRIPT_IS_NO_NODE,
  type LoadedSuite,
} from "../simulator/scenario/load.js";
import type { SettingsLayer } from "../simulator/scenario/layer.js";
import type { WorkloadChoice } from "../optional/own-code/run/own-workload.js";
import { loadProtocol } from "./own-protocol.js";

/** What the scenarios of one suite share while the user's protocols are loaded. */
interface SuiteLoading {
  readonly load: typeof loadProtocol;
  /** The values of --mix, which add to the `mix` of each scenario that runs a program. */
  readonly flagMix: readonly string[];
  /** The value of --workload, which overrides the `workload` of each scenario. */
  readonly flagWorkload: WorkloadChoice | undefined;
  /** The protocols loaded so far by id, each with the path that it was loaded from. */
  readonly loadedById: Map<string, { readonly path: string; readonly protocol: Protocol }>;
}

/**
 * Opens the suite that `name` stands for, or one suite for a comma-separated list of names. A path always means the
 * file or folder, even if a built-in scenario has the same name.
 * @param name a built-in scenario, a protocol, the folder of a protocol, a program, or a scenario file
 * @param mix the values of --mix, such as "old.wasm:30%": other programs that some of the nodes run
 * @param load loads the folder of a protocol
 * @param workload if set, `name` may also be a Maelstrom program
 */
export async function openSuite(
  name: string,
  mix: readonly string[] = [],
  load = loadProtocol,
  workload?: WorkloadChoice,
): Promise<LoadedSuite> {
  if (name.includes(",") && !existsSync(name)) return openSeveral(name, mix, load, workload);
  const isYamlOrJson = /\.(ya?ml|json)$/i.test(name);
  // With a workload, `name` is the program to test, unless it is a scenario file that names the program.
  if (workload !== undefined && !isYamlOrJson)
    return suiteOf(await openProtocol(name, load, workload, mix));
  if (isProgramFile(name)) {
    const { loadProgram } = await import("../optional/own-code/run/own-program.js");
    return suiteOf(await loadProgram(name, mix));
  }
  if (isUserProtocolFolder(name) && !builtinNames().includes(name)) {
    if (mix.length > 0) throw nothingToMixError(name);
    return suiteOf(await load(name));
  }
  // What remains is a scenario file or a built-in name.
  const suite = await findSuite(name);
  if (mix.length > 0 && !suite.scenarios.some(runsProgram)) throw nothingToMixError(name);
  const loading: SuiteLoading = {
    load,
    flagMix: mix,
    flagWorkload: workload,
    loadedById: new Map(),
  };
  const scenarios: SettingsLayer[] = [];
  for (const layer of suite.scenarios)
    scenarios.push({ ...layer, settings: await settingsWithProtocolIds(layer, loading) });
  return { ...suite, scenarios };
}

function nothingToMixError(name: string): InputError {
  return new InputError(`--mix needs a program (node.wasm) as the protocol, got ${name}`);
}

/** A hint for when a name selects a built-in scenario although a local protocol folder has the same name. */
export function sameNameNote(name: string): string | undefined {
  if (!isUserProtocolFolder(name)) return undefined;
  return `${name} refers to the built-in scenario; use ./${name} to run the protocol in your folder`;
}

/** Opens a list such as "push,pull,./mine" as one suite, with a scenario for each entry. */
async function openSeveral(
  list: string,
  mix: readonly string[],
  load: typeof loadProtocol,
  workload: WorkloadChoice | undefined,
): Promise<LoadedSuite> {
  const names = [...new Set(list.split(",").map((name) => name.trim()))].filter(
    (name) => name !== "",
  );
  if (names.length === 0) return findSuite(list);
  const scenarios: SettingsLayer[] = [];
  for (const name of names) {
    const suite = await openSuite(name, mix, load, workload);
    if (suite.scenarios.length > 1) {
      throw new InputError(
        `${name} has ${suite.scenarios.length} scenarios, so it cannot be part of a list: run it separately`,
      );
    }
    scenarios.push(suite.scenarios[0]!);
  }
  const runNames = scenarios.map(({ settings }) => settings.name ?? "");
  const duplicate = runNames.find((name, index) => runNames.indexOf(name) < index);
  if (duplicate !== undefined)
    throw new InputError(`two runs of ${list} are called ${duplicate}: rename one`);

  return {
    name: runNames.join("-vs-"),
    title: `${runNames.join(", ")}: how do they compare?`,
    scenarios: withCommonNodeCount(scenarios, names),
  };
}

/**
 * Built-in scenarios each have their own default node count, so their results would not be comparable. This gives
 * them all the count of the first.
 * @param names the entry of the list that each scenario came from
 */
function withCommonNodeCount(
  scenarios: SettingsLayer[],
  names: readonly string[],
): SettingsLayer[] {
  const isBuiltIn = names.map((name) => isShipped(name));
  const builtIns = scenarios.filter((_, index) => isBuiltIn[index]);
  // A scenario may have one node count, a list of them, or none.
  const [nodes] = builtIns.flatMap(({ settings }) => settings.nodes ?? []);
  if (nodes === undefined) return scenarios;
  return scenarios.map((layer, index) =>
    isBuiltIn[index] ? { ...layer, settings: { ...layer.settings, nodes } } : layer,
  );
}

/** Whether the scenario's `protocol`, which is one name or a list of names, includes a program. */
function runsProgram({ settings: { protocol = [] } }: SettingsLayer): boolean {
  return [protocol].flat().some(isProgramFile);
}

/**
 * Loads the user's protocols that a scenario names, and replaces each path (`protocol: ./my-gossip`) with the id.
 * The settings `mix` and `workload` become part of the loaded protocol, so they are dropped from the scenario.
 */
async function settingsWithProtocolIds(
  layer: SettingsLayer,
  { load, flagMix, flagWorkload, loadedById }: SuiteLoading,
): Promise<SettingsLayer["settings"]> {
  const { settings, label } = layer;
  const { protocol, mix: fileMix = [], workload: fileWorkload, ...others } = settings;
  if (protocol === undefined) return settings;

  const workload =
    flagWorkload ?? (fileWorkload === undefined ? undefined : { name: fileWorkload });
  if (fileMix.length > 0 && !runsProgram(layer) && workload === undefined)
    throw new InputError(
      `${label("mix")} needs a program (node.wasm) as the protocol, got ${String(protocol)}`,
    );
  const mix = runsProgram(layer) ? [...fileMix, ...flagMix] : fileMix;
  const mixLabel = fileMix.length > 0 ? label("mix") : "--mix";

  const idOf = async (name: string): Promise<string> => {
    const isAlreadyId = !isProgramFile(name) && !isPath(name) && workload === undefined;
    if (isAlreadyId) return name;
    const loaded = await openProtocol(name, load, workload, mix, mixLabel);
    claimId(loadedById, name, loaded, label);
    return loaded.id;
  };
  if (typeof protocol === "string") return { ...others, protocol: await idOf(protocol) };
  const ids: string[] = [];
  for (const name of protocol) ids.push(await idOf(name));
  return { ...others, protocol: ids };
}

/**
 * Adds the protocol that was loaded from the path `name` to `loadedById`.
 * @throws InputError if a different protocol has the same id, because runs look protocols up by id
 */
function claimId(
  loadedById: SuiteLoading["loadedById"],
  name: string,
  loaded: Protocol,
  label: SettingsLayer["label"],
): void {
  const other = loadedById.get(loaded.id);
  if (other !== undefined && contentOf(other.protocol) !== contentOf(loaded)) {
    throw new InputError(
      `${label("protocol")}: ${name} and ${other.path} are both called ${loaded.id}; rename one of them`,
    );
  }
  loadedById.set(loaded.id, { path: name, protocol: loaded });
}

/** Identifies a protocol's content: a program's hash, or the build folder of a compiled protocol. */
function contentOf({ program, built }: Protocol): string | undefined {
  return program?.key ?? built;
}

/**
 * Whether the name means a user's protocol folder. A folder with a built-in name counts only if it has a protocol.ts,
 * because `hearsay run bitcoin --out bitcoin` leaves a folder of results with such a name.
 */
function isUserProtocolFolder(name: string): boolean {
  if (!isFolder(name)) return false;
  return !isShipped(name) || existsSync(join(name, "protocol.ts"));
}

/**
 * Loads a single protocol. `load`, `workload` and `mix` mean the same as in `openSuite`, which has another order.
 * @param name a built-in protocol, or the path of a protocol folder or a program
 * @param mixLabel the flag or setting that `mix` came from, for error messages
 */
export async function openProtocol(
  name: string,
  load = loadProtocol,
  workload?: WorkloadChoice,
  mix: readonly string[] = [],
  mixLabel?: string,
): Promise<Protocol> {
  const isModel = existsSync(name) ? existsSync(join(name, "protocol.ts")) : isShipped(name);
  if (workload !== undefined && isModel)
    throw new InputError(`a workload needs your own program or node, but ${name} is a model`);
  if (isProgramFile(name) || workload !== undefined)
    return (await import("../optional/own-code/run/own-program.js")).loadProgram(
      name,
      mix,
      mixLabel,
      workload,
    );
  if (isUserProtocolFolder(name)) return load(name);
  if (isScript(name)) throw new InputError(`${pathLabel(name)}: ${SCRIPT_IS_NO_NODE}`);
  if (isPath(name) || (existsSync(name) && !isShipped(name))) {
    // Throws a more specific error if the path is missing or unreadable.
    reading(pathLabel(name), () => statSync(name));
    throw new InputError(
      `${pathLabel(name)} is neither a protocol folder nor a program (node.wasm)`,
    );
  }
  const ids = protocols.map(({ id }) => id);
  return findProtocol(checkChoice("PROTOCOL", name, ids))!;
}
