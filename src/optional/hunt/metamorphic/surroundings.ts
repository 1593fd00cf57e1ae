/**
 * Metamorphic tests of network conditions and faults (a protocol's "surroundings"). They check that:
 * - each network or fault setting changes the result, is refused, or gets a note that says it has no effect
 * - the share of lost datagrams matches the configured loss
 * - duplicated messages reach the protocol's code
 * - no message arrives sooner than its size and bandwidth allow
 */
import type { Protocol } from "../../../protocols/protocol.js";
import { InputError } from "../../../shared/errors.js";
import { FAULTS } from "../../../shared/fault-kinds.js";
import { sum } from "../../../shared/statistics/sum.js";
import type { TrialResult } from "../../../simulator/engine/trial-run.js";
import { watchDeliveries, type Deliveries } from "../../microscope/recorder/deliveries.js";
import { scenarioOf } from "../../../simulator/scenario/resolve.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import type { ScenarioSettings } from "../../../simulator/scenario/schema.js";
import { idleSettings } from "../../../runs/idle-settings.js";
import { EFFECT_NAMES, EFFECTS } from "../../../simulator/settings/faults.js";

type Settings = Partial<ScenarioSettings>;

export interface BrokenSurrounding {
  readonly difference: string;
  readonly settings: Settings;
}

/** Runs the first trial of a scenario. */
export type RunFirst = (scenario: Scenario) => Promise<TrialResult>;

/** Runs a trial and observes each delivery. Its second argument gives the shortest allowed delay for a message size. */
type Watch = typeof watchDeliveries;

const noMinimumDelay = (): number => 0;

const NODES = 24;
const ROUNDS = 30;
const LATENCY_MS = 20;
const LOSS = 0.3;
const DUPLICATES = 0.5;
/** With this many messages, at least one duplicate is virtually certain. */
const MESSAGES_FOR_DUPLICATE = 40;
/** A result may stay the same by chance, but not with this many seeds. */
const SEEDS = 3;
/** Standard errors by which the share of lost datagrams may differ from the loss that was set. */
const STANDARD_ERRORS_MAX = 5;
/** The transmission time of a typical message on the slow link in `findEarlyMessage`. */
const SLOW_TRANSMISSION_MS = 200;

/** A fault that hits half of the nodes from the start of the trial. */
const HALF_OF_NODES = { from: 0, share: 0.5 };
/** Lets messages wait for a slow link instead of being dropped. */
const LONG_QUEUE = { queueMs: 60_000 };
/** Blocks nothing, but makes the engine count `departures`: the messages that got past loss to their sender's link. */
const EMPTY_PARTITION = { from: 0, share: 0 };

type Surrounding = Pick<Settings, "network" | "environment">;

/** Surroundings that are severe enough to affect any protocol that sends messages, by their name in a report. */
const SURROUNDINGS: Readonly<Record<string, Surrounding>> = {
  loss: { network: { lossRatio: LOSS } },
  ...exampleOutages(),
  churn: { environment: { churn: { law: "exponential", session: 5, downtime: 5 } } },
  "a partition": { environment: { partitions: [HALF_OF_NODES] } },
  "a one-way partition": {
    environment: { partitions: [{ ...HALF_OF_NODES, direction: "out" }] },
  },
  "a datagram partition": {
    environment: { partitions: [{ ...HALF_OF_NODES, transport: "datagrams" }] },
  },
  "an uplink": { environment: { ...LONG_QUEUE, uplinkKbps: 0.5 } },
  "a downlink": { environment: { ...LONG_QUEUE, downlinkKbps: 0.5 } },
  "a handshake": { environment: { connections: "new", handshakeRtts: 20 } },
};

/** An outage can have various effects on its nodes. Builds one outage for each effect that has example settings. */
function exampleOutages(): Record<string, Surrounding> {
  const outages: Record<string, Surrounding> = {};
  for (const effect of EFFECT_NAMES) {
    const { example } = EFFECTS[effect];
    if (example === undefined) continue;
    const [singularName] = FAULTS[effect].words;
    outages[`a ${singularName}`] = {
      environment: { outages: [{ ...HALF_OF_NODES, effect, ...example }] },
    };
  }
  return outages;
}

/** @returns the first test that the protocol fails with its default parameters */
export async function brokenSurrounding(
  protocol: Protocol,
  seed: number,
  run: RunFirst,
  watch: Watch = watchDeliveries,
): Promise<BrokenSurrounding | undefined> {
  for (const clock of protocol.clocks) {
    const latency =
      clock === "event" ? ({ latency: "constant", latencyMs: LATENCY_MS } as const) : {};
    const base: Settings = {
      protocol: protocol.id,
      nodes: NODES,
      seed,
      trials: 1,
      observe: false,
      network: latency,
      clock: { kind: clock },
      stop: { maxRounds: ROUNDS },
    };
    const trials = new Trials(base, run);
    const faultless = await trials.with({ environment: { partitions: [EMPTY_PARTITION] } });
    if (faultless === undefined || messagesOf(faultless.result) === 0) continue;
    const broken =
      (await findIdleSurrounding(trials)) ??
      (await findWrongLoss(trials, faultless, watch)) ??
      (await findMissingDuplicates(trials, watch)) ??
      (await findEarlyMessage(trials, faultless, watch));
    if (broken !== undefined) return broken;
  }
  return undefined;
}

interface Trial {
  readonly settings: Settings;
  readonly scenario: Scenario;
  readonly result: TrialResult;
}

/** Runs variations of one base scenario. */
class Trials {
  readonly #base: Settings;
  readonly #run: RunFirst;
  readonly #digests: (string | undefined)[] = [];

  constructor(base: Settings, run: RunFirst) {
    this.#base = base;
    this.#run = run;
  }

  /**
   * Runs the base scenario with added settings.
   * @param seedOffset added to the seed
   * @returns undefined when the settings are refused
   */
  async with(added: Settings, seedOffset = 0): Promise<Trial | undefined> {
    const trial = await this.scenarioWith(added, seedOffset);
    return (
      trial && unlessRefused(async () => ({ ...trial, result: await this.#run(trial.scenario) }))
    );
  }

  /** Like `with`, but only builds the scenario. */
  scenarioWith(added: Settings, seedOffset = 0): Promise<Omit<Trial, "result"> | undefined> {
    const { network, seed = 0 } = this.#base;
    const settings = {
      ...this.#base,
      ...added,
      network: { ...network, ...added.network },
      seed: seed + seedOffset,
    };
    return unlessRefused(async () => ({
      settings,
      scenario: await scenarioOf(settings),
    }));
  }

  /** The cached digest (a hash of the final state) of the unchanged base scenario. */
  async baseDigest(seedOffset: number): Promise<string | undefined> {
    return (this.#digests[seedOffset] ??= (await this.with({}, seedOffset))?.result.digest);
  }
}

/** All messages that were sent: those with data (`sent`), and those that ask for it. */
function messagesOf({ series }: TrialResult): number {
  return sum(series.sent) + sum(series.requests);
}

/** Finds a surrounding that changes the result for none of the seeds, although no note says that it has no effect. */
async function findIdleSurrounding(trials: Trials): Promise<BrokenSurrounding | undefined> {
  for (const [name, added] of Object.entries(SURROUNDINGS)) {
    // The surrounding passes (`break`) at the first seed with a refusal, a note or an effect. It fails if none has one.
    for (let seedOffset = 0; seedOffset < SEEDS; seedOffset++) {
      const trial = await trials.with(added, seedOffset);
      if (trial === undefined) break; // The protocol refuses this surrounding.
      const hasNote = idleSettings(trial.scenario, trial.result).length > 0;
      if (hasNote) break;
      const hasEffect = trial.result.digest !== (await trials.baseDigest(seedOffset));
      if (hasEffect) break;
      const hasTriedAllSeeds = seedOffset === SEEDS - 1;
      if (hasTriedAllSeeds)
        return {
          difference: `the result with ${name} is the same as without it, and no note explains why`,
          settings: trial.settings,
        };
    }
  }
  return undefined;
}

/** Checks that the share of lost datagrams matches LOSS. `faultless` is a trial with only EMPTY_PARTITION. */
async function findWrongLoss(
  trials: Trials,
  faultless: Trial,
  watch: Watch,
): Promise<BrokenSurrounding | undefined> {
  // Keep EMPTY_PARTITION, so that the lossy trial counts its departures too.
  const lossy = { environment: faultless.settings.environment, network: { lossRatio: LOSS } };
  const trial = await trials.scenarioWith(lossy);
  if (trial === undefined) return undefined;
  // There are two ways to count lost datagrams. The engine's counters are better, because they also catch silent drops.
  // They are usable only if, without loss, every sent message departs, as a datagram or over a connection.
  const { datagrams, connected } = faultless.result.departures!;
  const countersAddUp = datagrams + connected === messagesOf(faultless.result);
  const { sent, survived } = countersAddUp
    ? countedDatagrams((await trials.with(lossy))?.result)
    : watchedDatagrams(await watch(trial.scenario, noMinimumDelay));
  if (sent === 0) return undefined;
  const lostShare = 1 - survived / sent;
  // A message with both the rumor and a request is counted twice but lost as one, which may double the variance.
  const standardError = Math.sqrt((2 * LOSS * (1 - LOSS)) / sent);
  if (Math.abs(lostShare - LOSS) <= STANDARD_ERRORS_MAX * standardError) return undefined;
  return {
    difference: `${Math.round(100 * lostShare)} % of the datagrams are lost, not ${100 * LOSS} %`,
    settings: trial.settings,
  };
}

/** The number of datagrams sent, and the number that survived loss. */
type Datagrams = Readonly<Record<"sent" | "survived", number>>;

/** Messages over connections are exempt from datagram loss, so all other sent messages are datagrams. */
function countedDatagrams(result: TrialResult | undefined): Datagrams {
  if (result === undefined) return { sent: 0, survived: 0 };
  const { datagrams: survived, connected } = result.departures!;
  return { sent: messagesOf(result) - connected, survived };
}

function watchedDatagrams({ datagrams: survived, lost }: Deliveries): Datagrams {
  return { sent: survived + lost, survived };
}

/** Checks that duplicates are delivered. A protocol may ignore them, so comparing results would not show this. */
async function findMissingDuplicates(
  trials: Trials,
  watch: Watch,
): Promise<BrokenSurrounding | undefined> {
  const trial = await trials.scenarioWith({
    environment: { duplicateRatio: DUPLICATES, duplicated: "all" },
  });
  if (trial === undefined) return undefined;
  const { count, duplicates } = await watch(trial.scenario, noMinimumDelay);
  if (duplicates > 0 || count < MESSAGES_FOR_DUPLICATE) return undefined;
  const difference = `none of the ${count} messages arrives twice, but ${100 * DUPLICATES} % of them should`;
  return { difference, settings: trial.settings };
}

/** Finds a message that arrives sooner than a slow uplink or downlink allows. */
async function findEarlyMessage(
  trials: Trials,
  { scenario, result }: Trial,
  watch: Watch,
): Promise<BrokenSurrounding | undefined> {
  const { rumor: rumorBytes } = scenario.protocol.wireBytes(scenario.parameters);
  const { datagrams, connected, bytes } = result.departures!;
  const meanBytes = bytes / (datagrams + connected) || 0; // 0 if no message departed.
  const typicalBytes = Math.max(1, rumorBytes, meanBytes);
  const kbps = (8 * typicalBytes) / SLOW_TRANSMISSION_MS; // One kbit/s is one bit per ms.
  for (const link of ["uplinkKbps", "downlinkKbps"]) {
    const slowed = await trials.scenarioWith({ environment: { ...LONG_QUEUE, [link]: kbps } });
    if (slowed === undefined) continue;
    const { early } = await watch(slowed.scenario, (size) => LATENCY_MS + (8 * size) / kbps);
    if (early === undefined) continue;
    return {
      difference: `a message of ${early.bytes} bytes arrives after ${early.ms} ms, but its link needs ${Math.round(early.neededMs)} ms`,
      settings: slowed.settings,
    };
  }
  return undefined;
}

/** Returns undefined when the settings are refused. */
export async function unlessRefused<T>(work: () => Promise<T>): Promise<T | undefined> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
