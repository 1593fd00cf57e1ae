/** "Try it here" without a browser: its first settings, its command, and its words about a trial. */
import { expect, it } from "vitest";
import type { RunRecord, TrialRecord } from "../../records/run/record.js";
import { commandOf, startSettings } from "./form.js";
import { curveOf, factsOf, verdictOf } from "./outcome.js";
import { panelProtocols, type PanelTrial } from "./trial.js";
import { makeRecord } from "../../../test/report/fixture.js";

const MADE = makeRecord({
  name: "pull",
  mode: "pull",
  nodes: 8,
  trials: 2,
  seed: 5,
  lossRatio: 0.25,
});
const SETTINGS = startSettings([MADE]);
const RECORD: RunRecord = {
  ...MADE,
  digestKind: "course",
  scenario: { ...MADE.scenario, parameters: SETTINGS.parameters },
};
const TRIAL = RECORD.arms[0]!.trials[0]!;

const changed = (scenario: Partial<RunRecord["scenario"]>): RunRecord => {
  return { ...RECORD, scenario: { ...RECORD.scenario, ...scenario } };
};
const finished = (changes: Partial<TrialRecord>): PanelTrial => {
  const record = { ...TRIAL, ...changes };
  return { record, tracedDigest: record.digest } as PanelTrial;
};
const { network, clock } = RECORD.scenario;

it("starts with the first run that it can repeat", () => {
  const others = [
    changed({ nodes: 1_000_001 }),
    changed({ protocol: "swim-basic" }),
    changed({ clock: { ...clock, kind: "event" } }),
    ...[{ topology: "ring" }, { latency: "cities" }, { dcs: 2 }].map((more) =>
      changed({ network: { ...network, ...more } }),
    ),
  ];
  const first = changed({ nodes: 1_000_000, parameters: { fanout: 3 } });
  expect(commandOf(startSettings([...others, first, RECORD]))).toBe(
    "hearsay run pull --nodes 1000000 --seed 5 --trials 1 --set fanout=3 --loss 0.25",
  );
  expect(commandOf(startSettings(others))).toBe(
    "hearsay run push --nodes 100000 --seed 1 --trials 1",
  );
  const own = { ...SETTINGS, protocol: { ...SETTINGS.protocol, id: "mine" } };
  expect(commandOf(own)).toMatch(/^hearsay run \.\/mine /);
});

it("offers the protocols that spread one rumor in rounds", () => {
  expect(panelProtocols.map(({ id }) => id).join(" ")).toMatchSnapshot();
});

it("compares a trial with the record of the same settings", () => {
  const { digestKind: _, ...older } = RECORD;
  const otherWay = { series: { ...TRIAL.series, messages: [0, 99] }, rounds: 99 };
  const said = (trial: PanelTrial, ...records: RunRecord[]): string =>
    Object.values(verdictOf(SETTINGS, trial, records)).join(": ");
  const others = [
    changed({ nodes: 9 }),
    changed({ protocol: "push" }),
    changed({ network: { ...network, lossRatio: 0 } }),
    changed({ parameters: { ...SETTINGS.parameters, fanout: 2 } }),
    { ...RECORD, arms: RECORD.arms.map((arm) => ({ ...arm, trials: arm.trials.slice(1) })) },
  ];
  const ended = `wrong: The command line's run of these settings ended after ${TRIAL.rounds} rounds in ${TRIAL.digest}.`;
  expect(said(finished({}), ...others)).toMatch(/^plain: No run in this page has these settings/);
  expect(said(finished({}), ...others, RECORD, older)).toMatch(/^fine: The same digest/);
  expect(said(finished({ digest: "other" }), older)).toMatch(/^plain: .* was not compared\.$/);
  expect(said(finished({ rounds: TRIAL.rounds + 1 }), RECORD)).toMatch(
    /^plain: .* was stopped after/,
  );
  expect(said(finished({ digest: "other" }), RECORD)).toBe(ended);
  expect([RECORD, older].map((record) => said(finished(otherWay), record))).toEqual([ended, ended]);
  expect(said({ ...finished({}), tracedDigest: "x" }, RECORD)).toBe(
    "wrong: The traced trial ended in another state: x.",
  );
});

it("tells the facts and the curve of a trial", () => {
  const figures = { digest: "d", rounds: 3, elapsedMs: 1.5, nsPerNodeRound: 62.5 };
  const words = (metrics: TrialRecord["metrics"]): string =>
    factsOf(SETTINGS, finished({ ...figures, metrics })).replace(/(<[^>]*>)+/g, "|");
  expect(words({ residue: 0.2, messagesPerNode: 2.25 }).split("\n").slice(2)).toEqual([
    "|Ended|after 3 rounds: all informed|",
    "|Never informed|2 nodes|",
    "|Rumor messages per node|2.25|",
    "|Time in this browser|1.5 ms, 62.5 ns per node and round|",
  ]);
  expect(words({})).toContain("|0 nodes|\n|Rumor messages per node|0|");
  const curve = (coverage: number[]) =>
    curveOf(SETTINGS, finished({ series: { time: [0, 1, 2], coverage, messages: [] } }));
  expect(curve([0.125, 0.25, 0.375]).model.summary).toBe("pull on 8 nodes never reached half.");
  expect(curve([0.125, 0.5, 1]).model).toMatchObject({
    summary: "pull on 8 nodes reached half in round 1.",
    x: { min: 0 },
    y: { min: 0, max: 1 },
    series: [
      {
        style: 0,
        points: [
          [0, 0.125],
          [1, 0.5],
          [2, 1],
        ],
      },
    ],
  });
});
