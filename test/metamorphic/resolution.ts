/** Relations on the length and the resolution of trials. They test the engine, so `hearsay check` leaves them out. */
import { connectedKinds } from "../../src/protocols/protocol.js";
import { whyAbsent } from "../../src/simulator/metrics/measures.js";
import { sameMeans } from "../../src/simulator/run/metamorphic/statistical.js";
import {
  brokenBy,
  HELD,
  LATENCY_MS,
  NODES,
  REFUSED,
  type Relation,
} from "../../src/simulator/run/metamorphic/subject.js";
import { sum } from "../../src/shared/statistics/sum.js";
import { runAll } from "./subjects.js";

/** Late enough for the other nodes to be done. */
const RETURN_ROUND = 25;

export const longerTrial: Relation = {
  claim: "a longer trial changes no answer when crashed nodes are still to return",
  appliesTo: ({ endless }) => endless !== true,
  async test(subject) {
    const outages = [{ from: 0, until: RETURN_ROUND, share: 0.3 }];
    const base = await subject.run({ environment: { outages }, stop: { maxRounds: 200 } });
    if (base === undefined) return REFUSED;
    const { result, metrics } = base.trials[0]!;
    if (result.stopped === "round-limit") return HELD;
    const minRounds = Math.min(200, Math.ceil(result.rounds) + RETURN_ROUND);
    const longer = (await subject.runLike(base, { stop: { minRounds } }))!;
    for (const name of ["coverage", "residue", "timeTo100", "timeTo90", "timeTo50"]) {
      const [was, is] = [metrics[name], longer.trials[0]!.metrics[name]];
      if (whyAbsent(name, base.scenario) === undefined && was !== is)
        return brokenBy(longer, `${name} is ${is}, not ${was}`);
    }
    const { kind, tickMs, periodTicks } = base.scenario.clock;
    const returnAt = RETURN_ROUND * (kind === "event" ? tickMs * periodTicks : 1);
    const lead = subject.protocol.leadMs?.(base.scenario.parameters, tickMs * periodTicks) ?? 0;
    const all = metrics["timeTo100"] ?? Infinity;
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

export const latencyTail: Relation = {
  claim: "some messages take the tail of a lognormal latency",
  // The latency of a connection has no tail, and `hearsay run` says so.
  appliesTo: (protocol, clock) => {
    const defaults = Object.entries(protocol.parameters).map(
      ([name, spec]) => [name, spec.default] as const,
    );
    const isConnected = connectedKinds(protocol, Object.fromEntries(defaults)) === true;
    return (
      clock === "event" &&
      (!isConnected || protocol.inOrder !== undefined || protocol.linkWords !== undefined)
    );
  },
  async test(subject) {
    const network = { latency: "lognormal", latencyMs: LATENCY_MS, latencySigma: 1 } as const;
    const run = await subject.run({ network, stop: { minRounds: 10 } });
    if (run === undefined) return REFUSED;
    // A new graph for each seed would bring its own latency.
    const { graphs: _, latency, ...rest } = run.scenario.network;
    if (latency.kind !== "quantiles") throw new Error("not a table");
    const { tailMs: __, ...cut } = latency;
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
      if ((await outcomeOf(seed, latency)) !== (await outcomeOf(seed, cut))) return HELD;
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
    const [counted, received] = [metrics["redundancy"]! * NODES, sum(result.series.redundant)];
    // A copy that is still under way counts as received.
    const isRight = counted >= received && counted <= received + result.series.inFlight.at(-1)!;
    return isRight ? HELD : brokenBy(run, `${counted} redundant copies, not ${received}`);
  },
};
