/**
 * Compares models that track only some nodes with the same model tracking every node. Both must
 * have the same distributions. The expected values come from our own exact run, at sizes that it
 * can handle.
 */
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";
import type { ScenarioSettings } from "../../src/simulator/scenario/schema.js";
import { ksDistance, ksDistanceMax } from "../../src/shared/statistics/rank-tests.js";
import { inlineExecutor } from "../inline-trial.js";
import { eventsExactly } from "./exact-events.js";
import { meanOf, type Effort, type Formula, type PublishedSource } from "./source.js";
import type { Scenario } from "../../src/simulator/scenario/scenario.js";

type Values = Readonly<Record<string, number>>;

/** Parameters of a case, in bench/oracle/reductions.json. */
interface Reduction {
  /** The scenario as a user's file contains it, without its name. */
  readonly scenario: Omit<ScenarioSettings, "name">;
  /** Parameters of the protocol that make a run the reduced one, and the exact one. */
  readonly reduced: Values;
  /**
   * null: a separate program runs the exact rules, because serf-event always uses its reductions.
   */
  readonly exact: Values | null;
  /** The trials of each side at the quick effort. */
  readonly trials: number;
  /** Figures of a trial whose distribution must be the same. */
  readonly distributions?: readonly string[];
  /**
   * Figures whose means must be equal, because the runs average over different numbers of nodes.
   * Each has a parameter to divide by, or null.
   */
  readonly means?: Readonly<Record<string, string | null>>;
}

/** A distance that two samples of one distribution exceed once in a thousand cases. */
const LEVEL = 0.001;
const TIMES: Readonly<Record<Effort, number>> = { quick: 1, normal: 3, full: 25 };
/** Larger cases need more than the quick effort. */
const QUICK_NODES_MAX = 100;
/** The two sides use different seeds, because the samples must be independent. */
const EXACT_SEED = 1_000_001;

type Samples = Readonly<Record<string, readonly number[]>>;

/** Figures of each trial by name; Infinity for what did not happen by its end. */
async function sample(scenario: Scenario, firstSeed: number, trials: number): Promise<Samples> {
  const { protocol, nodes, parameters, network, clock, stop } = scenario;
  const { runTrial } = await inlineExecutor("wasm", {
    protocol: protocol.id,
    nodes,
    parameters,
    network,
    clock,
    ...stop,
  });
  const summaries = Array.from({ length: trials }, (_, trial) =>
    protocol.measures!.summary(runTrial(firstSeed + trial).series.measures),
  );
  return Object.fromEntries(
    Object.keys(summaries[0]!).map((name) => [
      name,
      summaries.map((each) => each[name] ?? Infinity),
    ]),
  );
}

function meanFormula(name: string, exact: readonly number[], reduced: readonly number[]): Formula {
  const { value: expected, standardError: expectedError } = meanOf(exact);
  return { name, expected, expectedError, estimate: meanOf(reduced) };
}

/** The means, where all trials have one, and the distance of Kolmogorov and Smirnov. */
function sameDistribution(
  name: string,
  exact: readonly number[],
  reduced: readonly number[],
): readonly Formula[] {
  const distance = {
    name: `${name}: KS distance`,
    expected: 0,
    expectedError: 0,
    estimate: { value: ksDistance(exact, reduced), standardError: 0, runs: reduced.length },
    reach: ksDistanceMax(LEVEL, exact.length, reduced.length),
    most: 1,
  };
  const isWhole = [...exact, ...reduced].every(Number.isFinite);
  return isWhole ? [meanFormula(name, exact, reduced), distance] : [distance];
}

export const reductions: PublishedSource = {
  id: "reductions",
  async measure(published, effort) {
    const given = published as unknown as Reduction;
    const { scenario: settings, reduced, exact, distributions = [], means = {} } = given;
    const nodes = Number(settings.nodes);
    if (effort === "quick" && nodes > QUICK_NODES_MAX) {
      return { skipped: `${nodes} nodes need a longer run` };
    }
    // The exact scenario differs only in a setting that users cannot choose: it tracks all nodes.
    const layer = {
      settings: { ...settings, parameters: { ...settings.parameters, ...reduced } },
      label: (field: string) => `reductions: ${field}`,
    };
    const scenario = await resolveScenario([layer]).build();
    const trials = given.trials * TIMES[effort];
    const few = await sample(scenario, 1, trials);
    const all =
      exact === null
        ? eventsExactly(scenario, EXACT_SEED, trials)
        : await sample(
            { ...scenario, parameters: { ...scenario.parameters, ...exact } },
            EXACT_SEED,
            trials,
          );
    const meanOfBoth = ([name, by]: readonly [string, string | null]): Formula => {
      const divided = (samples: Samples, { [by ?? ""]: tracked = 1 }: Values): readonly number[] =>
        samples[name]!.map((value) => value / tracked);
      const label = by === null ? name : `${name} per tracked`;
      return meanFormula(label, divided(all, exact ?? {}), divided(few, reduced));
    };
    return {
      formulas: [
        ...distributions.flatMap((name) => sameDistribution(name, all[name]!, few[name]!)),
        ...Object.entries(means).map(meanOfBoth),
      ],
    };
  },
};
