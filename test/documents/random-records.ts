/** Records of sweeps, validations and overlays with invented figures, a page for each seed. */
import type { StoredSweep, SweptRun, SweptSetting } from "../../src/records/sweep/record.js";
import type { ValidatedCase, ValidateRecord } from "../../src/records/validate/record.js";
import type { Overlay, ViewsRecord, ViewTrial } from "../../src/records/views/record.js";
import { Random, times } from "../random.js";
import { environmentOf, goalOf, scenarioOf, summariesOf } from "./random-runs.js";

function headOf(random: Random) {
  return {
    id: `id${random.int(0, 99)}`,
    createdAt: "2026-03-14T09:15:07.123Z",
    status: random.chance(0.15) ? ("partial" as const) : ("complete" as const),
    command: random.pick("hearsay it", "hearsay it", "hearsay it --quick"),
    environment: environmentOf(random),
  };
}

function settingsOf(random: Random, isLarge: boolean): SweptSetting[] {
  const some = <T>(values: T[]): T[] =>
    values.slice(0, isLarge ? 8 : random.pick(1, 2, 2, 3, 4, 5, 8));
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
  return times(random.pick(1, 1, 2, 2, 3), () => all.splice(random.int(0, all.length - 1), 1)[0]!);
}

export function randomSweep(seed: number): StoredSweep {
  const random = new Random(seed);
  const settings = settingsOf(random, seed % 16 === 15);
  const clock = random.pick("round", "event");
  const answer = random.pick<string[] | undefined>(
    undefined,
    undefined,
    ["coverage"],
    ["timeTo99", "messagesPerNode"],
  );
  const page = { varies: "nothing", group: 4, against: "none", extras: {} } as const;
  const scenario = scenarioOf({ ...page, random, clock, answer }, 0);
  const goals = random.pick([], [], ["timeTo99"], ["coverage"], ["timeTo99", "coverage"]);
  const levels = random.pick([1, 2, 3, 4], [0, 1, 20, 21], [1, 20], [0, 0, 2], [10, 10.5, 11]);
  const noise = random.pick(0, 0.01, 0.3);
  const gaps = random.pick(0, 0, 0.2, 1);
  const column = (unit: number, missing = 0): (number | null)[] => {
    const mean = random.pick(...levels) * unit;
    return [-1, 1, 0].map((side, trial) => (trial < missing ? null : mean * (1 + side * noise)));
  };
  const runOf = (values: SweptRun["values"], index: number): SweptRun => {
    const residue = column(0.01);
    const summary = summariesOf({
      timeTo99: column(clock === "event" ? 500 : 1, random.chance(gaps) ? random.pick(1, 3, 3) : 0),
      coverage: residue.map((share) => 1 - share!),
      residue,
      messagesPerNode: column(1),
      bytesPerNode: column(64, random.chance(gaps / 8) ? 3 : 0),
      ...(clock === "event" ? { bytesPerNodeSecond: column(100) } : {}),
      elapsedMs: column(1),
    });
    const judged =
      goals.length === 0 ? {} : { goals: goals.map((name) => goalOf(random, name, "ms")) };
    const sizes = { nodes: 100, trials: 3, elapsedMs: 250 * index, atRoundLimit: 0 };
    return { key: `key${index}`, values, ...sizes, summary, ...judged };
  };
  const combinations = settings.reduce<SweptRun["values"][]>(
    (all, { values }) => all.flatMap((start) => values.map((value) => [...start, value])),
    [[]],
  );
  const runs = combinations.slice(0, random.pick(0, 24, 24, 25, 25, 40, 40, 41, 43, 43)).map(runOf);
  const choice = runs.findLast((run) => run.goals?.every(({ state }) => state === "met"));
  const least = random.pick("bytesPerNode", "timeTo99", "coverage");
  const tune = { least, choice: choice?.key ?? null, undecided: [], budgetMs: 1, repeat: null };
  return {
    schema: "hearsay.sweep/1",
    kind: "sweep",
    ...headOf(random),
    title: "Gossip",
    settings,
    scenario: { ...scenario, protocol: random.chance(0.1) ? "own" : "push" },
    backend: "wasm",
    runs,
    ...random.maybe(goals.length > 0 ? 0.3 : 0, { tune }),
  };
}

const SOURCES = ["pittel-1987-push", "demers-1987", "reductions", "one-two-2001-a-b", "fifth"];

export function randomValidations(seed: number): ValidateRecord[] {
  const random = new Random(seed);
  const kind = random.pick("validate", "validate", "fidelity");
  return times(random.pick(1, 1, 1, 2), (): ValidateRecord => {
    const ids = SOURCES.slice(0, random.pick(0, 1, 1, 1, 2, 3, 4));
    const citation = (id: string): string => id.padEnd(random.pick(20, 80, 81), ".");
    return {
      schema: "hearsay.record/2",
      kind: random.chance(0.1) ? "fidelity" : kind,
      ...headOf(random),
      effort: "quick",
      sources: Object.fromEntries(ids.map((id) => [id, citation(id)])),
      cases: ids.flatMap((id) => casesOf(random, id)),
    };
  });
}

function casesOf(random: Random, source: string): ValidatedCase[] {
  const sizes = random.pick([4, 1, 2], [1, 5, 30], [1, 31, 2, 8], [0, 10, 100], [2, 3]);
  const levels = random.pick([1, 2, 3.14159265], [1, 30], [1, 31], [0, 0.5, 40], [-2, 0, 2]);
  const names = ["mean_rounds", "sd_rounds", "fpr", "d", "e"].slice(0, random.pick(1, 1, 2, 5));
  const isExact = random.chance(0.3);
  const mode = random.pick<unknown>("push", 7);
  return times(random.pick(1, 3, 4, 6, 8), (index): ValidatedCase => {
    const verdict = random.pick("pass", "pass", "pass", "open", "off", "fail", "shown", "skipped");
    const isEmpty = verdict === "skipped" || (verdict === "fail" && random.chance(0.3));
    const turn = Math.floor(index / sizes.length);
    const measures = (isEmpty ? [] : names).map((name) => ({
      name,
      expected: random.pick(...levels),
      ...random.maybe(isExact ? 0.95 : 0, { expectedError: 0.125 }),
      measured: random.chance(0.05) ? null : random.pick(...levels),
      standardError: random.pick(0, 0.25),
      runs: 20,
      reach: random.pick(null, 0, 1, 1, 2, 29),
      verdict: verdict === "skipped" || random.chance(0.2) ? "pass" : verdict,
    }));
    return {
      source,
      index,
      label: `case_${index}`.padEnd(random.pick(0, 0, 0, 62, 63, 81), "."),
      parameters: { same: 1, node_count: sizes[index % sizes.length], mode: turn ? mode : "pull" },
      acceptance: random.pick("hard", "hard", "soft", "reference-only"),
      measures,
      verdict,
      note: isEmpty && random.chance(0.9) ? "too big" : null,
      elapsedMs: 125 * index,
    };
  });
}

export function randomViews(seed: number): ViewsRecord[] {
  const random = new Random(seed);
  const crash = random.pick(0, 0.5, 0.5);
  return times(random.pick(1, 1, 1, 2, 3), (): ViewsRecord => {
    const trials = random.int(1, 3);
    const overlays = times(random.pick(0, 1, 1, 2, 3, 4), (index): Overlay => {
      const backends = random.pick<("wasm" | "ts")[]>(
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
        trials: times(trials, (trial) => viewTrialOf(random, trial + 1, backends, crash > 0)),
        digestsEqual: backends.length === 1 ? null : random.chance(0.9),
      };
    });
    return {
      schema: "hearsay.record/2",
      kind: "views",
      ...headOf(random),
      nodes: random.pick(1000, 2000),
      rounds: 4,
      crash,
      healRounds: 2,
      trials,
      seed: 1,
      ...random.maybe(0.5, { pathSources: random.pick(3, 19, 20) }),
      overlays,
    };
  });
}

function viewTrialOf(
  random: Random,
  seed: number,
  backends: readonly ("wasm" | "ts")[],
  hasCrash: boolean,
): ViewTrial {
  const digest = "0123456789abcdef";
  const healed = random.pick(1, 1, 2, 2, 3);
  return {
    seed,
    arms: backends.map((backend) => ({
      backend,
      digests: [digest, digest],
      elapsedMs: random.int(1, 900),
      nsPerNodeRound: random.pick(0, 0.5, 100, 100, 300, 700),
    })),
    points: times(3, (at) => ({
      round: 2 * at,
      inDegreeSd: random.pick(1, 2, 3.5),
      clustering: random.pick(0, 0.01, 0.3),
      pathLength: random.pick(2.5, 3),
      components: random.int(1, 2),
    })),
    inDegree: [...times(random.int(2, 3), () => random.pick(0, 1, 5)), 2],
    healing: times(hasCrash ? 3 : 0, (round) => ({
      round,
      deadLinksPerNode: Math.max(0, healed - round) / 2,
      components: random.int(1, 2),
      largestShare: random.pick(0.9, 1),
    })),
  };
}
