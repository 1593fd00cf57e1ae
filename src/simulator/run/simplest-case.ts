/** Finds the simplest case that still breaks a law, by removing faults, settings and nodes that it does not need. */
import { InputError } from "../../shared/errors.js";
import type { ScenarioSettings } from "../scenario/schema.js";

type Settings = Partial<ScenarioSettings>;

export interface BrokenCase {
  readonly law: string;
  readonly settings: Settings;
}

/** Each try runs up to three trials. */
const TRIES_MAX = 60;
const NODES_MIN = 3;

/** Settings that have an effect only together. */
const NETWORK: readonly (readonly string[])[] = [
  ["latency", "latencyMsMin", "latencyMsMax"],
  ["topology", "degree"],
  ["lossRatio"],
];

/** @param run returns which law a case breaks, if any */
export async function simplestCase<Case extends BrokenCase>(
  first: Case,
  runTrial: (settings: Settings) => Promise<Case | undefined>,
): Promise<Case> {
  let simplest = first;
  let tries = 0;
  for (let found = true; found;) {
    found = false;
    for (const settings of simplerSettings(simplest.settings)) {
      if (tries++ === TRIES_MAX) return simplest;
      const simpler = await runTrial(settings).catch(onlyRefused);
      if (simpler === undefined || nameOf(simpler) !== nameOf(first)) continue;
      simplest = simpler;
      found = true;
      break;
    }
  }
  return simplest;
}

/** The remaining settings may not be valid together. */
function onlyRefused(error: unknown): undefined {
  if (!(error instanceof InputError)) throw error;
}

/** The law without the node and the time. */
const nameOf = ({ law }: BrokenCase): string => law.replace(/\d+/g, "");

/** Variants with fewer settings or fewer nodes. Those that make the case easier to understand come first. */
function* simplerSettings(settings: Settings): Generator<Settings> {
  const { environment, network, parameters } = settings;
  const nodes = Number(settings.nodes);
  if (environment !== undefined) yield without(settings, ["environment"]);
  for (const key of Object.keys(environment ?? {})) {
    yield { ...settings, environment: without(environment!, [key]) };
  }
  for (const fewer of [Math.ceil(nodes / 4), Math.ceil(nodes / 2), nodes - 1]) {
    if (fewer >= NODES_MIN && fewer < nodes) yield { ...settings, nodes: fewer };
  }
  for (const keys of NETWORK.filter(([key]) => key! in (network ?? {}))) {
    yield { ...settings, network: without(network!, keys) };
  }
  for (const key of Object.keys(parameters ?? {})) {
    yield { ...settings, parameters: without(parameters!, [key]) };
  }
}

const without = <T extends object>(values: T, keys: readonly string[]): T =>
  Object.fromEntries(Object.entries(values).filter(([key]) => !keys.includes(key))) as T;
