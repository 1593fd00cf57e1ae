/**
 * The headline and the facts of every model, with 3 and 100 nodes, in six situations. first-sentences.txt has them all; a run checks a
 * sample of the models. After a change run this file with HEARSAY_FULL=1 and -u, and read the difference as an operator would.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import type { Protocol } from "../../src/protocols/protocol.js";
import { protocols } from "../../src/protocols/registry.js";
import type { ReportContent } from "../../src/report/content.js";
import { factText } from "../../src/report/facts.js";
import { isFull, sample } from "../sample.js";
import { plain, runOf, sweptOf, type Settings } from "./inline.js";
import { settingsOf } from "./small-runs.js";

/** The parameter that is swept, with its values. Without an entry it is the fanout. */
const SWEPT: Readonly<Record<string, Readonly<Record<string, readonly number[]>>>> = {
  "alertmanager-ha": { peerTimeout: [100, 15_000] },
  "bitcoin-block-compact": { highBandwidth: [0, 3] },
  "bitcoin-erlay": { roundMs: [2000, 8000] },
  "bitcoin-tx-trickle": { dialledMs: [500, 2000] },
  "bt-pex": { pexMs: [30_000, 60_000] },
  "cassandra-gossip": { threshold: [5, 12] },
  "cometbft-reactor": { timeoutCommit: [500, 1000] },
  "dht-gossip-lookup": { contacts: [2, 4] },
  "dpos-blocks": { repetitions: [6, 12] },
  "dynamo-kv": { writeQuorum: [1, 3] },
  "eth-block-legacy": { checkMs: [5, 100] },
  "eth-tx-sqrt": { waitMs: [100, 500] },
  flood: { ttl: [2, 6] },
  gossipsub: { d: [6, 10] },
  "hyparview-plumtree": { active: [3, 5] },
  "k8s-endpoint-churn": { proxySync: [100, 1000] },
  "kad-dht": { alpha: [1, 3] },
  "median-counter": { lastRounds: [1, 3] },
  "metallb-memberlist": { probeInterval: [1000, 2000] },
  "multi-raft-meta-gossip": { heartbeatInterval: [500, 1000] },
  "phi-accrual": { threshold: [2, 8] },
  "push-pull-average": { failedExchanges: [0, 0.3] },
  quantile: { bins: [8, 32] },
  "raft-gossip": { heartbeatInterval: [25, 75] },
  "redis-cluster": { nodeTimeout: [2000, 15_000] },
  "ring-kv": { heartbeatInterval: [5000, 15_000] },
  "rumor-mongering": { k: [1, 4] },
  "serf-event": { gossipInterval: [100, 400] },
  sketch: { variates: [16, 64] },
  "swim-basic": { probeInterval: [1000, 2000] },
  "swim-lifeguard": { probeInterval: [1000, 2000] },
  "weave-mesh-topology": { gossipInterval: [10_000, 30_000] },
};

/** The periods of a fault, for models whose work the usual periods would miss. */
const SPANS: Readonly<Record<string, { readonly from: number; readonly until: number }>> = {
  "alertmanager-ha": { from: 100, until: 400 },
  gossipsub: { from: 12, until: 32 },
  "bt-pex": { from: 2, until: 5 },
};

function situationsOf(protocol: Protocol): Readonly<Record<string, Settings>> {
  const from = SPANS[protocol.id]?.from ?? (protocol.endless === true ? 5 : 1);
  const span = SPANS[protocol.id] ?? { from, until: from + 20 };
  // Only an event clock can pause a node.
  const clock = { kind: "event" };
  return {
    nothing: {},
    crash: { environment: { outages: [{ from, first: 0 }] } },
    pause: { clock, environment: { outages: [{ ...span, first: 0, effect: "pause" }] } },
    partition: { environment: { partitions: [{ ...span, share: 0.34 }] } },
    loss: { network: { lossRatio: 0.1 } },
    sweep: { parameters: SWEPT[protocol.id] ?? { fanout: [1, 2] } },
  } as Record<string, Settings>;
}

/** A number with its unit, or a bare number. */
const FIGURE =
  /\d+ min(?: \d+ s)?|\d+(?:,\d{3})*(?:\.\d+)?(?: (?:%|[µm]?s|[KMG]?i?B(?:\/s)?|rounds?|J)(?![\w/]))?/g;

const linesOfFacts = ({ facts = [] }: ReportContent): string[] =>
  facts.map((fact) => plain(factText(fact)));

/** Figures of the headline that are in no fact. Settings, events, limits and sizes of changes are not results. */
function strayFigures(content: ReportContent): string[] {
  const names = (content.facts ?? []).map(({ name }) => plain(name));
  const known = new Set([...names, ...linesOfFacts(content)].join("|").match(FIGURE));
  const results = plain(content.answer)
    .replace(
      /^With [^:]*: |oing from .*? (?=raises|lowers|leaves|changes|first|multiplies|divides)/g,
      "",
    )
    .replace(/oing from .*? (?:saves|adds) [\d.]+ % /, "")
    .replace(
      /[Tt]he trials (end after|cover) .*| by .*|within \d.*|\b(?:50|90|99) % (?=of|know|have)/g,
      "",
    );
  return (results.match(FIGURE) ?? []).filter((figure) => !known.has(figure));
}

/** Words that only a run with such an event may use. */
const EVENT_WORDS: Readonly<Record<string, RegExp>> = {
  crash: /crash|\bdown\b|new master/,
  pause: /paused/,
  partition: /cut off/,
  restart: /return/,
};

async function linesOf(protocol: Protocol, nodes: number): Promise<string[]> {
  const lines: string[] = [];
  for (const [name, situation] of Object.entries(situationsOf(protocol))) {
    const place = `${String(nodes).padStart(5)} ${name.padEnd(9)}`;
    const content = await (name === "sweep" ? sweptOf : runOf)(
      settingsOf(protocol, nodes, situation),
    ).catch((error: Error) => error);
    if (content instanceof Error) {
      if (content.name !== "InputError") throw content;
      lines.push(`${place} refused: ${content.message}`);
      continue;
    }
    const sentence = plain(content.answer);
    lines.push(`${place} ${sentence} [${linesOfFacts(content).join(" | ")}]`);
    expect.soft(content.facts!.length, place).toBeGreaterThanOrEqual(2);
    expect.soft(strayFigures(content), `${place} ${sentence}`).toEqual([]);
    for (const [event, words] of Object.entries(EVENT_WORDS)) {
      if (event !== name) expect.soft(sentence, place).not.toMatch(words);
    }
    expect.soft(sentence, place).not.toMatch(/never|NaN|undefined|null|no value/);
  }
  return lines;
}

const FILE = "first-sentences.txt";
const texts: string[] = [];

it.each(sample(protocols, 2).map((protocol) => [protocol.id, protocol] as const))(
  "%s",
  async (id, protocol) => {
    const text = [id, ...(await linesOf(protocol, 3)), ...(await linesOf(protocol, 100)), ""].join(
      "\n",
    );
    texts.push(text);
    if (!isFull) {
      const stored = readFileSync(join(import.meta.dirname, FILE), "utf8").split(/(?<=\n)\n/);
      expect(text).toBe(stored.find((each) => each.startsWith(`${id}\n`)));
    }
  },
);

it("has the sentences of all models in one file", async () => {
  if (isFull) await expect(texts.join("\n")).toMatchFileSnapshot(FILE);
  const names = isFull ? texts.join("\n") : readFileSync(join(import.meta.dirname, FILE), "utf8");
  expect(names.match(/^\S+$/gm)).toEqual(protocols.map(({ id }) => id));
});
