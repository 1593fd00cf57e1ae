/** The session of hearsay's own job, with simulated trials: optional models, and what a trial costs besides its rounds. */
import { expect, it } from "vitest";
import { modelBenches } from "../../../bench/kernels/rounds.js";
import type { Context, Watched } from "../../../src/cli/frame/context.js";
import { withProfiles } from "../../../src/cli/gate/profile.js";
import type { RoundResult } from "../../../src/harness/measures/timing/round.js";
import { emptyRow, pairOf, type Target } from "../../../src/harness/measures/timing/row.js";
import { measureSession } from "../../../src/harness/measures/timing/session.js";
import type { SessionWorld } from "../../../src/harness/measures/timing/session-plan.js";
import { BaseLacksTrial } from "../../../src/harness/measures/timing/trial-round.js";
import { trialUsageRows } from "../../../src/harness/measures/usage/trial.js";
import { protocols } from "../../../src/protocols/registry.js";
import { endingOf } from "../../../src/records/timing/ending.js";
import type { MeasuredRound } from "../../../src/records/timing/record.js";
import { unmeasuredWords } from "../../../src/report/documents/timing/unmeasured.js";
import { randomRecord } from "../../cli/measured.js";
import { randomRound } from "../random-rows.js";

const ROUND_MS = 1000;
const FOUND = {
  note: null,
  digests: { base: "d", head: "d" },
  size: 1,
  blockCalls: 1,
  halving: null,
  overhead: null,
  allocated: null,
};

function targetOf(id: string): Target {
  const scenario = { nodes: 1, protocol: id };
  const pair = pairOf({ root: "", bench: id, isTrial: true, scenario }, "wasm", "wasm");
  const known = { code: { base: "a", head: "b" } };
  return {
    id,
    scope: "end-to-end",
    floor: 0.1,
    ...pair,
    known,
    isOptional: id.startsWith("models/"),
    ...(id === "models/new" && { isNewModel: true }),
  };
}

async function job(ids: string[], budgetMs: number | null, usage: MeasuredRound["usage"] = {}) {
  const order: string[] = [];
  const world: SessionWorld = {
    now: () => order.length * ROUND_MS,
    timeout: () => new AbortController().signal,
    backendsAgree: () => Promise.resolve(true),
    probePair: () => Promise.resolve({ base: null, head: null }),
    measureRound: ({ head: { bench } }, { seed, confirms }): Promise<RoundResult> => {
      order.push(bench);
      if (bench === "models/new" || bench === "models/repaired")
        return Promise.reject(new BaseLacksTrial("it does not start"));
      if (bench === "models/corrected")
        return Promise.resolve({ ...FOUND, status: "incorrect", round: null });
      const change = bench === "models/slower" ? 1.2 : 0;
      const round = {
        ...randomRound(seed, confirms, { change, quads: 1 }),
        costMs: ROUND_MS,
        usage,
      };
      return Promise.resolve({ ...FOUND, status: "measured", round });
    },
  };
  const { signal } = new AbortController();
  const rule = { looks: [4, 8], seed: 1, clearLevel: 1e-4, tolerance: 0.05, revision: 3 };
  const plan = {
    ...rule,
    targets: ids.map(targetOf),
    quads: 1,
    budgetMs,
    signal,
    afterRegression: "stop",
  } as const;
  const timed = await measureSession(plan, { onRound: () => undefined }, world);
  const rows = [...timed, ...timed.flatMap(trialUsageRows)].filter(
    ({ scope }) => scope !== "canary",
  );
  const header = { ...randomRecord([]).header, rows: rows.length };
  return { order, header, rows, ending: endingOf({ header, rows }, { failOnSuspect: true }) };
}

it("has a row for each model: add a new one to bench/speed/model-settings.ts", () => {
  expect(modelBenches.map(({ scenario }) => scenario.protocol).sort()).toEqual(
    protocols.map(({ id }) => id).sort(),
  );
});

it("times the models last, and those that the budget leaves over fail nothing", async () => {
  const ids = ["models/slower", "rounds/large"];
  const short = await job(ids, 4.5 * ROUND_MS);
  expect(new Set(short.order)).toEqual(new Set(["rounds/large"]));
  expect([short.rows[0]!.skipped, short.ending]).toEqual(["budget", "passed"]);
  const begun = await job(["models/slower"], 3.5 * ROUND_MS);
  expect(begun.rows[0]!.rounds.length).toBeGreaterThan(0);
  expect(begun.ending).toBe("passed");
  const long = await job(ids, 60 * ROUND_MS);
  expect([long.order.indexOf("models/slower"), long.ending]).toEqual([4, "regressed"]);
});

it("passes a new model and a corrected one, and tries each once", async () => {
  const { order, rows, ending } = await job(["models/new", "models/corrected"], null);
  expect(rows).toMatchObject([{ status: "missing-base" }, { skipped: "results" }]);
  expect([order.length, ending]).toEqual([2, "passed"]);
});

it("tells a model that is broken in the base from a new one", async () => {
  const { rows, ending } = await job(["models/new", "models/repaired"], null);
  expect([rows.map(({ failsInBase }) => failsInBase), ending]).toEqual([
    [undefined, true],
    "passed",
  ]);
});

it.each([
  ["results", "passed"],
  ["failure", "undecided"],
] as const)(
  "with an accepted regression, a row skipped for its %s leaves --strict %s",
  async (cause, outcome) => {
    const { header, rows } = await job(["models/slower"], null);
    const skipped = { ...emptyRow(targetOf("models/other")), skipped: cause };
    const record = { header: { ...header, rows: rows.length + 1 }, rows: [...rows, skipped] };
    const entry = { benchmark: "models/slower", limit: 500, reason: "intended" };
    const accepted = [{ entry, outcome: "accepted", row: rows[0]! }] as const;
    expect(endingOf(record, { strict: true, accepted })).toBe(outcome);
  },
);

it.each([
  ["peak", 1.11, "regressed", 2],
  ["peak", 1.09, "passed", 4],
  ["planned", 1.11, "regressed", 2],
  ["setup", 1.3, "regressed", 5],
  ["prepare", 1.3, "regressed", 5],
  ["prepare", 1.2, "passed", 4],
])(
  "a trial with a %s of %d times has %s after %i rounds",
  async (name, factor, outcome, rounds) => {
    const { rows, ending } = await job(["rounds/large"], null, {
      [name]: { base: 8e8, head: factor * 8e8 },
    });
    expect([ending, rows[0]!.rounds.length]).toEqual([outcome, rounds]);
  },
);

it("profiles a slower trial, but none that the budget left undecided", async () => {
  const { rows } = await job(["models/slower"], null);
  const undecided = (await job(["rounds/large"], 2.5 * ROUND_MS)).rows[0]!;
  expect([undecided.verdict.state, undecided.rounds.length > 0]).toEqual(["inconclusive", true]);
  const profiled: string[] = [];
  const profileVariants = (variants: { name: string }[]) => {
    profiled.push(...variants.map(({ name }) => name));
    return Promise.resolve(variants.map(() => "no profile"));
  };
  const context = { sampler: () => Promise.resolve({ profileVariants }) } as unknown as Context;
  const watched = { signal: AbortSignal.abort() } as Watched;
  const kernel = { ...targetOf("kernel"), ...pairOf({ root: "", bench: "kernel" }, "ts", "ts") };
  const targets = [targetOf("models/slower"), targetOf("rounds/large"), kernel];
  await withProfiles([rows[0]!, undecided], targets, "", [context, watched]);
  expect(profiled).toEqual(["models/slower.base", "models/slower.head"]);
});

it("names the changed code that no row has run", () => {
  const { header, rows } = randomRecord([]);
  expect(unmeasuredWords([{ header: { ...header, unrun: ["assembly/a.ts"] }, rows }])).toContain(
    "assembly/a.ts",
  );
});
