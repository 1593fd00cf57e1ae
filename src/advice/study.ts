/**
 * A study simulates crashes, pauses and zone losses for one cluster size and one set of key values. Each simulation
 * runs when its result is first needed. A "loss" is the outage of a zone or host, unless it is called packet loss.
 */
import type {
  Answers,
  Hosts,
  Loss,
  Needless,
  PauseCurve,
  PausePoint,
} from "../records/advice/record.js";
import type { GoalRecord, TrialRecord } from "../records/run/record.js";
import { formatDuration } from "../shared/units.js";
import { causesOf } from "../simulator/metrics/causes.js";
import { summarize } from "../simulator/metrics/summary.js";
import { OUTAGES_MAX } from "../simulator/network/batches.js";
import { hostRange } from "../simulator/network/zones.js";
import { goalResults, hoursOf, measured } from "../simulator/run/goals.js";
import { effortOf, type Effort, type Purpose } from "./effort.js";
import { balanceMasters, lossesOf, type Layout } from "./layout.js";
import { clearMs, firstAlarms, testPause, withRise, type PauseTrials } from "./pauses.js";
import { profileOf, type Cluster, type Profile } from "./profiles.js";
import type { Configuration } from "./read/configuration.js";
import type { Values } from "./read/rules.js";
import { isNeedlessGoal, judgeNeedless, needlessOf } from "./stalls/needless.js";
import type { Stalls } from "./stalls/stalls.js";
import { Once, type Setup, type Trials } from "./trials.js";

/** What the user asks of `advise`: the configuration, the goals and the options. */
export interface Question {
  readonly configuration: Configuration;
  readonly goals: readonly string[];
  /** A pause that must be survived. */
  readonly pauseMs?: number | undefined;
  readonly stalls?: Stalls | undefined;
  readonly machines?: Machines | undefined;
  readonly trials?: number | undefined;
  readonly seed: number;
}

/** How the nodes are placed. Node ids are consecutive within each zone and host. */
export interface Machines {
  readonly zones: number;
  /** Default: one host per node. */
  readonly hosts?: number | undefined;
  readonly placement?: "apart" | "together" | undefined;
  /** The real hosts. The fields above describe an assumed layout. */
  readonly layout?: Layout | undefined;
}

/** --longest-pause is met only if the risk is shown to be below this, which takes 59 alarm-free trials. */
const RISK_MAX = 0.05;
/** The packet loss ratios at which the false alarm rate is measured. */
const PACKET_LOSS_RATIOS = [0, 0.01, 0.05];
/** The cost of a zone loss trial relative to a crash trial: it runs longer and spreads more updates. */
const LOSS_COST = 6;
/** Up to this size every zone is tried, because one extra master in a zone can cost the majority. */
const UNEVEN_NODES_MAX = 24;

/** Processor time to start a trial and to read its result. */
const TRIAL_MS = 3;

interface Crashes {
  readonly setup: Setup;
  readonly trials: readonly TrialRecord[];
}

export class Study {
  readonly cluster: Cluster;
  readonly values: Values;
  /** Trial counts: `crashes`, `losses`, and per pause length `start` and `rise` (parts of the curve) and `goal`. */
  readonly effort: Effort;
  /** The longest pause that the timers prove to be safe. */
  readonly safeMs: number;
  readonly #trials: Trials;
  readonly #question: Question;
  readonly #profile: Profile;
  readonly #warmUpMs: number;
  readonly #once = new Once();

  /** @param values the key values from which `trials.cluster` was built */
  constructor(trials: Trials, question: Question, values: Values, purpose: Purpose) {
    const { cluster } = trials;
    const profile = profileOf(question.configuration);
    this.#trials = trials;
    this.#question = question;
    this.#profile = profile;
    this.values = values;
    this.cluster = cluster;
    this.#warmUpMs = Math.ceil(profile.warmUpMs(cluster) / 50) * 50;
    this.safeMs = Math.max(0, Math.floor(profile.pauses.safeMs(cluster)));
    const costOf = (ms: number): number =>
      TRIAL_MS + (profile.costMs(cluster) * (this.#warmUpMs + ms)) / 1000;
    const cost = {
      nodes: question.configuration.size?.nodes ?? cluster.nodes,
      trialMs: costOf(profile.reactionMs(cluster)),
      lossMs: costOf(LOSS_COST * profile.reactionMs(cluster)),
      isDecidedByCrash: crashesPredictPauses(profile),
      searchesPauses: (question.pauseMs ?? question.stalls) !== undefined,
    };
    this.effort = effortOf(cost, purpose, question.trials);
  }

  async answers(): Promise<Answers> {
    const { pauseMs } = this.#question;
    const [times, pause, bytesPerNodeSecond, alarms, goals, losses, needless] = await Promise.all([
      this.times(),
      this.curve(),
      this.bytes(),
      Promise.all(PACKET_LOSS_RATIOS.map((loss) => this.#alarms(loss))),
      this.goals(),
      this.#losses(),
      this.needless(),
    ]);
    const { setup, trials } = await this.#crashes();
    const longestPauseMs = await this.longestPause();
    const shownMs = pauseMs ?? longestPauseMs;
    // `asked` is the point of the curve for --longest-pause.
    const shown = pause.asked ?? pause.points.find(({ ms }) => ms === shownMs);
    return {
      trials: trials.length,
      seed: this.#trials.seed,
      times,
      causes: causesOf(await this.#trials.scenario(setup), trials),
      longestPauseMs,
      pause,
      ...(needless && { needless }),
      losses,
      bytesPerNodeSecond,
      alarms,
      goals: [...goals, ...(await this.stallGoals()), ...this.#pauseGoal(pause, longestPauseMs)],
      command: this.#trials.command(setup, trials.length),
      pauseCommand: shownMs
        ? this.#trials.command(await this.#pauseSetup(shownMs), shown?.trials ?? trials.length)
        : null,
    };
  }

  async times(): Promise<Answers["times"]> {
    const { trials } = await this.#crashes();
    return Object.entries(this.#profile.times).map(([measure, label]) => ({
      measure,
      label,
      ms: summaryOf(trials.map((trial) => measured(trial, measure))),
    }));
  }

  /**
   * Evaluates the goals on the crash trials.
   * @param count use only this many trials, for a quick check
   */
  async goals(count = this.effort.crashes): Promise<GoalRecord[]> {
    const { setup, trials } = await this.#crashes(Math.min(count, this.effort.crashes));
    return goalResults(await this.#trials.scenario(setup), trials, { isLongEnough: true });
  }

  async bytes(): Promise<number> {
    return measured(await this.#trials.one({}, 0), "bytesPerNodeSecond") ?? 0;
  }

  /** The longest pause that caused no alarm in the trials, or null if no alarm occurred at all. */
  async longestPause(): Promise<number | null> {
    const points = await this.#curveStart();
    return points === undefined ? null : clearMs({ safeMs: this.safeMs, points });
  }

  /** Tests one pause length until an alarm occurs. Returns null if the timeouts guarantee that the pause is safe. */
  async pauseOf(ms: number): Promise<PausePoint | null> {
    return ms <= this.safeMs ? null : testPause(this.#pauseTrials(this.effort.goal), ms);
  }

  /**
   * The risk curve: the probability of a false alarm, by pause length.
   * @param untilMs the longest pause whose risk is needed
   */
  curve(untilMs = Infinity): Promise<PauseCurve> {
    return this.#once.of(`curve ${untilMs}`, async () => {
      const { safeMs } = this;
      const start = await this.#curveStart();
      const asked = await this.pauseOf(this.#question.pauseMs ?? 0);
      if (start === undefined) return { safeMs, points: [], asked };
      const detectionTimes = await this.#detectionTimes();
      const lastMs = Math.max(...detectionTimes) + 2 * (await this.#blurMs());
      const points = await withRise(this.#pauseTrials(this.effort.start), start, lastMs, untilMs);
      return { safeMs, points, asked: points.find(({ ms }) => ms === asked?.ms) ?? asked };
    });
  }

  /**
   * The needless failovers per week that the measured stalls would cause.
   * @param stretch a safety factor for each stall's duration
   */
  async needless(stretch = 1): Promise<Needless | undefined> {
    const { stalls } = this.#question;
    if (stalls === undefined) return undefined;
    const longestMs = stretch * stalls.bins.reduce((most, { toMs }) => Math.max(most, toMs), 0);
    if (longestMs <= this.safeMs) return { perWeek: 0, low: 0, high: 0, harmlessMs: this.safeMs };
    return needlessOf(await this.curve(longestMs), { stalls, nodes: this.exposed, stretch });
  }

  /** The number of nodes whose stall can cause an alarm. */
  get exposed(): number {
    return this.#profile.pauses.exposed?.(this.cluster) ?? this.cluster.nodes;
  }

  async stallGoals(stretch = 1): Promise<GoalRecord[]> {
    const texts = this.#question.goals.filter(isNeedlessGoal);
    const needless = texts.length === 0 ? undefined : await this.needless(stretch);
    return needless === undefined
      ? []
      : texts.map((text) => judgeNeedless(text, needless, this.effort.start));
  }

  #pauseGoal({ asked }: PauseCurve, value: number | null): GoalRecord[] {
    const limit = this.#question.pauseMs;
    if (limit === undefined) return [];
    // `asked` is the tested point for this pause, or null if the timeouts guarantee that it is safe.
    const { alarms = 0, trials = 0, high: riskUpperBound = 0 } = asked ?? {};
    const stateWithoutAlarms = riskUpperBound <= RISK_MAX ? "met" : "undecided";
    const state = alarms > 0 ? "missed" : stateWithoutAlarms;
    const goal = {
      measure: "longestPause",
      of: "min",
      comparison: ">=",
      limit,
      unit: "ms",
    } as const;
    const text = `a pause of ${formatDuration(limit)} is survived`;
    return [{ ...goal, text, state, value, ci95: [null, null], trials, trialsMissed: alarms }];
  }

  /** The first points of the risk curve, or undefined if neither a crash nor the requested pause was detected. */
  #curveStart(): Promise<PausePoint[] | undefined> {
    return this.#once.of("start", async () => {
      const asked = await this.pauseOf(this.#question.pauseMs ?? 0);
      // Search downwards from the shortest pause that is known to cause an alarm.
      const alarmMs = Math.min(
        ...(await this.#detectionTimes()),
        asked?.alarms ? asked.ms : Infinity,
      );
      if (alarmMs === Infinity) return undefined;
      const found = await firstAlarms(this.#pauseTrials(this.effort.start), alarmMs);
      const firstAlarmMs = found.find(({ alarms }) => alarms > 0)?.ms ?? alarmMs;
      const alarmFreeMs = clearMs({ safeMs: this.safeMs, points: found });
      // Add the requested pause (`asked`) if it caused alarms, or is the longest alarm-free one before they begin.
      const addsAsked =
        asked !== null && (asked.alarms > 0 || (asked.ms > alarmFreeMs && asked.ms < firstAlarmMs));
      if (!addsAsked) return found;
      // `asked` replaces a point of its length. If it had no alarm, it also replaces the shorter alarm-free point.
      const others = found.filter(
        ({ ms, alarms }) => ms !== asked.ms && (alarms > 0 || asked.alarms > 0),
      );
      return [...others, asked].sort((a, b) => a.ms - b.ms);
    });
  }

  #pauseTrials(most: number): PauseTrials {
    const { crashes, rise } = this.effort;
    return {
      safeMs: this.safeMs,
      counts: { first: crashes, rise, most },
      alarmsAt: async (ms, count) => {
        const all = Array.from({ length: count }, (_, trial) => this.#hasAlarm(ms, trial));
        return (await Promise.all(all)).filter(Boolean).length;
      },
    };
  }

  /**
   * Whether a pause causes an alarm. Until it ends, a pause looks like a crash, so the detection time in the matching
   * crash trial often gives the answer without another simulation.
   */
  async #hasAlarm(ms: number, trial: number): Promise<boolean> {
    const { verdict: detectionMeasure, alarms, pauses } = this.#profile;
    const isDecidedByCrash = crashesPredictPauses(this.#profile);
    // Consult the crash trial if the profile's crashes predict pauses, or if that trial runs anyway.
    if (isDecidedByCrash || trial < this.effort.crashes) {
      const crash = await this.#trials.one((await this.#crashes()).setup, trial);
      // By how much the pause outlasts the detection time. NaN, for an undetected crash, fails both tests below.
      const overrunMs = ms - (measured(crash, detectionMeasure) ?? NaN);
      const blurMs = await this.#blurMs();
      // A clearly longer pause always causes an alarm. A clearly shorter one is safe only if crashes predict pauses.
      if (overrunMs >= blurMs) return true;
      if (isDecidedByCrash && overrunMs < -blurMs) return false;
    }
    const paused = await this.#trials.one(await this.#pauseSetup(ms), trial);
    const [alarmCount] = alarms;
    const alarmMeasures = [alarmCount, ...(pauses.signs ?? [])];
    return alarmMeasures.some((name) => measured(paused, name) !== 0);
  }

  /** The uncertainty of a detection time: by default, a tenth of a protocol period. */
  async #blurMs(): Promise<number> {
    return this.#profile.pauses.blurMs ?? (await this.#periodMs()) / 10;
  }

  async #periodMs(): Promise<number> {
    const { clock } = await this.#trials.scenario({});
    return clock.tickMs * clock.periodTicks;
  }

  async #pauseSetup(ms: number): Promise<Setup> {
    const until = this.#warmUpMs + ms;
    return {
      pause: `${this.#victim}@${timeText(this.#warmUpMs)}..${timeText(until)}`,
      // An alarm can still occur for `echo` periods after the pause.
      maxRounds: Math.ceil(until / (await this.#periodMs())) + this.#profile.pauses.echo,
    };
  }

  /** The detection times in the crash trials that the risk curve uses. */
  async #detectionTimes(): Promise<number[]> {
    const { setup, trials } = await this.#crashes();
    const isDecidedByCrash = crashesPredictPauses(this.#profile);
    const used = isDecidedByCrash ? await this.#trials.first(setup, this.effort.start) : trials;
    return used.flatMap((trial) => measured(trial, this.#profile.verdict) ?? []);
  }

  /** @param loss the packet loss ratio, in a trial with no other fault */
  async #alarms(loss: number): Promise<Answers["alarms"][number]> {
    const setup = loss === 0 ? {} : { loss };
    const trial = await this.#trials.one(setup, 0);
    const hours = hoursOf(await this.#trials.scenario(setup), trial);
    const [count, rate] = this.#profile.alarms;
    const perHour = rate === undefined ? measured(trial, count)! / hours : measured(trial, rate);
    return {
      loss,
      perHour: perHour ?? 0,
      hours,
      ...(rate && { nodeHours: hours * this.cluster.nodes }),
    };
  }

  /** The hosts whose loss is fatal, and the manual failovers that would reduce their number. */
  async hosts(): Promise<{ hosts?: Hosts }> {
    const { layout } = this.#question.machines ?? {};
    if (layout === undefined) return {};
    const rebalanced = balanceMasters(layout);
    const losses = lossesOf(layout);
    const stillFatal = lossesOf(rebalanced).filter(({ isFatal }) => isFatal);
    const fatal = losses.filter(({ isFatal }) => isFatal);
    // Find a host whose loss is no longer fatal after rebalancing, and simulate that loss in the new layout.
    const fixedHost = fatal.find(({ host }) => stillFatal.every((each) => each.host !== host));
    const [loss] =
      fixedHost === undefined ? [] : await this.#realHostLoss(rebalanced, fixedHost.host);
    // The input lines of the replicas that the plan promotes.
    const replicas = rebalanced.flatMap(([master], index) =>
      master === layout[index]![0] ? [] : [master!.at],
    );
    // Offer the fix unless the simulation refutes it. `ms.count` is the number of trials that recovered, and `loss`
    // is undefined if none ran.
    const isUnrefuted = loss?.ms.count !== 0;
    const fix = fixedHost && isUnrefuted && { replicas, risksLeft: stillFatal.length, loss };
    const risks = fatal.map(({ risk }) => risk);
    return { hosts: { count: losses.length, masters: layout.length, risks, ...(fix && { fix }) } };
  }

  async #losses(): Promise<Loss[]> {
    const { zones = 1, hosts = 1, layout } = this.#question.machines ?? {};
    if (this.effort.losses === 0) return [];
    const real = layout === undefined ? [] : await this.#realHostLoss(layout);
    // A unit whose count is 1 is skipped. So skip the assumed hosts if the real layout has as many hosts (`of`).
    const assumedHosts = hosts === real[0]?.of ? 1 : hosts;
    const units = [["zone", zones] as const, ["host", assumedHosts] as const];
    const assumed = units
      .filter(([, unitCount]) => unitCount > 1)
      .map(([unit, unitCount]) => this.#assumedLoss(unit, unitCount));
    return [...real, ...(await Promise.all(assumed))];
  }

  /**
   * Simulates losing a real host: `lost`, or by default the one whose loss is worst. The model's shards are equal in
   * size, so each affected shard loses enough replicas to leave as many as would really survive.
   */
  async #realHostLoss(layout: Layout, lost?: string): Promise<Loss[]> {
    const losses = lossesOf(layout);
    // `spare` has the number of surviving nodes of each affected shard.
    const { nodes, spare } = losses.find(({ host }) => host === lost) ?? losses[0]!;
    if (this.effort.losses === 0 || spare.length > OUTAGES_MAX) return [];
    const size = 1 + Math.max(...spare, this.cluster.parameters.replicas!);
    const time = timeText(this.#warmUpMs);
    // Each affected shard has `size` consecutive nodes. All but its `survivors` crash, starting with the master.
    const crash = spare.map(
      (survivors, at) => `${at * size}..${(at + 1) * size - 1 - survivors}@${time}`,
    );
    const setup = { nodes: size * layout.length, set: { replicas: size - 1 }, crash };
    return [
      {
        unit: "host",
        of: losses.length,
        nodes,
        isRead: true,
        ...(await this.#simulateLoss(setup)),
      },
    ];
  }

  /**
   * Simulates losing a zone or host. Normally this is the first, which is the largest and contains the leader. In a
   * small cluster another may contain more masters, so all are tried.
   */
  async #assumedLoss(unit: Loss["unit"], unitCount: number): Promise<Loss> {
    const { zones = 1, hosts, placement } = this.#question.machines ?? {};
    const { nodes } = this.cluster;
    const placementSetup = {
      dcs: zones,
      ...(hosts && { hosts }),
      ...(placement && { set: { placement } }),
    };
    const layout = { dcs: zones, racks: unit === "zone" ? 1 : unitCount / zones };
    const choiceCount =
      this.#profile.placesRoles === true && nodes <= UNEVEN_NODES_MAX ? unitCount : 1;
    const choices = Array.from({ length: choiceCount }, (_, index) => {
      const [first, end] = hostRange(nodes, layout, index);
      const crash = `${unit}:${index}@${timeText(this.#warmUpMs)}`;
      return { size: end - first, setup: { ...placementSetup, crash } };
    }).filter(({ size }) => size > 0);
    const failed = await Promise.all(choices.map(({ setup }) => this.#hasFailed(setup, 0)));
    // Use the first choice whose first trial did not recover, or else the first choice.
    const { size, setup } = choices[Math.max(0, failed.indexOf(true))]!;
    return { unit, of: unitCount, nodes: size, ...(await this.#simulateLoss(setup)) };
  }

  /** Whether some failover never happened. If so, the cluster did not recover, however fast the others were. */
  async #hasFailed(setup: Setup, trial: number): Promise<boolean> {
    const record = await this.#trials.one(setup, trial);
    const [cause] = causesOf(await this.#trials.scenario(setup), [record]);
    // `lateMs` is the time of a late failover, or null if there was no failover.
    return cause?.lateMs === null;
  }

  async #simulateLoss(setup: Setup): Promise<Omit<Loss, "unit" | "of" | "nodes">> {
    const trials = await this.#trials.first(setup, this.effort.losses);
    const [measure, label] = this.#profile.recovery ?? Object.entries(this.#profile.times)[0]!;
    const ms = trials.map(async (trial, index) =>
      (await this.#hasFailed(setup, index)) ? null : measured(trial, measure),
    );
    return {
      measure,
      label,
      trials: trials.length,
      ms: summaryOf(await Promise.all(ms)),
      causes: causesOf(await this.#trials.scenario(setup), trials),
      command: this.#trials.command(setup, trials.length),
    };
  }

  get #victim(): string {
    return this.#profile.role ?? this.#profile.victim;
  }

  /** Runs the crash trials. If a shortened trial ends without a result, all are rerun at the model's default length. */
  #crashes(count = this.effort.crashes): Promise<Crashes> {
    return this.#once.of(`crashes ${count}`, async () => {
      const { endsEarly, reactionMs, times } = this.#profile;
      const goals = this.#question.goals.filter((goal) => !isNeedlessGoal(goal));
      const fullLength = { crash: `${this.#victim}@${timeText(this.#warmUpMs)}`, goals };
      const run = async (setup: Setup): Promise<Crashes> => {
        await this.#trials.scenario(setup);
        return { setup, trials: await this.#trials.first(setup, count) };
      };
      if (!endsEarly) return run(fullLength);
      const maxRounds = Math.ceil(
        (this.#warmUpMs + reactionMs(this.cluster)) / (await this.#periodMs()),
      );
      const short = await run({ ...fullLength, maxRounds });
      const names = Object.keys(times);
      const endedTooEarly = short.trials.some((trial) =>
        names.some((name) => measured(trial, name) === null),
      );
      return endedTooEarly ? run(fullLength) : short;
    });
  }
}

/** Whether a pause causes an alarm only if it outlasts the crash detection time. Only such profiles set `blurMs`. */
function crashesPredictPauses({ pauses }: Profile): boolean {
  return pauses.blurMs !== undefined;
}

function summaryOf(values: readonly (number | null)[]): Loss["ms"] {
  const { ci95, ...summary } = summarize(values);
  return { ...summary, ci95: [ci95[0], ci95[1]] };
}

function timeText(ms: number): string {
  return `${Math.round(ms) / 1000}s`;
}
