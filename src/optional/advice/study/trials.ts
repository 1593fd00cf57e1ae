/** Runs and caches the trials for one cluster configuration, and builds the commands that reproduce them. */
import { findProtocol } from "../../../protocols/registry.js";
import type { Loss } from "../records/record.js";
import type { TrialRecord } from "../../../records/run/record.js";
import { allWarningsOf, type Warning } from "../../../records/run/warnings.js";
import { isWithheldBy } from "../../../shared/withheld.js";
import { InputError } from "../../../shared/errors.js";
import { shellWord } from "../../../shared/shell.js";
import { summarize, WITHHELD_SUMMARY } from "../../../simulator/metrics/summary.js";
import { PRESETS } from "../../../simulator/scenario/presets.js";
import { resolveScenario } from "../../../simulator/scenario/resolve.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import { measured } from "../../../runs/goals.js";
import { withoutSeries, type TrialPool } from "../../../runs/side-by-side.js";
import { profileOf, type Cluster } from "./profiles.js";
import { defaultsOf, parametersOf, type Configuration } from "./read/configuration.js";
import type { Values } from "./read/rules.js";

/** The faults and settings of a trial. Each field is named after a `hearsay run` flag, and uses its syntax. */
export interface Setup {
  readonly nodes?: number;
  readonly crash?: string | readonly string[];
  readonly pause?: string;
  /** The packet loss ratio. */
  readonly loss?: number;
  /** The number of data centres. */
  readonly dcs?: number;
  readonly hosts?: number;
  readonly maxRounds?: number;
  readonly goals?: readonly string[];
  /** Overrides of the protocol model's parameters. */
  readonly set?: Readonly<Record<string, string | number>>;
}

/** Turns a median message delay into an upper bound: the presets' longest delay is 7.2 times their median. */
const DELAY_FACTOR = 7.5;
/** The bound covers at least one clock tick, which is up to 10 ms. */
const DELAY_MS_MIN = 10;

/**
 * The cluster to simulate: its size, the parameters of the protocol model, and an upper bound on message delay.
 * @param values the values of the real system's configuration keys, which are converted to model parameters
 */
export function clusterOf(configuration: Configuration, nodes: number, values: Values): Cluster {
  const medianMs = Number(PRESETS[configuration.preset]!.network?.latencyMs ?? 0);
  return {
    nodes,
    parameters: { ...defaultsOf(configuration), ...parametersOf(configuration, values) },
    delayMs: Math.max(DELAY_MS_MIN, DELAY_FACTOR * medianMs),
  };
}

/** Memoises asynchronous work by name. */
export class Once {
  readonly #results = new Map<string, Promise<unknown>>();

  of<T>(name: string, work: () => Promise<T>): Promise<T> {
    return this.#results.getOrInsertComputed(name, () => work()) as Promise<T>;
  }
}

export class Trials {
  readonly cluster: Cluster;
  readonly seed: number;
  readonly #pool: TrialPool;
  readonly #configuration: Configuration;
  readonly #once = new Once();
  /** The finished trials of each setup, by their index. */
  readonly #finished = new Map<string, TrialRecord[]>();

  constructor(pool: TrialPool, configuration: Configuration, cluster: Cluster, seed: number) {
    this.#pool = pool;
    this.#configuration = configuration;
    this.cluster = cluster;
    this.seed = seed;
  }

  /**
   * The simulator's scenario for this cluster and setup.
   * @throws InputError if a goal is not valid for the scenario
   */
  scenario(setup: Setup): Promise<Scenario> {
    return this.#once.of(JSON.stringify(setup), () => {
      const { preset, protocol } = this.#configuration;
      const { crash, pause, loss, dcs, hosts, maxRounds, goals = [] } = setup;
      const settings = {
        backend: "wasm" as const,
        workers: 1,
        observe: false,
        seed: this.seed,
        preset,
        protocol,
        nodes: setup.nodes ?? this.cluster.nodes,
        parameters: this.#parameters(setup),
        network: { ...(loss && { lossRatio: loss }), ...(dcs && { dcs }), ...(hosts && { hosts }) },
        ...(crash && { crash: [crash].flat() }),
        ...(pause && { pause: [pause] }),
        ...(maxRounds && { stop: { maxRounds } }),
        goals: [...goals],
      };
      // `label` names a setting in error messages. The user gave the goals with --goal.
      const label = (field: string): string => (field.startsWith("goals") ? "--goal" : field);
      return resolveScenario([{ settings, label }]).build();
    });
  }

  /**
   * Runs one trial, keeping only its measures and end time.
   * @param trial the zero-based trial index
   */
  one(setup: Setup, trial: number): Promise<TrialRecord> {
    const key = JSON.stringify(setup);
    return this.#once.of(`${trial} ${key}`, async () => {
      const scenario = await this.scenario(setup);
      const record = withoutSeries(await this.#pool.run(scenario, trial));
      this.#finished.getOrInsert(key, [])[trial] = record;
      return record;
    });
  }

  /** The warnings of the trials so far, in an order that does not depend on when they finished. */
  warnings(): Warning[] {
    const keys = [...this.#finished.keys()].sort();
    return keys.flatMap((key) => allWarningsOf(Object.values(this.#finished.get(key)!)));
  }

  /** Runs trials 0 to `count - 1`. */
  first(setup: Setup, count: number): Promise<TrialRecord[]> {
    return Promise.all(Array.from({ length: count }, (_, trial) => this.one(setup, trial)));
  }

  /** The `hearsay run` command line for the first `count` trials. */
  command(setup: Setup, count: number): string {
    const { preset, protocol } = this.#configuration;
    const { crash, pause, dcs, hosts, maxRounds, goals = [] } = setup;
    const flags: (readonly [string, string | number | undefined])[] = [
      ["preset", preset],
      ["nodes", setup.nodes ?? this.cluster.nodes],
      ...Object.entries(this.#parameters(setup)).map(
        ([name, value]) => ["set", `${name}=${value}`] as const,
      ),
      ["dcs", dcs],
      ["hosts", hosts],
      ...[crash].flat().map((each) => ["crash", each] as const),
      ["pause", pause],
      ["max-rounds", maxRounds],
      ...goals.map((goal) => ["goal", goal] as const),
      ["trials", count],
      ["seed", this.seed],
    ];
    const words = flags.flatMap(([name, value]) =>
      value === undefined ? [] : [`--${name}`, String(value)],
    );
    return ["hearsay", "run", protocol, ...words].map((word) => shellWord(word)).join(" ");
  }

  /** The model parameters to set on top of the preset. */
  #parameters({ crash, pause, set }: Setup): Record<string, number | string> {
    const configured = this.#nonDefaultParameters();
    const isFaultFree = (crash ?? pause) === undefined;
    // Each system's profile may add parameters that no configuration key sets. It calls them its workload.
    const workload = profileOf(this.#configuration).workload?.(this.cluster, isFaultFree);
    return { ...configured, ...workload, ...set };
  }

  #nonDefaultParameters(): Record<string, number> {
    const { nodes, parameters } = this.cluster;
    const specs = findProtocol(this.#configuration.protocol)!.parameters;
    const defaults = defaultsOf(this.#configuration);
    const changed: Record<string, number> = {};
    for (const [name, value] of Object.entries(parameters)) {
      if (value === defaults[name]) continue;
      // As in the real systems, a count of distinct peers, such as a fan-out, is capped at the number of other nodes.
      changed[name] = specs[name]!.distinctPeers ? Math.min(value, nodes - 1) : value;
    }
    return changed;
  }
}

/** A time in the syntax of --crash and --pause: 1500 gives "1.5s". */
export function timeText(ms: number): string {
  return `${Math.round(ms) / 1000}s`;
}

/** Statistics of one measure across trials, in the form that records store. A trial without a result is null. */
export function summaryOf(
  trials: readonly TrialRecord[],
  measure: string,
  values = trials.map((trial) => measured(trial, measure)),
): Loss["ms"] {
  const { ci95, ...summary } = isWithheldBy(trials, measure) ? WITHHELD_SUMMARY : summarize(values);
  return { ...summary, ci95: [ci95[0], ci95[1]] };
}

/**
 * A measure on which the advice rests.
 * @throws InputError if the trial withholds it
 */
export function needed(trial: TrialRecord, measure: string): number | null {
  if (!isWithheldBy([trial], measure)) return measured(trial, measure);
  throw new InputError(`no advice is possible without ${measure}; ${trial.unsure!.why}`);
}
