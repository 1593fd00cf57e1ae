/** The simulations for one size and one set of values. Each runs when it is first needed. */
import type { Answers } from "../records/advice/record.js";
import type { GoalRecord, TrialRecord } from "../records/run/record.js";
import { findProtocol } from "../protocols/registry.js";
import { shellWord } from "../shared/shell.js";
import { formatDuration } from "../shared/units.js";
import { summarize } from "../simulator/metrics/summary.js";
import { goalResults, hoursOf, measured } from "../simulator/run/goals.js";
import { resolveScenario } from "../simulator/scenario/resolve.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import type { ScenarioSettings } from "../simulator/scenario/schema.js";
import type { Lab } from "./lab.js";
import { PROFILES, type Cluster, type Profile } from "./profiles.js";
import { defaultsOf, parametersOf, type Configuration } from "./read/configuration.js";
import type { Values } from "./read/rules.js";

export interface Question {
  readonly configuration: Configuration;
  readonly goals: readonly string[];
  /** A pause that must be survived. */
  readonly pauseMs?: number | undefined;
  readonly trials?: number | undefined;
  readonly seed: number;
}

const TRIALS_MIN = 4;
const TRIALS_MAX = 30;
/** A pause looks like a crash until it ends. So it is tried only with the seeds whose crash had the earliest verdict. */
const PAUSE_TRIALS = 4;
/** The bisection ends when its bounds differ by this share. */
const PAUSE_PRECISION = 0.02;
/** Periods after a pause in which a late verdict can still come. */
const PAUSE_ECHO = 10;
const LOSSES = [0, 0.01, 0.05];

type Settings = Partial<ScenarioSettings>;

/** The results of a run with a crash. */
interface Crashes {
  readonly scenario: Scenario;
  readonly trials: readonly TrialRecord[];
}

export class Study {
  readonly cluster: Cluster;
  readonly values: Values;
  readonly trials: number;
  readonly #lab: Lab;
  readonly #question: Question;
  readonly #profile: Profile;
  readonly #warmUpMs: number;
  readonly #results = new Map<string, Promise<unknown>>();

  /** @param values of the system's keys */
  constructor(lab: Lab, question: Question, nodes: number, values: Values) {
    const { configuration } = question;
    this.#lab = lab;
    this.#question = question;
    this.#profile = PROFILES[configuration.family];
    this.values = values;
    const parameters = { ...defaultsOf(configuration), ...parametersOf(configuration, values) };
    this.cluster = { nodes, parameters };
    const affordable = Math.floor(this.#profile.work / nodes);
    this.trials = question.trials ?? Math.max(TRIALS_MIN, Math.min(TRIALS_MAX, affordable));
    this.#warmUpMs = Math.ceil(this.#profile.warmUpMs(this.cluster) / 50) * 50;
  }

  get #who(): string {
    return this.#profile.role ?? this.#profile.victim;
  }

  async answers(): Promise<Answers> {
    const [times, longestPauseMs, bytesPerNodeSecond, alarms, goals] = await Promise.all([
      this.times(),
      this.longestPause(),
      this.bytes(),
      Promise.all(LOSSES.map((loss) => this.#alarms(loss))),
      this.goals(),
    ]);
    const { scenario } = await this.#crashes();
    const pause = await this.#pauseGoal(longestPauseMs);
    const pauseMs = this.#question.pauseMs ?? longestPauseMs;
    const fault = (flag: string, time: string): string[] => [flag, `${this.#who}@${time}`];
    const from = timeText(this.#warmUpMs);
    return {
      trials: this.trials,
      times,
      longestPauseMs,
      bytesPerNodeSecond,
      alarms,
      goals: [...goals, ...pause],
      command: this.#command([
        ...fault("--crash", from),
        ...(this.#profile.followMs ? ["--max-rounds", String(scenario.stop.maxRounds)] : []),
        ...this.#question.goals.flatMap((goal) => ["--goal", goal]),
      ]),
      pauseCommand: pauseMs
        ? this.#command(fault("--pause", `${from}..${timeText(this.#warmUpMs + pauseMs)}`))
        : null,
    };
  }

  async times(): Promise<Answers["times"]> {
    const { trials } = await this.#crashes();
    return Object.entries(this.#profile.times(this.cluster)).map(([measure, label]) => {
      const { ci95, ...summary } = summarize(trials.map((trial) => measured(trial, measure)));
      return { measure, label, ms: { ...summary, ci95: [ci95[0], ci95[1]] } };
    });
  }

  /** @param count use only this many trials, for a quick check */
  async goals(count = this.trials): Promise<GoalRecord[]> {
    const { scenario, trials } = await this.#crashes(Math.min(count, this.trials));
    return goalResults(scenario, trials);
  }

  async bytes(): Promise<number> {
    return measured((await this.#calm(0)).trial, "bytesPerNodeSecond") ?? 0;
  }

  /**
   * Finds the longest pause by bisection, from just below the earliest verdict. null: no crash led
   * to a verdict.
   */
  longestPause(): Promise<number | null> {
    return this.#once("longest pause", async () => {
      const [first] = await this.#earliest();
      if (first === undefined) return null;
      const unit = 10 ** Math.max(0, Math.min(2, Math.floor(Math.log10(first.ms)) - 2));
      let [low, high] = [0, first.ms];
      for (let gap = PAUSE_PRECISION * high; high - low > PAUSE_PRECISION * high + unit; gap *= 3) {
        const next = Math.floor(Math.max(high - gap, (low + high) / 2) / unit) * unit;
        if (next <= low) break;
        if (await this.survives(next)) low = next;
        else high = next;
      }
      // The pause that was asked for is known exactly.
      const asked = this.#question.pauseMs;
      if (asked === undefined) return low;
      return (await this.survives(asked)) ? Math.max(low, asked) : Math.min(low, asked - unit);
    });
  }

  survives(pauseMs: number): Promise<boolean> {
    return this.#once(`pause ${pauseMs}`, async () => {
      const earliest = await this.#earliest();
      if (earliest.some(({ ms }) => ms <= pauseMs)) return false;
      const until = this.#warmUpMs + pauseMs;
      const { clock } = (await this.#crashes()).scenario;
      const maxRounds = Math.ceil(until / (clock.tickMs * clock.periodTicks)) + PAUSE_ECHO;
      const outage = {
        from: timeText(this.#warmUpMs),
        until: timeText(until),
        first: Number(this.#profile.victim),
        effect: "paused",
        tracked: true,
      } as const;
      const scenario = await this.#build({
        environment: { outages: [outage] },
        stop: { maxRounds },
      });
      const trials = await Promise.all(earliest.map(({ trial }) => this.#lab.run(scenario, trial)));
      return trials.every((trial) => measured(trial, this.#profile.alarms[0]) === 0);
    });
  }

  async #pauseGoal(value: number | null): Promise<GoalRecord[]> {
    const limit = this.#question.pauseMs;
    if (limit === undefined) return [];
    const state = (await this.survives(limit)) ? "met" : "missed";
    const goal = {
      measure: "longestPause",
      of: "min",
      comparison: ">=",
      limit,
      unit: "ms",
    } as const;
    const text = `a pause of ${formatDuration(limit)} is survived`;
    return [
      { ...goal, text, state, value, ci95: [null, null], trials: this.trials, trialsMissed: 0 },
    ];
  }

  async #earliest(): Promise<{ readonly trial: number; readonly ms: number }[]> {
    const { trials } = await this.#crashes();
    return trials
      .map((record, trial) => ({ trial, ms: measured(record, this.#profile.verdict) ?? Infinity }))
      .filter(({ ms }) => ms < Infinity)
      .sort((a, b) => a.ms - b.ms)
      .slice(0, Math.min(PAUSE_TRIALS, Math.ceil(this.trials / 2)));
  }

  async #alarms(loss: number): Promise<Answers["alarms"][number]> {
    const { trial, hours } = await this.#calm(loss);
    const [count, rate] = this.#profile.alarms;
    const perHour = rate === undefined ? measured(trial, count)! / hours : measured(trial, rate);
    return { loss, perHour: perHour ?? 0, hours };
  }

  #calm(lossRatio: number): Promise<{ readonly trial: TrialRecord; readonly hours: number }> {
    return this.#once(`calm ${lossRatio}`, async () => {
      const scenario = await this.#build(lossRatio === 0 ? {} : { network: { lossRatio } }, true);
      const trial = await this.#lab.run(scenario, 0);
      return { trial, hours: hoursOf(scenario, trial) };
    });
  }

  /** Trials that end without a result are repeated with the model's default length. */
  async #crashes(count = this.trials): Promise<Crashes> {
    const followMs = this.#profile.followMs?.(this.cluster);
    const short = await this.#crashRun(count, followMs);
    const names = Object.keys(this.#profile.times(this.cluster));
    const isCut = short.trials.some((trial) =>
      names.some((name) => measured(trial, name) === null),
    );
    return isCut && followMs !== undefined ? this.#crashRun(count, undefined) : short;
  }

  async #crashRun(count: number, followMs: number | undefined): Promise<Crashes> {
    const scenario = await this.#once(`crash ${followMs}`, () =>
      this.#build({
        crash: [`${this.#who}@${timeText(this.#warmUpMs)}`],
        goals: [...this.#question.goals],
        // Models with a `followMs` have a period of one second.
        ...(followMs && { stop: { maxRounds: Math.ceil((this.#warmUpMs + followMs) / 1000) } }),
      }),
    );
    const trials = Array.from({ length: count }, (_, trial) =>
      this.#once(`crash ${followMs} ${trial}`, () => this.#lab.run(scenario, trial)),
    );
    return { scenario, trials: await Promise.all(trials) };
  }

  /**
   * The parameters that differ from the preset. A fan-out is limited to the number of other nodes,
   * as the systems do.
   */
  #parameters(isCalm: boolean): Values {
    const { preset, protocol } = this.#question.configuration;
    const { nodes, parameters } = this.cluster;
    const specs = findProtocol(protocol)!.parameters;
    const defaults = defaultsOf({ preset, protocol });
    const own = Object.entries(parameters)
      .filter(([name, value]) => value !== defaults[name])
      .map(
        ([name, value]) =>
          [name, specs[name]!.distinctPeers ? Math.min(value, nodes - 1) : value] as const,
      );
    return { ...Object.fromEntries(own), ...this.#profile.workload?.(this.cluster, isCalm) };
  }

  #build(more: Settings, isCalm = false): Promise<Scenario> {
    const { configuration, seed } = this.#question;
    const { preset, protocol } = configuration;
    const run = { backend: "wasm", workers: 1, observe: false, seed } as const;
    const parameters = this.#parameters(isCalm);
    const settings = { ...run, preset, protocol, nodes: this.cluster.nodes, parameters, ...more };
    const label = (field: string): string => (field.startsWith("goals") ? "--goal" : field);
    return resolveScenario([{ settings, label }]).build();
  }

  #command(fault: readonly string[]): string {
    const { configuration, seed } = this.#question;
    const sets = Object.entries(this.#parameters(false)).flatMap(([name, value]) => [
      "--set",
      `${name}=${value}`,
    ]);
    const size = ["--nodes", String(this.cluster.nodes)];
    const trials = ["--trials", String(this.trials), "--seed", String(seed)];
    const words = [
      "hearsay",
      "run",
      configuration.protocol,
      "--preset",
      configuration.preset,
      ...size,
      ...sets,
      ...fault,
      ...trials,
    ];
    return words.map((word) => shellWord(word)).join(" ");
  }

  #once<T>(name: string, work: () => Promise<T>): Promise<T> {
    if (!this.#results.has(name)) this.#results.set(name, work());
    return this.#results.get(name) as Promise<T>;
  }
}

function timeText(ms: number): string {
  return `${Math.round(ms) / 1000}s`;
}
