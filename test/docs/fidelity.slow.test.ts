/**
 * The column "model" of docs/simulate/validation.md has the results of the program. One run checks one section, and
 * HEARSAY_FULL=1 checks all.
 */
import { expect, it } from "vitest";
import { PROOFS } from "../../bench/fidelity/advice.js";
import { meansOf, type Means } from "../../bench/fidelity/compare.js";
import { modelCluster, modelDetection, modelEvents } from "../../bench/fidelity/models.js";
import { meshCase } from "../../bench/fidelity/npm-nodes.js";
import { dhtFigures } from "../../bench/published/dht.js";
import { etcdFigures } from "../../bench/published/raft.js";
import type { Outcome } from "../../bench/published/source.js";
import { advise } from "../../src/optional/advice/study/advise.js";
import { readConfiguration } from "../../src/optional/advice/study/read/index.js";
import { partOf, withPart } from "../../tools/docs/generated.ts";
import { isFull, sample } from "../sample.js";
import { expectGenerated, read } from "./generated.js";

const PAGE = "docs/simulate/validation.md";
/** As in `npm run fidelity`. */
const SEEDS = 200;
const ADVICE_TRIALS = 100;

const values = (means: Means): number[] => Object.values(means).map(({ value }) => value);
const measured = (outcome: Outcome, ...names: string[]): number[] =>
  names.map((name) => ("measures" in outcome ? outcome.measures[name]!.value : NaN));

async function mesh(messageBytes: number, checkMs: number): Promise<number[]> {
  const { figures, parameters } = meshCase("", messageBytes, checkMs);
  return measured(
    await figures.measure(parameters, "normal"),
    "mesh_degree_mean",
    "copies_per_delivery",
  );
}

async function lookups(): Promise<number[]> {
  const source = dhtFigures.find(({ id }) => id === "bittorrent-dht-loopback")!;
  const outcome = await source.measure({ nodes: 200, K: 8, alpha: 3, lookups: 400 }, "normal");
  return measured(outcome, "hops_mean", "queries_mean");
}

async function election(members: number): Promise<number[]> {
  const parameters = { members, heartbeat_ms: 100, election_timeout_ms: 1000 };
  return measured(await etcdFigures.measure(parameters, "quick"), "mean_ticks");
}

/** The predicted time of each cluster, before and after its change. */
async function predictions(): Promise<number[]> {
  const times: number[] = [];
  for (const { file, text, nodes, goal } of PROOFS) {
    const configuration = readConfiguration([{ name: file, text }], { nodes });
    const { answers, change } = await advise(
      { configuration, goals: [goal], trials: ADVICE_TRIALS, seed: 1 },
      { searches: true, grows: false, budgetMs: 300_000, signal: new AbortController().signal },
    );
    for (const { to } of change!.keys) expect(read(PAGE)).toContain(`after: ${to}`);
    times.push(answers.times[0]!.ms.mean!, change!.answers.times[0]!.ms.mean!);
  }
  return times;
}

type Section = readonly [heading: string, figures: () => Promise<number[]>];

/** Each gives the figures of its table, from the top. */
const FAST: readonly Section[] = [
  ["etcd", async () => [...(await election(3)), ...(await election(5))]],
  ["BitTorrent's DHT", lookups],
  ["memberlist", async () => values(meansOf(await modelDetection(32, SEEDS)))],
];
const SLOW: readonly Section[] = [
  [
    "Serf",
    async () =>
      values(meansOf({ ...(await modelDetection(50, SEEDS)), ...(await modelEvents(50, SEEDS)) })),
  ],
  ["Redis Cluster", async () => values(meansOf(await modelCluster(60, 5000, SEEDS)))],
  ["gossipsub", async () => [...(await mesh(100, 0)), ...(await mesh(4096, 300))]],
  ["Advice", predictions],
];

/** Replaces the last cell of each row in the section's table. */
function filled(page: string, heading: string, figures: readonly number[]): string {
  const name = `last column, ${heading}`;
  const [head, rule, ...rows] = partOf(page, name).split("\n");
  expect(rows).toHaveLength(figures.length);
  const text = (value: number): string => (value < 100 ? value.toPrecision(3) : value.toFixed(0));
  const renewed = rows.map((row, index) => row.replace(/[^|]*\|$/, ` ${text(figures[index]!)} |`));
  return withPart(page, name, [head, rule, ...renewed].join("\n"));
}

it.each(isFull ? [...FAST, ...SLOW] : sample(FAST, 1))(
  "has the model's figures for %s",
  async (heading, figures) => {
    const results = await figures();
    expectGenerated(PAGE, (page) => filled(page, heading, results));
  },
);
