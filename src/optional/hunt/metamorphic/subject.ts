/**
 * Runs the protocol under test (the "subject") in small scenarios for metamorphic testing. A metamorphic relation makes
 * a change that should be harmless, and checks that the results still agree.
 */
import type { Protocol } from "../../../protocols/protocol.js";
import { TrialFailure } from "../../../shared/errors.js";
import type { Metrics } from "../../../simulator/metrics/counts.js";
import { scenarioOf } from "../../../simulator/scenario/resolve.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import type { ScenarioSettings } from "../../../simulator/scenario/schema.js";
import type { FinishedTrial } from "../../../workers/jobs.js";
import { unlessRefused } from "./surroundings.js";
import { rawTrialRecord } from "../../../runs/trial-record.js";

export type Settings = Partial<ScenarioSettings>;

/** Runs all trials of a scenario in order, on one memory. */
export type RunAll = (scenario: Scenario) => Promise<FinishedTrial[]>;

export interface Trial {
  readonly result: FinishedTrial;
  readonly metrics: Metrics;
}

export interface Run {
  readonly settings: Settings;
  readonly scenario: Scenario;
  readonly trials: readonly Trial[];
  /** The first of `trials`. */
  readonly first: Trial;
}

/**
 * The result of testing a relation. "refused" means that the protocol accepts none of the relation's settings. If the
 * relation is "broken", `settings` are those of the changed run.
 */
export type Finding =
  | { readonly state: "held" | "refused" }
  | { readonly state: "broken"; readonly difference: string; readonly settings: Settings };

export interface Relation {
  /** What must hold, as a sentence without its full stop. */
  readonly claim: string;
  /** By default, the relation applies to every protocol and clock. */
  readonly appliesTo?: (protocol: Protocol, clock: "round" | "event") => boolean;
  readonly test: (subject: Subject) => Promise<Finding>;
}

/** A trial failed, so no relation can be tested. */
export class FailedRun extends Error {
  readonly settings: Settings;

  constructor(cause: TrialFailure, settings: Settings) {
    super(cause.message, { cause });
    this.settings = settings;
  }
}

export const HELD: Finding = { state: "held" };
export const REFUSED: Finding = { state: "refused" };

export function brokenBy({ settings }: Run, difference: string): Finding {
  return { state: "broken", difference, settings };
}

/** Few enough that a failure detector tracks every node. Otherwise faults would change which nodes are tracked. */
export const NODES = 16;
export const LATENCY_MS = 40;
/** Trials last as long as the model needs, within these limits. */
const ROUNDS = { min: 40, max: 200 } as const;

export class Subject {
  readonly protocol: Protocol;
  readonly clock: "round" | "event";
  readonly seed: number;
  readonly #baseSettings: Settings;
  readonly #runAll: RunAll;

  /** @param more settings that override the defaults in every run */
  constructor(
    protocol: Protocol,
    { clock, seed, more = {} }: { clock: "round" | "event"; seed: number; more?: Settings },
    runAll: RunAll,
  ) {
    this.protocol = protocol;
    this.clock = clock;
    this.seed = seed;
    this.#runAll = runAll;
    // Only a failure detector has this parameter: the number of nodes that it tracks.
    const { subjects: trackedNodes } = protocol.parameters;
    const defaults: Settings = {
      protocol: protocol.id,
      nodes: NODES,
      seed,
      trials: 1,
      observe: false,
      parameters: trackedNodes === undefined ? {} : { subjects: Math.min(trackedNodes.max, NODES) },
      network: clock === "event" ? { latency: "constant", latencyMs: LATENCY_MS } : {},
      clock: { kind: clock },
    };
    this.#baseSettings = merged(defaults, more);
  }

  /**
   * Runs with the base settings plus `change`. The round limit defaults to what the model needs.
   * @returns undefined when the settings are refused
   */
  run(change: Settings = {}): Promise<Run | undefined> {
    return unlessRefused(async () => {
      const requested = merged(this.#baseSettings, change);
      const maxRounds = requested.stop?.maxRounds ?? enoughRounds(await scenarioOf(requested));
      const settings = merged(requested, { stop: { maxRounds } });
      const scenario = await scenarioOf(settings);
      const results = await this.#runAll(scenario).catch((error: unknown) => {
        throw error instanceof TrialFailure ? new FailedRun(error, settings) : error;
      });
      const trials = results.map((result) => {
        return { result, metrics: rawTrialRecord(scenario, result).metrics };
      });
      return { settings, scenario, trials, first: trials[0]! };
    });
  }

  /** Reruns `base` with a change, pinning its length and workload, which faults would otherwise increase. */
  runLike({ settings, scenario }: Run, change: Settings): Promise<Run | undefined> {
    // The name of the parameter that sets the size of the workload, if the protocol has one.
    const workParameter = this.protocol.timing?.work?.count;
    const parameters =
      workParameter === undefined ? {} : { [workParameter]: scenario.parameters[workParameter]! };
    return this.run(merged(merged(settings, { parameters }), change));
  }
}

function enoughRounds({ stop: { neededRounds = 0 } }: Scenario): number {
  return Math.min(ROUNDS.max, Math.max(ROUNDS.min, neededRounds));
}

/** Merges two sets of settings one level deep. `upper` takes precedence. */
function merged(lower: Settings, upper: Settings): Settings {
  const environment = { ...lower.environment, ...upper.environment };
  return {
    ...lower,
    ...upper,
    parameters: { ...lower.parameters, ...upper.parameters },
    network: { ...lower.network, ...upper.network },
    clock: { ...lower.clock, ...upper.clock },
    stop: { ...lower.stop, ...upper.stop },
    ...(Object.keys(environment).length === 0 ? {} : { environment }),
  };
}
