/** Records of sweeps, validations and overlays with invented figures, a page for each seed. */
import type { SweepRecord, SweptRun, SweptSetting } from "../../src/records/sweep/record.js";
import type { ValidatedCase, ValidateRecord } from "../../src/records/validate/record.js";
import type { Overlay, ViewsRecord, ViewTrial } from "../../src/records/views/record.js";
import { Draws, times } from "../draws.js";
import { environmentOf, goalOf, scenarioOf, summariesOf } from "./random-runs.js";

function headOf(draws: Draws) {
  return {
    id: `id${draws.int(0, 99)}`,
    createdAt: "2026-03-14T09:15:07.123Z",
    status: draws.chance(0.15) ? ("partial" as const) : ("complete" as const),
    command: draws.pick("hearsay it", "hearsay it", "hearsay it --quick"),
    environment: environmentOf(draws),
  };
}

function settingsOf(draws: Draws, isLarge: boolean): SweptSetting[] {
  const some = <T>(values: T[]): T[] =>
    values.slice(0, isLarge ? 8 : draws.pick(1, 2, 2, 3, 4, 5, 8));
  const all = [
    {
      field: "parameters.fanout",
      name: "fanout",
      unit: "",
      values: some([3, 1, 2, 4, 5, 6, 7, 8]),
    },
    {
      field: "parameters.wait",
      name: "wait",
      unit: "ms",
      values: some([0.5, 1e4, 2, 3, 4, 5, 6, 7]),
    },
    { field: "network.lossRatio", name: "loss", unit: "", values: some([0, 0.05, 0.2]) },
    { field: "nodes", name: "nodes", unit: "nodes", values: some([100, 1e5]) },
    { field: "protocol", name: "protocol", unit: "", values: some(["push", "pull"]) },
  ];
  if (isLarge) return all.slice(0, 2);
  return times(draws.pick(1, 1, 2, 2, 3), () => all.splice(draws.int(0, all.length - 1), 1)[0]!);
}

export function randomSweep(seed: number): SweepRecord {
  const draws = new Draws(seed);
  const settings = settingsOf(draws, seed % 16 === 15);
  const clock = draws.pick("round", "event");
  const answer = draws.pick<string[] | undefined>(
    undefined,
    undefined,
    ["coverage"],
    ["timeTo99", "messagesPerNode"],
  );
  const page = { varies: "nothing", group: 4, against: "none", extras: {} } as const;
  const scenario = scenarioOf({ ...page, draws, clock, answer }, 0);
  const goals = draws.pick([], [], ["timeTo99"], ["coverage"], ["timeTo99", "coverage"]);
  const levels = draws.pick([1, 2, 3, 4], [0, 1, 20, 21], [1, 20], [0, 0, 2], [10, 10.5, 11]);
  const [noise, gaps] = [draws.pick(0, 0.01, 0.3), draws.pick(0, 0, 0.2, 1)];
  const column = (unit: number, missing = 0): (number | null)[] => {
    const mean = draws.pick(...levels) * unit;
    return [-1, 1, 0].map((side, trial) => (trial < missing ? null : mean * (1 + side * noise)));
  };
  const runOf = (values: SweptRun["values"], index: number): SweptRun => {
    const residue = column(0.01);
    const summary = summariesOf({
      timeTo99: column(clock === "event" ? 500 : 1, draws.chance(gaps) ? draws.pick(1, 3, 3) : 0),
      coverage: residue.map((share) => 1 - share!),
      residue,
      messagesPerNode: column(1),
      bytesPerNode: column(64, draws.chance(gaps / 8) ? 3 : 0),
      ...(clock === "event" ? { bytesPerNodeSecond: column(100) } : {}),
      elapsedMs: column(1),
    });
    const judged =
      goals.length === 0 ? {} : { goals: goals.map((name) => goalOf(draws, name, "ms")) };
    const sizes = { nodes: 100, trials: 3, elapsedMs: 250 * index, atRoundLimit: 0 };
    return { key: `key${index}`, values, ...sizes, summary, ...judged };
  };
  const combinations = settings.reduce<SweptRun["values"][]>(
    (all, { values }) => all.flatMap((start) => values.map((value) => [...start, value])),
    [[]],
  );
  const runs = combinations.slice(0, draws.pick(0, 24, 24, 25, 25, 40, 40, 41, 43, 43)).map(runOf);
  const choice = runs.findLast((run) => run.goals?.every(({ state }) => state === "met"));
  const least = draws.pick("bytesPerNode", "timeTo99", "coverage");
  const tune = { least, choice: choice?.key ?? null, undecided: [], budgetMs: 1, repeat: null };
  return {
    schema: "hearsay.sweep/1",
    kind: "sweep",
    ...headOf(draws),
    title: "Gossip",
    settings,
    scenario: { ...scenario, protocol: draws.chance(0.1) ? "own" : "push" },
    backend: "wasm",
    runs,
    ...draws.maybe(goals.length > 0 ? 0.3 : 0, { tune }),
  };
}

const SOURCES = ["pittel-1987-push", "demers-1987", "reductions", "one-two-2001-a-b", "fifth"];

export function randomValidations(seed: number): ValidateRecord[] {
  const draws = new Draws(seed);
  const kind = draws.pick("validate", "validate", "fidelity");
  return times(draws.pick(1, 1, 1, 2), (): ValidateRecord => {
    const ids = SOURCES.slice(0, draws.pick(0, 1, 1, 1, 2, 3, 4));
    const citation = (id: string): string => id.padEnd(draws.pick(20, 80, 81), ".");
    return {
      schema: "hearsay.record/2",
      kind: draws.chance(0.1) ? "fidelity" : kind,
      ...headOf(draws),
      effort: "quick",
      sources: Object.fromEntries(ids.map((id) => [id, citation(id)])),
      cases: ids.flatMap((id) => casesOf(draws, id)),
    };
  });
}

function casesOf(draws: Draws, source: string): ValidatedCase[] {
  const sizes = draws.pick([4, 1, 2], [1, 5, 30], [1, 31, 2, 8], [0, 10, 100], [2, 3]);
  const levels = draws.pick([1, 2, 3.14159265], [1, 30], [1, 31], [0, 0.5, 40], [-2, 0, 2]);
  const names = ["mean_rounds", "sd_rounds", "fpr", "d", "e"].slice(0, draws.pick(1, 1, 2, 5));
  const isExact = draws.chance(0.3);
  const mode = draws.pick<unknown>("push", 7);
  return times(draws.pick(1, 3, 4, 6, 8), (index): ValidatedCase => {
    const verdict = draws.pick("pass", "pass", "pass", "open", "off", "fail", "shown", "skipped");
    const isEmpty = verdict === "skipped" || (verdict === "fail" && draws.chance(0.3));
    const turn = Math.floor(index / sizes.length);
    const measures = (isEmpty ? [] : names).map((name) => ({
      name,
      expected: draws.pick(...levels),
      ...draws.maybe(isExact ? 0.95 : 0, { expectedError: 0.125 }),
      measured: draws.chance(0.05) ? null : draws.pick(...levels),
      standardError: draws.pick(0, 0.25),
      runs: 20,
      reach: draws.pick(null, 0, 1, 1, 2, 29),
      verdict: verdict === "skipped" || draws.chance(0.2) ? "pass" : verdict,
    }));
    return {
      source,
      index,
      label: `case_${index}`.padEnd(draws.pick(0, 0, 0, 62, 63, 81), "."),
      parameters: { same: 1, node_count: sizes[index % sizes.length], mode: turn ? mode : "pull" },
      acceptance: draws.pick("hard", "hard", "soft", "reference-only"),
      measures,
      verdict,
      note: isEmpty && draws.chance(0.9) ? "too big" : null,
      elapsedMs: 125 * index,
    };
  });
}

export function randomViews(seed: number): ViewsRecord[] {
  const draws = new Draws(seed);
  const crash = draws.pick(0, 0.5, 0.5);
  return times(draws.pick(1, 1, 1, 2, 3), (): ViewsRecord => {
    const trials = draws.int(1, 3);
    const overlays = times(draws.pick(0, 1, 1, 2, 3, 4), (index): Overlay => {
      const backends = draws.pick<("wasm" | "ts")[]>(
        ["wasm", "ts"],
        ["wasm", "ts"],
        ["wasm"],
        ["ts"],
      );
      return {
        name: ["cyclon", "healer", "swapper", "cyclon"][index]!,
        protocol: "views",
        parameters: {},
        bytesPerNode: 240,
        trials: times(trials, (trial) => viewTrialOf(draws, trial + 1, backends, crash > 0)),
        digestsEqual: backends.length === 1 ? null : draws.chance(0.9),
      };
    });
    return {
      schema: "hearsay.record/2",
      kind: "views",
      ...headOf(draws),
      nodes: draws.pick(1000, 2000),
      rounds: 4,
      crash,
      healRounds: 2,
      trials,
      seed: 1,
      ...draws.maybe(0.5, { pathSources: draws.pick(3, 19, 20) }),
      overlays,
    };
  });
}

function viewTrialOf(
  draws: Draws,
  seed: number,
  backends: readonly ("wasm" | "ts")[],
  hasCrash: boolean,
): ViewTrial {
  const digest = "0123456789abcdef";
  const healed = draws.pick(1, 1, 2, 2, 3);
  return {
    seed,
    arms: backends.map((backend) => ({
      backend,
      digests: [digest, digest],
      elapsedMs: draws.int(1, 900),
      nsPerNodeRound: draws.pick(0, 0.5, 100, 100, 300, 700),
    })),
    points: times(3, (at) => ({
      round: 2 * at,
      inDegreeSd: draws.pick(1, 2, 3.5),
      clustering: draws.pick(0, 0.01, 0.3),
      pathLength: draws.pick(2.5, 3),
      components: draws.int(1, 2),
    })),
    inDegree: [...times(draws.int(2, 3), () => draws.pick(0, 1, 5)), 2],
    healing: times(hasCrash ? 3 : 0, (round) => ({
      round,
      deadLinksPerNode: Math.max(0, healed - round) / 2,
      components: draws.int(1, 2),
      largestShare: draws.pick(0.9, 1),
    })),
  };
}
