/** Generates and simplifies the cases of plain `hearsay check`. */
import type { ParameterSpec, Protocol } from "../../protocols/protocol.js";
import type { Case } from "../../records/hunt/record.js";
import type { SeededStream } from "../../shared/seeded.js";
import type { PlainSettings } from "../scenario/schema.js";

/** The size limit for single-shard clusters, where a property sees all state. */
const NODES_MAX = 1000;
/** The size limit for clusters that are split across workers. */
const SHARED_NODES_MAX = 5000;
/** Protocols with properties of their own are tried on small clusters, where each fault hits much of the state. */
const SMALL_NODES = { min: 5, max: 13 } as const;
const USUAL_NODES_MIN = 12;
const ROUNDS = 40;
/** A changed parameter is at most this far above its minimum. Large values take time and find no more errors. */
const PARAMETER_REACH = 8;
/** The smallest cluster to which a case shrinks. */
const NODES_MIN = 3;

/** Settings that have an effect only together. */
const NETWORK_SETTING_GROUPS: readonly (readonly string[])[] = [
  ["latency", "latencyMsMin", "latencyMsMax"],
  ["topology", "degree"],
  ["lossRatio"],
];

/** Settings of one case. They depend only on its own random stream. */
export function randomSettings(protocol: Protocol, stream: SeededStream): PlainSettings {
  // Most cases have one shard. Every fourth case has several, so that workers share the nodes.
  const nodesMax = stream.pick([NODES_MAX, NODES_MAX, NODES_MAX, SHARED_NODES_MAX]);
  const isProgram = protocol.program !== undefined;
  const hasInvariants = (protocol.never ?? protocol.always) !== undefined;
  const isSmall = isProgram || (hasInvariants && stream.pick([true, true, false]));
  const nodes = isSmall
    ? SMALL_NODES.min + stream.below(SMALL_NODES.max - SMALL_NODES.min + 1)
    : USUAL_NODES_MIN + stream.below(stream.pick([20, 200, nodesMax - USUAL_NODES_MIN]));
  const prefersEventClock = stream.pick([false, false, true]) || !protocol.clocks.includes("round");
  const usesEventClock = prefersEventClock && protocol.clocks.includes("event");
  // When the faults begin, and whether a node's state survives an outage.
  const from = 1 + stream.below(6);
  const state = isProgram ? "lost" : stream.pick(["kept", "lost"] as const);
  const spans = [0, 3, 6, 9].map((later) => {
    return { from: from + later, until: from + later + 2, share: 0.3 };
  });
  const faults = stream.pick([
    {},
    { duplicateRatio: 0.2 },
    { outages: [{ from, until: from + 5, share: 0.3, state }] },
    { churn: { law: "weibull", session: 9, downtime: 3, shape: 0.6, state } as const },
    { partitions: spans },
    { partitions: spans, outages: spans.map((span) => ({ ...span, state })) },
  ]);
  // Only the author of a program knows the valid settings.
  const changedParameters = Object.entries(isProgram ? {} : protocol.parameters)
    .map(([name, spec]) => [name, randomValue(spec, stream)] as const)
    .filter(([name, value]) => value !== protocol.parameters[name]!.default);
  const lossRatio = stream.pick([0, 0, 0.1, 0.5]);
  return {
    protocol: protocol.id,
    nodes,
    seed: stream.nextU32() >>> 1,
    trials: 1,
    parameters: Object.fromEntries(changedParameters),
    network: {
      ...stream.pick([
        {},
        {},
        { topology: "k-out", degree: 4 },
        { topology: "ring", degree: 2 },
      ] as const),
      ...(usesEventClock
        ? { latency: "uniform", latencyMsMin: stream.pick([1, 10]), latencyMsMax: 80 }
        : {}),
      ...(lossRatio === 0 ? {} : { lossRatio }),
    },
    ...(Object.keys(faults).length === 0 ? {} : { environment: faults }),
    stop: { maxRounds: ROUNDS },
  };
}

function randomValue(spec: ParameterSpec, stream: SeededStream): number {
  const { min, max, integer, default: preset } = spec;
  if (stream.below(2) === 0) return preset;
  const upper = Math.min(max, min + PARAMETER_REACH);
  return integer
    ? min + stream.below(upper - min + 1)
    : min + ((upper - min) * stream.below(1000)) / 1000;
}

/** Variants with fewer settings or fewer nodes. Those that make the case easier to understand come first. */
export function* fewerSettings(current: Case): Generator<Case> {
  const { nodes, settings } = current;
  const { environment, network = {}, parameters = {} } = settings as PlainSettings;
  const changed = (part: PlainSettings): Case => ({
    ...current,
    settings: { ...settings, ...part },
  });
  if (environment !== undefined) yield { ...current, settings: without(settings, ["environment"]) };
  for (const key of Object.keys(environment ?? {}))
    yield changed({ environment: without(environment!, [key]) });
  for (const fewer of [Math.ceil(nodes / 4), Math.ceil(nodes / 2), nodes - 1])
    if (fewer >= NODES_MIN) yield { ...current, nodes: fewer };
  for (const keys of NETWORK_SETTING_GROUPS) yield changed({ network: without(network, keys) });
  for (const key of Object.keys(parameters))
    yield changed({ parameters: without(parameters, [key]) });
}

const without = <T extends object>(values: T, keys: readonly string[]): T =>
  Object.fromEntries(Object.entries(values).filter(([key]) => !keys.includes(key))) as T;
