/**
 * Suggests remedies for a trial that does not fit into memory. It changes one setting at a time,
 * and lists those that make the trial fit. Like planning, it allocates no trial memory.
 */
import { InputError } from "../../../shared/errors.js";
import { MEMORY_LIMIT_BYTES } from "../../../shared/memory/layout.js";
import type { Environment, Latency, Network, Topology } from "../../network/network.js";
import type { ParameterSpec } from "../../../protocols/protocol.js";
import { formatNodes } from "../../../shared/units.js";
import type { TrialSettings } from "../../scenario/scenario.js";
import { has } from "../environment/effects.js";

/** The maximum number of remedies to list, besides reducing the node count. */
const OTHER_REMEDIES_MAX = 3;
/** A value is halved or doubled at most this many times. */
const STEPS_MAX = 32;

type Fits = (changed: Partial<TrialSettings>) => boolean;

/**
 * @param bytesOf computes the memory that a trial needs with the given settings
 * @returns suggestions such as "--nodes 6e6", "--set columns=64" or "shorter pauses"
 */
export function findRemedies(
  given: TrialSettings,
  bytesOf: (changed: TrialSettings) => number,
): string[] {
  const { network, tableBytes } = withOneDelay(given.network);
  const settings = { ...given, network };
  const fits: Fits = (changed) => {
    try {
      return bytesOf({ ...settings, ...changed }) + tableBytes <= MEMORY_LIMIT_BYTES;
    } catch (error) {
      // A value that conflicts with the other settings is not a remedy.
      if (error instanceof InputError) return false;
      throw error;
    }
  };
  const nodes = nodesThatFit(settings, fits);
  const others: string[] = [];
  for (const remedy of otherRemedies(settings, fits)) {
    others.push(remedy);
    if (others.length === OTHER_REMEDIES_MAX) break;
  }
  return [...(nodes === undefined ? [] : [`--nodes ${formatNodes(nodes)}`]), ...others];
}

/**
 * Replaces per-edge delays with their maximum, because converting them all can take a second per candidate plan.
 * @returns the simplified network, and the bytes of the u16 delay table that its plans leave out
 */
function withOneDelay(network: Network): { network: Network; tableBytes: number } {
  const { latency, topology } = network;
  const delays = topology.kind === "graph" ? topology.csr.latencyMs : undefined;
  if (latency.kind !== "edge" || delays === undefined) return { network, tableBytes: 0 };
  let ms = 0;
  for (const delay of delays) if (delay > ms) ms = delay;
  return {
    network: { ...network, latency: { kind: "constant", ms } },
    tableBytes: 2 * delays.length,
  };
}

/**
 * The largest node count with one significant digit (such as 6e6) that fits. Memory is not linear in nodes, so each
 * count is planned.
 */
function nodesThatFit(settings: TrialSettings, fits: Fits): number | undefined {
  const { nodes, network, protocol } = settings;
  // With fewer nodes, a run may be traced (`observe`) by default, which can take more memory. So plan each count with
  // tracing on. Only a rumor that has the one-bit-per-node fast path keeps its current setting.
  const hasBitPath = protocol.bitRounds !== undefined;
  const observe = settings.observe || !hasBitPath;
  for (let power = 10 ** Math.floor(Math.log10(nodes)); power >= 1; power /= 10) {
    for (let digit = 9; digit >= 1; digit--) {
      const fewer = digit * power;
      if (fewer >= nodes || fewer < 2) continue;
      const topology = shrunkTopology(network.topology, fewer);
      if (fits({ nodes: fewer, observe, network: { ...network, topology } })) return fewer;
    }
  }
  return undefined;
}

/** A graph of fewer nodes with the same mean degree. Only its sizes are valid. */
function shrunkTopology(topology: Topology, nodes: number): Topology {
  if (topology.kind === "complete") return { kind: "complete", nodes };
  const { csr, views } = topology;
  const edges = Math.ceil((csr.targets.length / topology.nodes) * nodes);
  const offsets = csr.offsets.subarray(0, nodes + 1);
  return {
    kind: "graph",
    nodes,
    csr: { ...csr, offsets, targets: csr.targets.subarray(0, edges) },
    ...(views === undefined ? {} : { views }),
  };
}

function* otherRemedies(settings: TrialSettings, fits: Fits): Generator<string> {
  const { network, protocol, parameters } = settings;
  const changesByRemedy: Readonly<Record<string, Partial<TrialSettings>>> = {
    "--no-observe": { observe: false },
    "--workers 1": { workers: 1 },
    "shorter pauses": { network: withoutPauses(network) },
    "a shorter latency": { network: { ...network, latency: withoutDelay(network.latency) } },
    ...(mayRunRounds(settings) ? { "--latency round": inRounds(settings) } : {}),
  };
  for (const [remedy, changed] of Object.entries(changesByRemedy)) if (fits(changed)) yield remedy;
  for (const [name, spec] of Object.entries(protocol.parameters)) {
    const value = nearestFitting(spec, parameters[name]!, (tried) => {
      const changed = { ...parameters, [name]: tried };
      // Another period needs another clock, whose memory is not known here.
      const hasSamePeriod = protocol.periodMs?.(changed) === protocol.periodMs?.(parameters);
      return hasSamePeriod && fits({ parameters: changed });
    });
    if (value !== undefined) yield `--set ${name}=${value}`;
  }
}

function withoutPauses(network: Network): Network {
  const { environment } = network;
  if (environment === undefined) return network;
  const outages = environment.outages.filter((each) => !has(each, "holdsMessages"));
  return { ...network, environment: { ...environment, outages } satisfies Environment };
}

/** Sets all delays to zero. Node positions are kept, because they need memory regardless. */
function withoutDelay(latency: Latency): Latency {
  if (latency.kind !== "distance") return { kind: "constant", ms: 0 };
  return { ...latency, delayMsByDot: new Float64Array(latency.delayMsByDot.length) };
}

/** The round clock supports no environment and no selection of peers. */
function mayRunRounds({ protocol, clock, network }: TrialSettings): boolean {
  const isPlain = network.environment === undefined && network.selection === undefined;
  return protocol.clocks.includes("round") && clock.kind === "event" && isPlain;
}

function inRounds({ network, clock, protocol }: TrialSettings): Partial<TrialSettings> {
  return {
    network: { ...network, latency: { kind: "round" } },
    clock: { ...clock, kind: "round", tickMs: 0, periodTicks: protocol.roundTicks },
  };
}

/** Halves or doubles a parameter's value until the trial fits. Returns undefined if no value fits. */
function nearestFitting(
  { min, max, integer, choices, distinctPeers }: ParameterSpec,
  value: number,
  fits: (value: number) => boolean,
): number | undefined {
  // If neither end of the range fits, the search is skipped. That is the usual case, as few parameters affect memory.
  // A parameter that counts distinct peers is only ever lowered.
  const limits = distinctPeers === true ? [min] : [min, max];
  const fittingLimit = limits.find(fits);
  if (fittingLimit === undefined || choices !== undefined || value === 0) return undefined;
  // Move towards the end that fits, and fall back on that end itself.
  const factor = fittingLimit < value ? 0.5 : 2;
  for (let step = 1; step <= STEPS_MAX; step++) {
    const tried = value * factor ** step;
    if (tried <= min || tried >= max) break;
    const candidate = integer ? Math.floor(tried) : tried;
    if (fits(candidate)) return candidate;
  }
  return fittingLimit;
}
