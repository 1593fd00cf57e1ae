/** Runs and caches the trials for one cluster configuration, and builds the commands that reproduce them. */
import { findProtocol } from "../protocols/registry.js";
import type { TrialRecord } from "../records/run/record.js";
import { shellWord } from "../shared/shell.js";
import { PRESETS } from "../simulator/scenario/presets.js";
import { resolveScenario } from "../simulator/scenario/resolve.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import { withoutSeries, type TrialPool } from "../simulator/run/side-by-side.js";
import { profileOf, type Cluster } from "./profiles.js";
import { defaultsOf, parametersOf, type Configuration } from "./read/configuration.js";
import type { Values } from "./read/rules.js";

/** The faults and settings of a trial. Each field corresponds to a `hearsay run` flag. */
export interface Setup {
  readonly nodes?: number;
  readonly crash?: string | readonly string[];
  readonly pause?: string;
  readonly loss?: number;
  readonly dcs?: number;
  readonly hosts?: number;
  readonly maxRounds?: number;
  readonly goals?: readonly string[];
  readonly set?: Readonly<Record<string, string | number>>;
}

/** Turns a median message delay into an upper bound: the presets' longest delay is 7.2 times their median. */
const DELAY_FACTOR = 7.5;
/** The bound covers at least one clock tick, which is up to 10 ms. */
const DELAY_MS_MIN = 10;

/** The cluster to simulate: the configuration's defaults overridden by `values`, and a bound on message delay. */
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
    if (!this.#results.has(name)) this.#results.set(name, work());
    return this.#results.get(name) as Promise<T>;
  }
}

export class Trials {
  readonly cluster: Cluster;
  readonly seed: number;
  readonly #pool: TrialPool;
  readonly #configuration: Configuration;
  readonly #once = new Once();

  constructor(pool: TrialPool, configuration: Configuration, cluster: Cluster, seed: number) {
    this.#pool = pool;
    this.#configuration = configuration;
    this.cluster = cluster;
    this.seed = seed;
  }

  /** @throws InputError for a goal that does not fit */
  scenario(setup: Setup): Promise<Scenario> {
    return this.#once.of(JSON.stringify(setup), () => {
      const { preset, protocol } = this.#configuration;
      const { crash, pause, loss, dcs, hosts, maxRounds, goals = [] } = setup;
      const settings = {
        ...({ backend: "wasm", workers: 1, observe: false, seed: this.seed } as const),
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
      const label = (field: string): string => (field.startsWith("goals") ? "--goal" : field);
      return resolveScenario([{ settings, label }]).build();
    });
  }

  /**
   * Runs one trial, keeping only its measures and end time.
   * @param trial the zero-based trial index
   */
  one(setup: Setup, trial: number): Promise<TrialRecord> {
    return this.#once.of(`${trial} ${JSON.stringify(setup)}`, async () =>
      withoutSeries(await this.#pool.run(await this.scenario(setup), trial)),
    );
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

  /** The parameters to set on top of the preset. As in the real systems, a fan-out is at most `nodes - 1`. */
  #parameters({ crash, pause, set }: Setup): Record<string, number | string> {
    const { nodes, parameters } = this.cluster;
    const specs = findProtocol(this.#configuration.protocol)!.parameters;
    const defaults = defaultsOf(this.#configuration);
    const changed = Object.entries(parameters)
      .filter(([name, value]) => value !== defaults[name])
      .map(
        ([name, value]) =>
          [name, specs[name]!.distinctPeers ? Math.min(value, nodes - 1) : value] as const,
      );
    const isFaultFree = (crash ?? pause) === undefined;
    const workload = profileOf(this.#configuration).workload?.(this.cluster, isFaultFree);
    return { ...Object.fromEntries(changed), ...workload, ...set };
  }
}
