/** Generates the random cases of `hearsay check`, which have only mild faults, and simplifies a case that fails. */
import type { ParameterSpec, Protocol } from "../../../protocols/protocol.js";
import type { Case } from "../records/record.js";
import type { SeededStream } from "../../../shared/seeded.js";
import type { PlainSettings } from "../../../simulator/scenario/schema.js";

/** A shard is a block of nodes that one worker runs. Up to this size there is only one, so invariants see all state. */
const ONE_SHARD_NODES_MAX = 1000;
/** The size limit for clusters that are split across workers. */
const SEVERAL_SHARDS_NODES_MAX = 5000;
/** In a small cluster, each fault hits much of the state. */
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
  const nodes = randomSize(protocol, stream);
  const prefersEventClock = stream.pick([false, false, true]) || !protocol.clocks.includes("round");
  const usesEventClock = prefersEventClock && protocol.clocks.includes("event");
  const faults = randomFaults(protocol, stream);
  const parameters = randomParameters(protocol, stream);
  const lossRatio = stream.pick([0, 0, 0.1, 0.5]);
  return {
    protocol: protocol.id,
    nodes,
    seed: stream.nextU32() >>> 1,
    trials: 1,
    parameters,
    network: randomNetwork(usesEventClock, lossRatio, stream),
    ...(Object.keys(faults).length === 0 ? {} : { environment: faults }),
    stop: { maxRounds: ROUNDS },
  };
}

/** Programs always get a small cluster, and models with invariants get one in two cases of three. */
function randomSize(protocol: Protocol, stream: SeededStream): number {
  const nodesMax = stream.pick([
    ONE_SHARD_NODES_MAX,
    ONE_SHARD_NODES_MAX,
    ONE_SHARD_NODES_MAX,
    SEVERAL_SHARDS_NODES_MAX,
  ]);
  const isProgram = protocol.program !== undefined;
  // `never` has the invariants of single nodes, and `always` those of the cluster.
  const hasInvariants = (protocol.never ?? protocol.always) !== undefined;
  const isSmall = isProgram || (hasInvariants && stream.pick([true, true, false]));
  if (isSmall) return SMALL_NODES.min + stream.below(SMALL_NODES.max - SMALL_NODES.min + 1);
  const sizeRange = stream.pick([20, 200, nodesMax - USUAL_NODES_MIN]);
  return USUAL_NODES_MIN + stream.below(sizeRange);
}

/** The `environment` setting of a case. Times are in rounds, and `share` is the fraction of nodes that a fault hits. */
function randomFaults({ program }: Protocol, stream: SeededStream) {
  const from = 1 + stream.below(6);
  // Whether a node's state survives an outage.
  const state = program === undefined ? stream.pick(["kept", "lost"] as const) : "lost";
  const spans = [0, 3, 6, 9].map((later) => {
    return { from: from + later, until: from + later + 2, share: 0.3 };
  });
  return stream.pick([
    {},
    { duplicateRatio: 0.2 },
    { outages: [{ from, until: from + 5, share: 0.3, state }] },
    { churn: { law: "weibull", session: 9, downtime: 3, shape: 0.6, state } as const },
    { partitions: spans },
    { partitions: spans, outages: spans.map((span) => ({ ...span, state })) },
  ]);
}

function randomNetwork(
  usesEventClock: boolean,
  lossRatio: number,
  stream: SeededStream,
): NonNullable<PlainSettings["network"]> {
  const topology = stream.pick([
    {},
    {},
    { topology: "k-out", degree: 4 },
    { topology: "ring", degree: 2 },
  ] as const);
  // Setting a latency selects the event clock.
  const latency = usesEventClock
    ? ({ latency: "uniform", latencyMsMin: stream.pick([1, 10]), latencyMsMax: 80 } as const)
    : {};
  const loss = lossRatio === 0 ? {} : { lossRatio };
  return { ...topology, ...latency, ...loss };
}

/** Random values for some parameters. Those that keep their default are left out. */
function randomParameters(
  { program, parameters }: Protocol,
  stream: SeededStream,
): Record<string, number> {
  // Only the author of a program knows its valid values.
  if (program !== undefined) return {};
  const changed = Object.entries(parameters)
    .map(([name, spec]) => [name, randomValue(spec, stream)] as const)
    .filter(([name, value]) => value !== parameters[name]!.default);
  return Object.fromEntries(changed);
}

function randomValue(spec: ParameterSpec, stream: SeededStream): number {
  const { min, max, integer } = spec;
  if (stream.below(2) === 0) return spec.default;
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
