/** Records of runs with invented figures: a page for each seed. Nothing is simulated, so any combination can occur. */
import type { Environment } from "../../src/records/head.js";
import type {
  RunVariant,
  GoalRecord,
  Observed,
  RunRecord,
  StoredRun,
  StoredScenario,
  Summary,
  TrialRecord,
} from "../../src/records/run/record.js";
import { upgradeRun } from "../../src/records/upgrade/run.js";
import { deflated, summarizeValues } from "../report/fixture.js";
import { Random, times } from "../random.js";

type Family = "rumor" | "detector" | "model";

/** The choices that all runs of a page share. */
interface Page {
  readonly random: Random;
  readonly family: Family;
  readonly clock: "round" | "event" | "both";
  readonly varies: "nodes" | "loss" | "fanout" | "protocol" | "all" | "nothing";
  /** This many consecutive runs have the same protocol. */
  readonly group: number;
  readonly against: "none" | "first" | "before" | "one";
  readonly answer: string[] | undefined;
  readonly hasGoals: boolean;
  readonly trials: number;
  /** Means of measures, and their relative spread over the trials. */
  readonly levels: readonly number[];
  readonly noise: number;
  /** Probability that a run lacks a value, in some trials or in all. */
  readonly gaps: number;
  readonly extras: Readonly<Record<string, number>>;
}

const ANSWERS: Readonly<Record<Family, readonly (string[] | undefined)[]>> = {
  rumor: [
    undefined,
    undefined,
    ["residue", "messagesPerNode"],
    ["timeTo99", "residue", "bytesPerNode"],
    ["timeTo100", "bytesPerNode"],
    ["coverage", "messagesPerNode"],
    ["bytesPerNode", "timeTo99"],
    ["rounds"],
    ["unknown"],
  ],
  detector: [
    undefined,
    undefined,
    ["firstKnows", "bytesPerNodeSecond"],
    ["falseAlarmsPerNodeHour"],
  ],
  model: [undefined, ["decided", "bytesPerNode"], ["waitMs", "forks", "bytesPerNode"], ["depth"]],
};

const OWN_MEASURES: NonNullable<RunRecord["measures"]> = {
  decided: { unit: "share", better: "higher", meaning: "entries that are decided" },
  waitMs: { unit: "ms", better: "lower", meaning: "until a decision", says: "it takes #" },
  forks: {
    unit: "number",
    better: "lower",
    meaning: "forks",
    says: "# forks",
    none: "without a fork",
  },
  depth: { unit: "number", meaning: "depth of the tree" },
  repairSteps: { unit: "number", meaning: "steps of a repair" },
  idleTicks: { unit: "number", meaning: "ticks without work" },
};

const LEVELS = [
  [1, 2, 3, 4, 6],
  [10, 10.2, 10.5, 11, 15, 20],
  [1, 10, 20, 21, 400],
  [0, 1, 2, 20],
  [8],
];

/** @param fixed choices that are not random */
export function randomRuns(
  seed: number,
  fixed: Partial<Page> & { readonly count?: number } = {},
): RunRecord[] {
  const random = new Random(seed);
  const family = fixed.family ?? random.pick("rumor", "rumor", "rumor", "detector", "model");
  const page: Page = {
    random,
    family,
    clock:
      family === "detector" ? "event" : random.pick("round", "round", "event", "event", "both"),
    varies: random.pick("nodes", "loss", "fanout", "fanout", "protocol", "all", "nothing"),
    group: random.pick(2, 4, 4, 5, 8),
    against: random.pick("none", "none", "none", "none", "none", "first", "first", "before", "one"),
    answer: random.pick(...ANSWERS[family]),
    hasGoals: random.chance(0.2),
    trials: random.pick(1, 2, 3, 3),
    levels: random.pick(...LEVELS),
    noise: random.pick(0, 0.002, 0.03, 0.3),
    gaps: random.pick(0, 0, 0, 0.15, 0.5, 1),
    extras: {
      ...random.maybe(0.1, { voters: random.pick(5, 5000) }),
      ...random.maybe(family === "detector" ? 0.8 : 0, { subjects: random.pick(16, 1000) }),
    },
    ...fixed,
  };
  const count = seed % 150 === 7 ? 41 : random.pick(1, 1, 2, 2, 2, 3, 3, 4, 4, 5, 6, 7, 8, 9);
  return times(fixed.count ?? count, (index) => upgraded(recordOf(page, index), family));
}

/** The built-in models whose names the runs have spread a rumor, so other families are read like a user's protocol. */
function upgraded(stored: StoredRun, family: Family): RunRecord {
  if (family === "rumor") return upgradeRun(stored);
  const record = upgradeRun({ ...stored, scenario: { ...stored.scenario, steps: "" } });
  return { ...record, scenario: { ...record.scenario, steps: stored.scenario.steps } };
}

export function environmentOf(random: Random): Environment {
  const isOther = random.chance(0.1);
  return {
    node: isOther ? "26.11.0" : "26.10.0",
    v8: "14.6",
    os: "Linux",
    arch: "x64",
    cpu: "A CPU",
    cores: 2,
    memoryBytes: 2 ** 33,
    commit: isOther ? random.pick(null, "fedcba9876543210") : "0123456789abcdef",
    dirty: isOther ? random.pick(null, true) : false,
    wasmHash: "0011",
    flags: isOther ? ["--one", "--two"] : [],
    class: isOther && random.chance(0.6) ? "other" : "usual",
  };
}

export function goalOf(random: Random, measure: string, unit: string): GoalRecord {
  const state = random.pick("met", "met", "met", "missed", "undecided");
  const value = random.pick(null, 0.5, 12, 12, 1500);
  const half = random.pick(null, 0, 0.25);
  return {
    text: `${measure} <= 12`,
    measure,
    of: random.pick("mean", "mean", "p90"),
    comparison: "<=",
    limit: random.pick(0, 0.5, 12),
    unit,
    state,
    value,
    ci95: value === null || half === null ? [null, null] : [value - half, value + half],
    trials: 3,
    trialsMissed: random.int(0, 2),
  };
}

function recordOf(page: Page, index: number): StoredRun {
  const { random, family } = page;
  const scenario = scenarioOf(page, index);
  const isOdd = random.chance(0.12);
  const trials = trialsOf(page, scenario, isOdd ? random.int(0, 2) : page.trials);
  const backends = random.pick<RunVariant["backend"][]>(
    ["wasm", "ts"],
    ["wasm", "ts"],
    ["wasm"],
    ["ts"],
  );
  const ratio = random.pick(0.5, 1, 1.25, 3);
  const ends = random.pick([null, null], [0.8, 1.1], [1, 2], [0.5, 1], [0, 2]);
  const [low, high] = ends.map((end) => (end === null ? null : end * ratio));
  const isPaired = backends.length > 1 && trials.length > 0;
  const goals = times(random.pick(1, 1, 2), (at) => goalOf(random, `goal${at}`, "ms"));
  return {
    schema: "hearsay.record/2",
    kind: "run",
    id: `id${index}`,
    createdAt: "2026-03-14T09:15:07.123Z",
    status: isOdd ? "partial" : "complete",
    command: `hearsay run ${page.varies === "all" ? scenario.name : "suite"}`,
    scenario,
    environment: environmentOf(random),
    arms: backends.map((backend, at) =>
      variantOf(page, backend, isOdd && at > 0 ? trials.slice(1) : trials),
    ),
    ...(family === "model" && page.group !== 5 ? { measures: OWN_MEASURES } : {}),
    observed: trials.length > 0 && random.chance(0.4) ? observedOf(random) : null,
    agreement: { digestsEqual: isPaired ? !random.chance(0.04) : random.pick(null, null, true) },
    comparison: {
      speedup: isPaired ? { ratio, ci95: [low!, high!], rounds: page.trials } : null,
      timed: isPaired && page.clock === "round",
    },
    ...(page.hasGoals ? { goals } : {}),
  };
}

export function scenarioOf(
  page: Pick<Page, "random" | "varies" | "group" | "clock" | "against" | "answer" | "extras">,
  index: number,
): StoredScenario {
  const { random, varies, group, answer } = page;
  const step = (what: Page["varies"]): number =>
    varies === what ? index % group : varies === "all" ? random.pick(0, 0, 0, 1) : 0;
  const turn = varies === "protocol" ? index : Math.floor(index / group) + (group % 3);
  const protocol = ["push", "pull", "push-pull", "flood"][varies === "nothing" ? 0 : turn % 4]!;
  const kind = page.clock === "both" ? random.pick("round", "event") : page.clock;
  const base = { none: -1, first: 0, before: index - (index % 2), one: index === 1 ? 0 : -1 };
  const titles = [`Gossip, case ${index}`, `${protocol} with ${index}`, "", "Alike", `t${index}`];
  const latency = [{}, { latencyMs: 2.5 }, { latencyMsMin: 10, latencyMsMax: 90 }][group % 3];
  const event = { name: random.pick("outage", "outage", "outage", ""), from: 1, until: null };
  return {
    name: varies === "nodes" && group === 5 ? protocol : `${protocol}-${index}`,
    ...(answer === undefined ? {} : { answer }),
    ...(base[page.against] < 0 ? {} : { against: `${protocol}-${base[page.against]}` }),
    protocol,
    ...random.maybe(0.03, { steps: "0".repeat(32) }),
    title: titles[(group + varies.length) % titles.length]!,
    parameters: { fanout: 1 + step("fanout"), ...page.extras },
    nodes: 1000 * 4 ** (group === 5 ? (step("nodes") * 3) % 5 : step("nodes")),
    network: {
      topology: "complete",
      lossRatio: step("loss") / 16,
      ...("voters" in page.extras ? latency : {}),
      ...(group === 8 ? { dcs: 2, edges: index } : {}),
    },
    clock: { kind, tickMs: kind === "event" ? 10 : 0, periodTicks: 100 },
    seed: varies === "all" ? random.int(1, 2) : 1,
    trials: 3,
    ...random.maybe(0.05, { endless: true }),
    ...random.maybe(group === 2 ? 0.7 : 0, {
      events: [event, { name: "cut", from: 2, until: 3 }],
    }),
  };
}

/** A value for each trial. */
function columnOf({ random, levels, noise, gaps }: Page, count: number, unit: number): number[] {
  const mean = random.pick(...levels) * unit;
  const spread = random.chance(gaps / 4) ? 0 : noise;
  return times(count, (trial) => mean * (1 + spread * [-1, 1, 0][trial]!));
}

function metricsOf(page: Page, scenario: StoredScenario, count: number) {
  const { random, family, gaps } = page;
  const isEvent = scenario.clock.kind === "event";
  const plain = (unit = 1): number[] => columnOf(page, count, unit);
  const gappy = (unit: number): (number | null)[] => {
    const missing = random.chance(gaps) ? random.pick(1, count, count) : 0;
    return plain(unit).map((value, trial) => (trial < missing ? null : value));
  };
  const fault = (unit: number): number[] => plain(random.pick(0, unit));
  const unit = isEvent ? 500 : 1;
  const residue = fault(random.pick(1e-8, 1e-5, 1e-3));
  const to99 = gappy(unit);
  const own = {
    rumor: {
      timeTo99: to99,
      timeTo99_9: gappy(unit),
      timeTo100: gappy(2 * unit),
      redundancy: plain(0.25),
      ...(isEvent && page.group === 8 ? { deliveredMsTo99: to99 } : {}),
    },
    detector: {
      firstKnows: gappy(250),
      allKnow: gappy(1000),
      falseAlarms: fault(1),
      falseAlarmsPerNodeHour: fault(0.5),
      slowAlarmsPerNodeHour: fault(0.25),
      flapsPerNodeHour: fault(0.125),
    },
    model: {
      decided: fault(1 / 1024).map((lack) => 1 - lack),
      waitMs: gappy(100),
      forks: fault(1),
      depth: plain(),
      repairSteps: fault(1),
      idleTicks: gappy(1),
    },
  }[family];
  return {
    coverage: residue.map((share) => 1 - share),
    residue,
    ...own,
    messagesPerNode: plain(),
    messages: plain(1000),
    requests: fault(500),
    lost: fault(random.pick(2, 100)),
    bytesPerNode: plain(64),
    ...(isEvent ? { bytesPerNodeSecond: plain(100) } : {}),
    ...(page.group === 8 ? { crossDcBytes: plain(900), crossDcShare: plain(0.001) } : {}),
    ...random.maybe(0.03, { viewBytesPerNode: plain() }),
  } satisfies Record<string, (number | null)[]>;
}

function trialsOf(page: Page, scenario: StoredScenario, count: number): TrialRecord[] {
  const { random, family } = page;
  const columns = Object.entries(metricsOf(page, scenario, count));
  const unit = (scenario.clock.kind === "event" ? 500 : 1) * (random.chance(0.08) ? 10 : 1);
  const end = random.pick(1, 1, 1, 0.75, 0.5, 0.25);
  const down = random.pick([0, 2, 2], [0, 2, 2], [0, 1, 0], [0, 0, 0], [0, null, 0]);
  const isTimed = family !== "rumor" || random.chance(0.1);
  return times(count, (trial) => {
    const length = random.int(3, 4);
    const time = times(length, (at) => at * unit);
    const share = (at: number): number => end * (at === length - 1 ? 1 : 4 ** (at - length));
    const measures = {
      rumor: {},
      detector: { subjectsDown: down, awareShare: times(length, (at) => down[1]! && share(at)) },
      model: page.group === 2 ? { hops1Share: [1, 0.25], hops3Share: [0, 0.75 * end] } : {},
    }[family];
    return {
      seed: trial + 1,
      digest: "0123456789abcdef",
      rounds: length - random.pick(1, 1.25, 1.5),
      stopped: isTimed ? "round-limit" : random.pick("coverage", "quiescent", ...rarely(random)),
      elapsedMs: 0,
      nsPerNodeRound: 0,
      metrics: Object.fromEntries(columns.map(([name, values]) => [name, values[trial] ?? null])),
      series: {
        time,
        coverage: times(length, (at) => (family === "rumor" ? share(at) : at > 0 ? 1 : trial % 2)),
        messages: times(length, (at) => (at === 0 ? 0 : random.pick(0, 500, 1000, 3000))),
        measures: measures as Record<string, (number | null)[]>,
      },
    };
  });
}

function rarely(random: Random): TrialRecord["stopped"][] {
  return random.chance(0.1) ? ["round-limit", "interrupted"] : [];
}

export function summariesOf(
  columns: Readonly<Record<string, readonly (number | null)[]>>,
): Record<string, Summary> {
  const entries = Object.entries(columns);
  return Object.fromEntries(entries.map(([name, values]) => [name, summarizeValues(values)]));
}

function variantOf(
  page: Page,
  backend: RunVariant["backend"],
  given: readonly TrialRecord[],
): RunVariant {
  const noise = page.random.pick(page.noise, page.noise, 0.9);
  const elapsedMs = columnOf({ ...page, noise }, given.length, 40);
  const nsPerNodeRound = columnOf({ ...page, noise }, given.length, 0.5);
  const trials = given.map((trial, at) => {
    return { ...trial, elapsedMs: elapsedMs[at]!, nsPerNodeRound: nsPerNodeRound[at]! };
  });
  const columns = Object.keys(trials[0]?.metrics ?? {}).map(
    (name) => [name, trials.map(({ metrics }) => metrics[name] ?? null)] as const,
  );
  const all = { ...Object.fromEntries(columns), elapsedMs, nsPerNodeRound };
  const summary = trials.length === 0 ? {} : summariesOf(all);
  const memoryBytes = page.random.pick(2 ** 16, 2 ** 22);
  return {
    backend,
    workers: page.random.int(1, 2),
    bytesPerNode: 12,
    memoryBytes,
    trials,
    summary,
  };
}

function observedOf(random: Random): Observed {
  const counts = (): number[] => times(random.int(0, 5), () => random.pick(0, 0, 1, 2, 7));
  const bins = counts();
  const nodes = random.pick(4, 5, 60, 170);
  const links = times(2 * random.pick(3, 3, 300, 301), (at) => (at * at) % nodes);
  return {
    seed: 1,
    digest: "0123456789abcdef",
    hopHistogram: counts(),
    load: {
      mean: 2.5,
      p50: random.int(0, 2),
      p99: 9,
      max: random.pick(12, 12, 12, 50, 51, 100),
      ...random.maybe(0.3, { topShare: 0.125 }),
      edges: times(bins.length + 1, (at) => at * at),
      bins,
    },
    ...random.maybe(0.3, { degreeHistogram: counts() }),
    ...random.maybe(0.06, { graph: { links, informed: times(nodes, () => random.int(0, 3)) } }),
    ...(random.chance(0.3) ? pictureOf(random) : {}),
  };
}

function pictureOf(random: Random): Pick<Observed, "picture" | "losses"> {
  const bytes = (values: number[]): string => deflated(Uint8Array.from(values));
  const steps = random.pick(1, 2, 4, 4, 4, 6, 60, 61, 121);
  const last = random.pick(0, 1, steps, steps);
  const picture = {
    width: 3,
    height: 2,
    order: random.pick("id", "id", "hilbert"),
    nodes: 6,
    steps,
    stepUnit: random.pick("round", "2 rounds", "12.5 ms"),
    data: bytes(times(6, () => random.int(0, last))),
  };
  if (random.chance(0.5)) return { picture };
  const changes = times(6, () => times(random.int(0, 3), () => random.int(1, steps)));
  const cut = {
    first: random.int(0, 3),
    end: random.int(3, 6),
    from: 1,
    until: random.int(1, steps + 1),
  };
  const losses = {
    ...random.maybe(0.7, {
      changes: bytes(changes.flatMap((own) => [...own.sort((a, b) => a - b), 0])),
    }),
    ...random.maybe(0.5, { cutNodes: random.int(0, 2) }),
    cuts: times(random.int(0, 2), () => cut),
    lost: bytes(times(6, () => random.int(0, 2))),
    lostMax: 2,
  };
  return { picture, losses };
}
