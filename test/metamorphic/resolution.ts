/** Relations on the length and the resolution of trials. They test the engine, so `hearsay check` leaves them out. */
import { whyAbsent } from "../../src/simulator/metrics/measures.js";
import { sameMeans } from "../../src/optional/hunt/metamorphic/statistical.js";
import {
  brokenBy,
  HELD,
  LATENCY_MS,
  NODES,
  REFUSED,
  type Finding,
  type Relation,
  type Run,
  type Settings,
  type Subject,
} from "../../src/optional/hunt/metamorphic/subject.js";
import { trialRecord } from "../../src/runs/trial-record.js";
import { sum } from "../../src/shared/statistics/sum.js";
import { runAll } from "./subjects.js";

/** Late enough for the other nodes to be done. */
const RETURN_ROUND = 25;
const ROUNDS_MAX = 200;

/** With their default work, these models would take millions or billions of fine ticks. */
const SHORT_WORK: Readonly<Record<string, Settings>> = {
  "bitcoin-block-compact": { parameters: { blocks: 3, interval: 5000 } },
  // Blocks of the usual size overload links of 1 Mbit/s, and each takes ten seconds.
  "cometbft-reactor": { parameters: { heights: 3, blockBytes: 500 } },
};
const shortWork = ({ protocol }: Subject): Settings => SHORT_WORK[protocol.id] ?? {};

const saidOf = ({ scenario, first }: Run): string =>
  trialRecord(scenario, first.result).idleSettings?.join() ?? "";

/** Runs the trial of `base` for longer, and compares its coverage and times. */
async function whenLonger(subject: Subject, base: Run): Promise<Finding> {
  const { result, metrics } = base.first;
  if (result.stopped === "round-limit") return HELD;
  const minRounds = Math.min(ROUNDS_MAX, Math.ceil(result.rounds) + 2 * RETURN_ROUND);
  const longer = (await subject.runLike(base, { stop: { minRounds } }))!;
  for (const name of ["coverage", "residue", "timeTo100", "timeTo90", "timeTo50"]) {
    const was = metrics[name];
    const is = longer.first.metrics[name];
    if (whyAbsent(name, base.scenario) === undefined && was !== is)
      return brokenBy(longer, `${name} is ${is}, not ${was}`);
  }
  return HELD;
}

export const longerTrial: Relation = {
  claim: "a longer trial changes no answer when crashed nodes are still to return",
  appliesTo: ({ endless }) => endless !== true,
  async test(subject) {
    const runWith = (environment: Settings["environment"] & {}) =>
      subject.run({ environment, stop: { maxRounds: ROUNDS_MAX } });
    const late = {
      from: RETURN_ROUND,
      until: RETURN_ROUND + 5,
      share: 0.3,
      state: "lost",
    } as const;
    const base = await runWith({ outages: [{ from: 0, until: RETURN_ROUND, share: 0.3 }] });
    const erased = await runWith({ outages: [late] });
    const churned = await runWith({ churn: { session: 20, downtime: 20 } });
    if (base === undefined || erased === undefined || churned === undefined) return REFUSED;
    // Churn has no end to wait for, so the answer may state its limit instead.
    const isSaid = saidOf(churned).includes("a longer trial");
    for (const run of [base, erased, ...(isSaid ? [] : [churned])]) {
      const finding = await whenLonger(subject, run);
      if (finding !== HELD) return finding;
    }
    const { kind, tickMs, periodTicks } = base.scenario.clock;
    const returnAt = RETURN_ROUND * (kind === "event" ? tickMs * periodTicks : 1);
    const lead = subject.protocol.leadMs?.(base.scenario.parameters, tickMs * periodTicks) ?? 0;
    const all = base.first.metrics["timeTo100"] ?? Infinity;
    return all + lead < returnAt
      ? brokenBy(base, `all know after ${all}, while some are down`)
      : HELD;
  },
};

export const finerTick: Relation = {
  claim: "a tick ten times as fine changes measures only slightly, also with link rates",
  appliesTo: (_, clock) => clock === "event",
  async test(subject) {
    const { protocol } = subject;
    const { scenario } = (await subject.run({ stop: { maxRounds: 1 } }))!;
    // A message takes 0.45 ms on each link, which a tick of 1 ms would round to nothing.
    const kbps = Math.max(
      1000,
      Math.round((8 * protocol.wireBytes(scenario.parameters).rumor) / 0.45),
    );
    const settings = {
      ...shortWork(subject),
      network: { latencyMs: 2 },
      environment: { uplinkKbps: kbps, downlinkKbps: kbps },
      // A model with its own period keeps it. For the others a short one saves ticks.
      clock: protocol.periodMs === undefined ? { periodMs: 20 } : {},
    };
    const chosen = await subject.run({ ...settings, stop: { maxRounds: 1 } });
    if (chosen === undefined) return REFUSED;
    return sameMeans(subject, [settings], { clock: { tickMs: chosen.scenario.clock.tickMs / 10 } });
  },
};

/** So long that any message which takes it changes its trial. */
const TAIL_MS = 20_000;

export const latencyTail: Relation = {
  claim: "messages take the tail of a lognormal latency, or the answer says that they do not",
  appliesTo: (_, clock) => clock === "event",
  async test(subject) {
    const network = { latency: "lognormal", latencyMs: LATENCY_MS, latencySigma: 1 } as const;
    const settings = { ...shortWork(subject), network, stop: { minRounds: 10 } };
    const run = await subject.run(settings);
    // A partition without nodes cuts nothing, but the engine then counts datagrams and other messages.
    const environment = { partitions: [{ from: 0, share: 0 }] };
    const counted = await subject.run({ ...settings, environment });
    if (run === undefined || counted === undefined) return REFUSED;
    const { datagrams, connected } = counted.first.result.departures!;
    const { inOrder, linkWords } = subject.protocol;
    if (connected > 0 && inOrder === undefined && linkWords === undefined) {
      if (!saidOf(run).includes("connection latencies omit the extreme tail"))
        return brokenBy(run, "the answer does not say that connections have no tail");
      if (datagrams === 0) return HELD;
    }
    // A new graph for each seed would bring its own latency.
    const { graphs: _, latency, ...rest } = run.scenario.network;
    if (latency.kind !== "quantiles") throw new Error("not a table");
    const { tailMs, ...cut } = latency;
    const long = { ...cut, tailMs: tailMs!.map(() => TAIL_MS) };
    const outcomeOf = async (seed: number, table: typeof latency) => {
      const [result] = await runAll({
        ...run.scenario,
        seed,
        network: { ...rest, latency: table },
      });
      return [result!.digest, ...result!.series.inFlight].join();
    };
    // On links each pair of nodes has one latency, and one in 1,024 lies in the tail. So this can take many trials.
    for (let seed = 0; seed < 200; seed++) {
      if ((await outcomeOf(seed, long)) !== (await outcomeOf(seed, cut))) return HELD;
    }
    return brokenBy(run, "the trials are the same without the tail");
  },
};

export const countedDuplicates: Relation = {
  claim: "redundancy counts the copies that nodes receive, also duplicates",
  appliesTo: ({ measures }) => measures === undefined,
  async test(subject) {
    const run = await subject.run({ environment: { duplicateRatio: 0.5, duplicated: "all" } });
    if (run === undefined) return REFUSED;
    const { result, metrics } = run.trials[0]!;
    const counted = metrics["redundancy"]! * NODES;
    const received = sum(result.series.redundant);
    // A copy that is still under way counts as received.
    const isRight = counted >= received && counted <= received + result.series.inFlight.at(-1)!;
    return isRight ? HELD : brokenBy(run, `${counted} redundant copies, not ${received}`);
  },
};
