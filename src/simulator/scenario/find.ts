/**
 * Finds the scenario that a name on the command line means: a built-in scenario, a protocol with its defaults, or a
 * file.
 */
import { readdirSync } from "node:fs";
import { basename, extname, join } from "node:path";
import { isFile } from "../../shared/paths.js";
import { packageRoot } from "../../shared/artifacts.js";
import { meantName, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { Protocol } from "../../protocols/protocol.js";
import { protocols } from "../../protocols/registry.js";
import { capitalised } from "../../shared/capital.js";
import { OVERLAY_TOPOLOGIES } from "../../shared/random-graphs.js";
import { PRESETS, SYSTEM_PRESETS } from "./presets.js";
import { isPath, isScript, loadSuite, SCENARIO_EXTENSIONS, type LoadedSuite } from "./load.js";

/** Folder of the scenarios that ship with the package. */
const builtinFolder = join(packageRoot, "bench", "scenarios");

/** Names of the built-in scenarios, in alphabetical order. */
export function builtinNames(): string[] {
  return readdirSync(builtinFolder)
    .filter((file) => extname(file) === ".yaml")
    .map((file) => basename(file, ".yaml"))
    .sort();
}

/** Loads a built-in scenario. Messages use its file name without the folder. */
export async function loadBuiltin(name: string): Promise<LoadedSuite> {
  const suite = await loadSuite(join(builtinFolder, `${name}.yaml`));
  const scenarios = suite.scenarios.map((layer) => ({ ...layer, isShipped: true }));
  return { ...suite, scenarios, isBuiltin: true };
}

/** Whether the name is that of a built-in scenario, protocol or system preset. */
export function isShipped(name: string): boolean {
  return (
    builtinNames().includes(name) ||
    protocols.some(({ id }) => id === name) ||
    SYSTEM_PRESETS.includes(name)
  );
}

/** One run of a protocol with its defaults. */
export function suiteOf({ id, title }: Protocol): LoadedSuite {
  const settings = { name: id, protocol: id, title };
  return { name: id, title, scenarios: [{ settings, label: (field) => field }] };
}

/**
 * @param name a built-in scenario, a protocol id, a preset of a system, or the path of a scenario file, tried in this order
 * @throws InputError with the nearest name
 */
export async function findSuite(name: string): Promise<LoadedSuite> {
  const builtins = builtinNames();
  if (builtins.includes(name)) return loadBuiltin(name);
  const protocol = protocols.find(({ id }) => id === name);
  if (protocol !== undefined) return suiteOf(protocol);
  // The preset of a system also contains its protocol.
  const system = SYSTEM_PRESETS.includes(name) ? PRESETS[name] : undefined;
  if (system !== undefined) {
    const { usualNodes: nodes } = system;
    const settings = { name, preset: name, title: name, ...(nodes === undefined ? {} : { nodes }) };
    return {
      name,
      title: capitalised(system.summary),
      shortTitle: capitalised(system.summary.split(": ")[0]!),
      scenarios: [{ settings, label: (field) => field }],
    };
  }
  const looksLikeFile =
    isPath(name) ||
    isScript(name) ||
    (SCENARIO_EXTENSIONS as readonly string[]).includes(extname(name));
  if (looksLikeFile || isFile(name)) return loadSuite(name);
  if ((OVERLAY_TOPOLOGIES as readonly string[]).includes(name)) {
    throw new InputError(`${name} is a network: hearsay run push-pull --network ${name}`);
  }
  throw new InputError(
    "SCENARIO must be a built-in scenario, a protocol, a system preset " +
      `(see hearsay list) or a file, got ${shown(name)}${suggestionsFor(name, builtins)}`,
  );
}

/**
 * A hint for an unknown name. Lists the names that extend it ("consul" gives consul-lan) and the presets whose summary
 * mentions it. With fewer than two of these, suggests the nearest name instead.
 */
function suggestionsFor(name: string, builtins: readonly string[]): string {
  // Some presets and scenarios have the same name.
  const known = [...new Set([...SYSTEM_PRESETS, ...builtins, ...protocols.map(({ id }) => id)])];
  const word = name.toLowerCase();
  const mentions = (each: string): boolean =>
    word.length >= WORD_CHARS_MIN &&
    (PRESETS[each]?.summary.toLowerCase().split(/\W+/).includes(word) ?? false);
  const related = known.filter((each) => each.startsWith(`${word}-`) || mentions(each));
  return related.length < 2 ? meantName(name, known) : `; there are ${related.join(", ")}`;
}

/** Shorter words, such as "for", occur in too many summaries. */
const WORD_CHARS_MIN = 4;
