/**
 * A study answers the user's question for one cluster size and one set of configuration values. It simulates a crash,
 * pauses (temporary freezes) of one node, and outages of a zone or host. Each simulation runs when first needed.
 *
 * An "alarm" is the system's reaction to a node that it believes has crashed, such as an election. A long pause causes
 * a false one. The "risk curve" gives the probability of that by pause length: it starts where the first alarms occur,
 * and then rises until every pause causes one.
 */
import type { Answers, Hosts, Needless, PauseCurve, PausePoint } from "../records/record.js";
import type { GoalRecord, TrialRecord } from "../../../records/run/record.js";
import type { Warning } from "../../../records/run/warnings.js";
import { formatDuration } from "../../../shared/units.js";
import { causesOf } from "../../../simulator/metrics/causes.js";
import { goalResults, measured } from "../../../runs/goals.js";
import { hoursOf } from "../../../simulator/metrics/measures.js";
import { effortOf, type Effort, type Purpose } from "./effort.js";
import { Outages, type Machines } from "./outages.js";
import { clearMs, firstAlarms, testPause, withRise, type PauseTrials } from "./pauses.js";
import { profileOf, type Cluster, type Profile } from "./profiles.js";
import type { Configuration } from "./read/configuration.js";
import type { Values } from "./read/rules.js";
import { isNeedlessGoal, judgeNeedless, needlessOf } from "./stalls/needless.js";
import type { Stalls } from "./stalls/stalls.js";
import { needed, Once, summaryOf, timeText, type Setup, type Trials } from "./trials.js";

/** What the user asks of `advise`: the configuration, the goals and the options. */
export interface Question {
  readonly configuration: Configuration;
  readonly goals: readonly string[];
  /** A pause that must be survived. */
  readonly pauseMs?: number | undefined;
  /** The real freezes that the user measured on their nodes. */
  readonly stalls?: Stalls | undefined;
  readonly machines?: Machines | undefined;
  readonly trials?: number | undefined;
  readonly seed: number;
}

/** --longest-pause is met only if the risk is shown to be below this, which takes 59 alarm-free trials. */
const RISK_MAX = 0.05;
/** The packet loss ratios at which the false alarm rate is measured. */
const PACKET_LOSS_RATIOS = [0, 0.01, 0.05];
/** The cost of an outage trial relative to a crash trial: it runs longer and spreads more updates. */
const OUTAGE_COST = 6;

/** Processor time to start a trial and to read its result. */
const TRIAL_MS = 3;
/** The warm-up is rounded up to a multiple of this. */
const WARM_UP_STEP_MS = 50;

interface Crashes {
  readonly setup: Setup;
  readonly trials: readonly TrialRecord[];
}

export class Study {
  readonly cluster: Cluster;
  readonly values: Values;
  /**
   * How many trials to run: `crashes` with a crash, and `losses` per outage (the loss of a zone or host). Per pause
   * length, it is `start` at the start of the risk curve, `rise` on its rising part, and `goal` for the pause that must
   * be survived.
   */
  readonly effort: Effort;
  /** The longest pause that the timers prove to be safe. */
  readonly safeMs: number;
  readonly #trials: Trials;
  readonly #question: Question;
  /** What `advise` knows about the system, such as etcd or Consul. */
  readonly #profile: Profile;
  /** The simulated time before the crash, pause or outage begins. */
  readonly #warmUpMs: number;
  readonly #outages: Outages;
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
    this.#warmUpMs =
      Math.ceil((profile.warmUpMs?.(cluster) ?? 0) / WARM_UP_STEP_MS) * WARM_UP_STEP_MS;
    this.safeMs = Math.max(0, Math.floor(profile.pauses.safeMs(cluster)));

    // The number of trials follows from their processor time: `trialMs` for a crash, and `lossMs` for an outage. The
    // profile's `costMs` is per simulated second, and `reactionMs` is the simulated time to recover from a crash.
    const processorMsOf = (afterWarmUpMs: number): number =>
      TRIAL_MS + (profile.costMs(cluster) * (this.#warmUpMs + afterWarmUpMs)) / 1000;
    const cost = {
      nodes: question.configuration.size?.nodes ?? cluster.nodes,
      trialMs: processorMsOf(profile.reactionMs(cluster)),
      lossMs: processorMsOf(OUTAGE_COST * profile.reactionMs(cluster)),
      isDecidedByCrash: crashesPredictPauses(profile),
      searchesPauses: (question.pauseMs ?? question.stalls) !== undefined,
    };
    this.effort = effortOf(cost, purpose, question.trials);
    this.#outages = new Outages(trials, {
      profile,
      machines: question.machines,
      startMs: this.#warmUpMs,
      trialCount: this.effort.losses,
    });
  }

  async answers(): Promise<Answers> {
    const { pauseMs } = this.#question;
    const [times, riskCurve, bytesPerNodeSecond, alarms, goals, losses, needless] =
      await Promise.all([
        this.times(),
        this.curve(),
        this.bytes(),
        Promise.all(PACKET_LOSS_RATIOS.map((loss) => this.#falseAlarmRate(loss))),
        this.goals(),
        this.#outages.simulateAll(),
        this.needless(),
      ]);
    const { setup, trials } = await this.#crashes();
    const longestPauseMs = await this.longestPause();
    // `pauseCommand` repeats the trials of one pause: the one that the user `asked` for, or else the longest survived.
    const shownMs = pauseMs ?? longestPauseMs;
    const shown = riskCurve.asked ?? riskCurve.points.find(({ ms }) => ms === shownMs);
    return {
      trials: trials.length,
      seed: this.#trials.seed,
      times,
      causes: causesOf(await this.#trials.scenario(setup), trials),
      longestPauseMs,
      pause: riskCurve,
      ...(needless && { needless }),
      losses,
      bytesPerNodeSecond,
      alarms,
      goals: [
        ...goals,
        ...(await this.stallGoals()),
        ...this.#pauseGoal(riskCurve, longestPauseMs),
      ],
      command: this.#trials.command(setup, trials.length),
      pauseCommand: shownMs
        ? this.#trials.command(await this.#pauseSetup(shownMs), shown?.trials ?? trials.length)
        : null,
    };
  }

  /** How long the system takes to react to a crash, by each of its measures. */
  async times(): Promise<Answers["times"]> {
    const { trials } = await this.#crashes();
    return Object.entries(this.#profile.times).map(([measure, label]) => ({
      measure,
      label,
      ms: summaryOf(trials, measure),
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

  /** The bytes per node and second, in a trial without faults. */
  async bytes(): Promise<number> {
    return needed(await this.#trials.one({}, 0), "bytesPerNodeSecond") ?? 0;
  }

  /** The longest pause that caused no alarm in the trials, or null if no alarm occurred at all. */
  async longestPause(): Promise<number | null> {
    const points = await this.#curveStart();
    return points === undefined ? null : clearMs({ safeMs: this.safeMs, points });
  }

  /**
   * Tests one pause length until an alarm occurs.
   * @param ms 0 stands for no pause, as when the user asked for none
   * @returns null for no pause, or if the timeouts guarantee that the pause is safe
   */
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
      // The curve ends at a pause that clearly outlasts the slowest detection of a crash.
      const endMs = Math.max(...detectionTimes) + 2 * (await this.#blurMs());
      const points = await withRise(this.#pauseTrials(this.effort.start), start, endMs, untilMs);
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
    const { keepsTimeouts } = this.#profile.pauses;
    const exposure = { stalls, nodes: this.exposed, stretch, keepsTimeouts };
    return needlessOf(await this.curve(longestMs), exposure);
  }

  /** The number of nodes whose stall can cause an alarm. */
  get exposed(): number {
    return this.#profile.pauses.exposed?.(this.cluster) ?? this.cluster.nodes;
  }

  /** Evaluates the goals that limit needless failovers. `stretch` is as in `needless`. */
  async stallGoals(stretch = 1): Promise<GoalRecord[]> {
    const texts = this.#question.goals.filter(isNeedlessGoal);
    const needless = texts.length === 0 ? undefined : await this.needless(stretch);
    return needless === undefined
      ? []
      : texts.map((text) => judgeNeedless(text, needless, this.effort.start));
  }

  /**
   * Evaluates --longest-pause as a goal. One alarm misses it. Without alarms, it is met if there were enough trials to
   * bound the risk. The list is empty without that flag.
   */
  #pauseGoal({ asked }: PauseCurve, longestPauseMs: number | null): GoalRecord[] {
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
    return [
      {
        ...goal,
        text,
        state,
        value: longestPauseMs,
        ci95: [null, null],
        trials,
        trialsMissed: alarms,
      },
    ];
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
      return asked === null ? found : this.#withAskedPause(found, asked, alarmMs);
    });
  }

  /**
   * Merges the point of the pause that the user asked for into the first points of the risk curve.
   * @param points sorted by pause length; only the first can be free of alarms
   * @param alarmMs a pause length that is known to cause an alarm
   */
  #withAskedPause(points: PausePoint[], asked: PausePoint, alarmMs: number): PausePoint[] {
    if (asked.alarms > 0) {
      const others = points.filter(({ ms }) => ms !== asked.ms);
      return [...others, asked].sort((a, b) => a.ms - b.ms);
    }
    // The curve keeps one alarm-free point: the longest before the alarms begin.
    const withAlarms = points.filter(({ alarms }) => alarms > 0);
    const firstAlarmMs = withAlarms[0]?.ms ?? alarmMs;
    const alarmFreeMs = clearMs({ safeMs: this.safeMs, points });
    const isLongestAlarmFree = asked.ms > alarmFreeMs && asked.ms < firstAlarmMs;
    return isLongestAlarmFree ? [asked, ...withAlarms] : points;
  }

  /**
   * The means for the functions of pauses.ts to run pause trials.
   * @param most the number of trials after which a pause length counts as alarm-free
   */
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
      const overrunMs = ms - (needed(crash, detectionMeasure) ?? NaN);
      const blurMs = await this.#blurMs();
      // A clearly longer pause always causes an alarm. A clearly shorter one is safe only if crashes predict pauses.
      if (overrunMs >= blurMs) return true;
      if (isDecidedByCrash && overrunMs < -blurMs) return false;
    }
    const paused = await this.#trials.one(await this.#pauseSetup(ms), trial);
    // One measure counts the alarms. `signs` lists other measures that are 0 unless there was an alarm.
    const [countMeasure] = alarms;
    const alarmMeasures = [countMeasure, ...(pauses.signs ?? [])];
    return alarmMeasures.some((name) => needed(paused, name) !== 0);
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
    // Where crash trials stand in for pause trials, the curve needs as many as it has trials per pause length.
    const used = isDecidedByCrash ? await this.#trials.first(setup, this.effort.start) : trials;
    const { verdict: detectionMeasure } = this.#profile;
    return used.flatMap((trial) => needed(trial, detectionMeasure) ?? []);
  }

  /** @param loss the packet loss ratio, in a trial with no other fault */
  async #falseAlarmRate(loss: number): Promise<Answers["alarms"][number]> {
    const setup = loss === 0 ? {} : { loss };
    const trial = await this.#trials.one(setup, 0);
    const hours = hoursOf(await this.#trials.scenario(setup), trial);
    // Some systems have a measure of alarms per node and hour. For the others, the rate is that of the whole cluster.
    const [countMeasure, nodeRateMeasure] = this.#profile.alarms;
    const perHour =
      nodeRateMeasure === undefined
        ? needed(trial, countMeasure)! / hours
        : needed(trial, nodeRateMeasure);
    return {
      loss,
      perHour: perHour ?? 0,
      hours,
      ...(nodeRateMeasure && { nodeHours: hours * this.cluster.nodes }),
    };
  }

  warnings(): Warning[] {
    return this.#trials.warnings();
  }

  /** The hosts whose outage would take the cluster down, and the manual failovers that would reduce their number. */
  hosts(): Promise<{ hosts?: Hosts }> {
    return this.#outages.fatalHosts();
  }

  /** The node that crashes or pauses, by its role or else its id, in the syntax of --crash. */
  get #victim(): string {
    return this.#profile.role ?? this.#profile.victim;
  }

  /**
   * Runs the crash trials. If the profile sets `endsEarly`, they first run only until the cluster should have
   * recovered. If one of them then lacks a result, all are rerun at the model's default length.
   */
  #crashes(count = this.effort.crashes): Promise<Crashes> {
    return this.#once.of(`crashes ${count}`, async () => {
      const { endsEarly, reactionMs, times } = this.#profile;
      const goals = this.#question.goals.filter((goal) => !isNeedlessGoal(goal));
      const fullLength = { crash: `${this.#victim}@${timeText(this.#warmUpMs)}`, goals };
      const run = async (setup: Setup): Promise<Crashes> => {
        await this.#trials.scenario(setup); // Rejects an invalid goal before any trial starts.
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
