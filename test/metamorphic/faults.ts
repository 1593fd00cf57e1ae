/** Relations between the answers of runs with different faults. test/README.md describes them. */
import type { Protocol } from "../../src/protocols/protocol.js";
import type { Measure } from "../../src/simulator/metrics/common.js";
import type { Settings } from "../trials.js";
import { NODES, type Outcome, type Variant } from "./workloads.js";

/** The measures that violate a relation, each with its values. */
type Violations = Record<string, string>;
/** Whether a change of a measure's mean violates a relation. */
type Rule = (measure: Measure, before: number, after: number) => boolean;

export interface FaultRelation {
  readonly appliesTo?: (protocol: Protocol) => boolean;
  readonly violations: (variant: Variant) => Promise<Violations>;
}

/** The two times of a shifted fault. By the first, every model has warmed up. */
const EARLY_SECONDS = 120;
const LATE_SECONDS = 360;

const isTime = ({ unit }: Measure): boolean => unit === "ms" || unit === "rounds";
const isTraffic = ({ unit }: Measure): boolean => unit.startsWith("bytes");
const isFailure = ({ unit, none }: Measure): boolean => unit === "share" || none !== undefined;
/** Only these models have a steady state. */
const isEndless = ({ endless }: Protocol): boolean => endless === true;

/** Tests each measure of either answer. A change within three standard errors passes; a lost value does not. */
function compare(before: Outcome, after: Outcome, isViolation: Rule): Violations {
  const found: Violations = {};
  for (const measure of [...before.answer, ...after.answer]) {
    const a = before.estimate(measure.name);
    const b = after.estimate(measure.name);
    if (a.mean === null) continue;
    const noise = 3 * Math.hypot(a.standardError, b.standardError);
    const changed = b.mean ?? Infinity;
    if (Math.abs(changed - a.mean) > noise && isViolation(measure, a.mean, changed))
      found[measure.name] = `${a.mean} -> ${b.mean}`;
  }
  return found;
}

/** Traffic is left out, because it follows the length of the trial. */
const differs: Rule = (measure, a, b) => {
  if (measure.unit === "share") return Math.abs(a - b) > 0.025;
  return !isTraffic(measure) && Math.max(a, b) > 1.5 * Math.min(a, b);
};

/** Keeps the amount of work, which a late fault would raise. */
function sameWork({ scenario: { protocol, parameters } }: Outcome): Settings {
  const count = protocol.timing?.work?.count;
  return count === undefined ? {} : { parameters: { [count]: parameters[count]! } };
}

/** As much work as lasts until this time. */
function workFor({ scenario }: Outcome, seconds: number): Settings {
  const { protocol, nodes, parameters } = scenario;
  if (protocol.timing?.work === undefined) return {};
  const { count, lasts } = protocol.timing.work;
  const secondsOf = (items: number): number =>
    lasts({
      nodes,
      parameters: { ...parameters, [count]: items },
      periodMs: 1000,
      hasReturns: false,
    });
  const items = Math.ceil((seconds - secondsOf(1)) / (secondsOf(2) - secondsOf(1)));
  return { parameters: { [count]: Math.min(items, protocol.parameters[count]!.max) } };
}

/** The failures and missing values of an answer. Those of a run with fewer nodes are marked "(small)". */
function failuresOf({ answer, estimate, scenario }: Outcome): Violations {
  const found: Violations = {};
  for (const measure of answer) {
    const { mean } = estimate(measure.name);
    const best = measure.better === "higher" ? 1 : 0;
    if (mean === null || (isFailure(measure) && Math.abs(mean - best) > 0.005))
      found[scenario.nodes === NODES ? measure.name : `${measure.name} (small)`] = String(mean);
  }
  return found;
}

export const FAULT_RELATIONS = {
  "no fault": {
    violations: async ({ run }) => ({
      ...failuresOf(await run()),
      ...failuresOf(await run({ nodes: 7 })),
    }),
  },
  "a few dead nodes": {
    // Node 0 stays up, because it often has a role.
    violations: async ({ run }) =>
      compare(await run(), await run({ nodes: NODES + 2, crash: ["1@0", "7@0"] }), differs),
  },
  "a late restart": {
    async violations({ run }) {
      const calm = await run();
      const restart = [`all:4@${calm.rounds + 2}..${calm.rounds + 4}`];
      const restarted = await run({ ...sameWork(calm), restart });
      return compare(calm, restarted, (each, a, b) => isTime(each) && Math.abs(a - b) > 0.1 * a);
    },
  },
  "a late pause": {
    async violations({ protocol, run }) {
      // A pause needs the event clock.
      const timed: Settings | undefined =
        protocol.clocks[0] === "event"
          ? undefined
          : { network: { latency: "constant", latencyMs: 20 } };
      const calm = await run(timed);
      const pause = [`7@${3 * calm.rounds}..${3 * calm.rounds + 1}`];
      const paused = await run({ ...timed, ...sameWork(calm), pause });
      return compare(
        calm,
        paused,
        (each, a, b) => (each.better === "higher" ? b > a : b < a) && differs(each, a, b),
      );
    },
  },
  "restarts in turn": {
    appliesTo: isEndless,
    async violations({ run }) {
      const two = await run({ nodes: 8, restart: ["2..3@40s..43s"] });
      const all = await run({ nodes: 8, restart: ["all@40s..43s"] });
      return compare(two, all, (each, a, b) => isTime(each) && b > 2 * a);
    },
  },
  "a shifted fault": {
    appliesTo: isEndless,
    async violations({ run }) {
      const calm = await run();
      const faults: ((seconds: number) => Settings)[] = [
        (from) => ({ crash: [`24..35@${from}s`] }),
        (from) => ({ crash: [`7@${from}s..${from + 30}s`] }),
        (from) => ({ partition: [`24..35@${from}s`] }),
      ];
      const found: Violations = {};
      for (const fault of faults) {
        const runAt = (from: number) => run({ ...workFor(calm, from + 60), ...fault(from) });
        Object.assign(
          found,
          compare(await runAt(EARLY_SECONDS), await runAt(LATE_SECONDS), differs),
        );
      }
      return found;
    },
  },
} satisfies Record<string, FaultRelation>;
