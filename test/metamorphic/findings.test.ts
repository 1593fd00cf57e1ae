/** Each relation finds the kind of error that it is for. The errors are added to the settings or the results of real trials. */
import { expect, it } from "vitest";
import { findProtocol } from "../../src/protocols/registry.js";
import {
  Subject,
  type Relation,
  type RunAll,
} from "../../src/optional/hunt/metamorphic/subject.js";
import {
  CHEAP_RELATIONS,
  metamorphicWarnings,
} from "../../src/optional/hunt/metamorphic/warnings.js";
import type { Scenario } from "../../src/simulator/scenario/scenario.js";
import { runAll } from "./subjects.js";

/** Runs the scenarios for which `isWrong` holds with twice the fanout. */
function wrongWhere(isWrong: (scenario: Scenario) => boolean): RunAll {
  return (scenario) => {
    const parameters = { ...scenario.parameters, fanout: 2 };
    return runAll(isWrong(scenario) ? { ...scenario, parameters } : scenario);
  };
}

function stateOf({ test }: Relation, run: RunAll): Promise<string> {
  const subject = new Subject(findProtocol("push")!, { clock: "event", seed: 5 }, run);
  return test(subject).then(({ state }) => state);
}

const ERRORS: readonly (readonly [
  keyof typeof CHEAP_RELATIONS,
  (scenario: Scenario) => boolean,
])[] = [
  ["laterFault", ({ network }) => (network.environment?.partitions.length ?? 0) > 0],
  ["longerLimit", ({ stop }) => stop.maxRounds < 10],
  ["earlierTrials", ({ trials }) => trials > 1],
  ["tracing", ({ observe }) => observe],
  ["idleRules", ({ network }) => network.environment?.bandwidth !== undefined],
  ["slightJitter", ({ network }) => network.latency.kind !== "constant"],
];

it.each(ERRORS)(
  "%s holds, and is broken by an error that its change switches on",
  async (name, isWrong) => {
    expect(await stateOf(CHEAP_RELATIONS[name], runAll)).toBe("held");
    expect(await stateOf(CHEAP_RELATIONS[name], wrongWhere(isWrong))).toBe("broken");
  },
);

it("a warning has the relation, the difference and the settings of the changed run", async () => {
  const warnings = await metamorphicWarnings(
    findProtocol("push")!,
    5,
    wrongWhere(({ observe }) => observe),
  );
  expect(warnings).toMatchObject([
    {
      claim: CHEAP_RELATIONS.tracing.claim,
      difference: expect.stringMatching(/^\w+ is [\d.]+, not [\d.]+$/) as string,
      settings: { observe: true },
    },
  ]);
});
