/** Hooks, timers of nodes that are down, and the names that the built-in examples use, in a protocol of a user. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import type { RunRecord } from "../../src/records/run/record.js";
import { runProtocol } from "../../src/runs/run-protocol.js";
import { hearsayHere } from "../cli/in-process.js";

const COUNTS =
  "ticksOfPeriod disorder turns dropped lasting lossy lossless unequal raised fractions variates".split(
    " ",
  );

const DECLARATION = `import { defineProtocol } from "hearsay/protocol";
export default defineProtocol({ summary: "a test", parameters: {}, model: {
  measuredAs: "own", shard: { stage: "u32" }, scratch: { a: "f32[5]", b: "f32[5]" },
  messages: { lossy: {}, lossless: {} }, timers: { dropped: {}, lasting: {} }, whileDown: ["lasting"],
  counts: { ${COUNTS.map((name) => `${name}: "a count"`).join(", ")} },
} });`;

const STEPS = `import { type Node, count, nodes, now, period, scratch, seeded, shard } from "./model.js";
function enter(before: u32, stage: u32): void {
  if (shard.stage != before) count.disorder++;
  shard.stage = stage;
}
export function beforeMessages(): void { enter(0, 1); }
export function afterMessages(): void { enter(1, 2); }
export function eachTick(): void { enter(2, 3); if (now < period) count.ticksOfPeriod++; }
export function hasTurns(): bool { return now < period; }
export function afterTurns(): void { enter(3, 0); }

export function onTurn(node: Node): void {
  enter(3, 3);
  count.turns++;
  node.later.dropped(1000);
  node.later.lasting(1000);
  node.send.lossy(nodes[(node + 1) % nodes.length]);
  node.send.lossless(nodes[(node + 1) % nodes.length], { isLossless: true });
  const place = seeded.permute(1, 7, node, nodes.length);
  if (seeded.unpermute(1, 7, place, nodes.length) != node || seeded.below(2, 0, node, 3) > 2) count.unequal++;
  count.fractions += seeded.fraction(3, 0, node);
  count.variates += seeded.exponential(4, 0, node);
  for (let i = 0; i < 5; i++) { scratch.a[i] = -2.0; scratch.b[i] = i == node % 10 ? -1.0 : -3.0; }
  if (scratch.a.keepLarger(scratch.b) && scratch.a[node % 10] == -1.0) count.raised++;
}
export function onLossy(): void { enter(1, 1); count.lossy++; }
export function onLossless(): void { count.lossless++; }
export function onDropped(): void { count.dropped++; }
export function onLasting(): void { count.lasting++; }`;

let root = "";
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), "hearsay-hooks-"));
  vi.stubEnv("XDG_CACHE_HOME", join(root, "cache"));
});
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
});

it("calls the hooks in their order, and gives each name its documented meaning", async () => {
  const folder = join(root, "hooks");
  mkdirSync(folder);
  writeFileSync(join(folder, "protocol.ts"), DECLARATION);
  writeFileSync(join(folder, "steps.ts"), STEPS);
  const record = await runProtocol(folder, {
    nodes: 1000,
    trials: 1,
    network: { lossRatio: 0.5 },
    crash: ["0..99@900ms"],
    stop: { maxRounds: 10 },
  });
  expect(record.agreement.digestsEqual).toBe(true);
  const { summary } = record.arms[0]!;
  const counted = Object.fromEntries(COUNTS.map((name) => [name, summary[name]!.mean!]));
  expect(counted).toMatchObject({
    ticksOfPeriod: 200,
    disorder: 0,
    turns: 1000,
    dropped: 900,
    lasting: 1000,
    lossless: 1000,
    unequal: 0,
    raised: 500,
  });
  expect(counted["lossy"]! / 1000).toBeCloseTo(0.5, 1);
  expect(counted["fractions"]! / 1000).toBeCloseTo(0.5, 1);
  expect(Math.abs(counted["variates"]! / 1000 - 1)).toBeLessThan(0.15);
});

const IN_BATCHES = `import { defineProtocol } from "hearsay/protocol";
export default defineProtocol({ summary: "a test", parameters: {}, model: {
  measuredAs: "own", node: { sum: "u32", turnAt: "u32?" }, messages: { value: { number: "u32" } }, timers: { due: {} },
  counts: { late: "a count", wrong: "a count", expired: "a count" },
} });`;

const RULES = `import { type Node, type MessageBatch, type TurnBatch, type Value, count, deliver, now, shard } from "./model.js";
function turn(node: Node): void {
  node.turnAt = now;
  node.gossip.value({ number: node.sum + node });
  node.later.due(30);
}
export function onValue(node: Node, m: Value): void { node.sum = 31 * node.sum + m.number; }
export function onDue(): void { count.expired++; }
export function afterTurns(): void {
  for (const node of shard.nodesAtPhase(7)) {
    if (node.turnAt === now - 7) count.late++;
    if (!node.isAwake || (node.turnAt != null && node.turnAt != now - 7)) count.wrong++;
  }
}`;
const LOOPS = {
  single: "export function onTurn(node: Node): void { turn(node); }",
  batched: `export function previewMessages(batch: MessageBatch): void { for (const m of batch) if (!shard.has(m.to)) count.wrong++; }
export function handleMessages(batch: MessageBatch): void { for (const m of batch) deliver(m.to, m); }
export function handleTurns(batch: TurnBatch): void {
  if (batch.length == 0 || batch.length > 32) count.wrong++;
  for (const node of batch) turn(node);
}`,
};

it.each(["periodic", "poisson"] as const)(
  "batches give the result of single steps, with %s timers",
  async (timer) => {
    const arms = [];
    for (const [name, loops] of Object.entries(LOOPS)) {
      const folder = join(root, name);
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, "protocol.ts"), IN_BATCHES);
      writeFileSync(join(folder, "steps.ts"), `${RULES}\n${loops}`);
      const file = join(root, "batches.yaml");
      writeFileSync(file, `name: batches\nprotocol: ./${name}\nclock: { timer: ${timer} }\n`);
      const flags =
        "--nodes 2000 --period 40ms --crash 0..99@100ms --max-rounds 5 --backend ts --trials 1 --no-report --json";
      const { code, stdout, stderr } = await hearsayHere(["run", file, ...flags.split(" ")]);
      expect(code, stderr).toBe(0);
      const { summary } = (JSON.parse(stdout) as RunRecord).arms[0]!;
      const [late, wrong, expired] = ["late", "wrong", "expired"].map(
        (each) => summary[each]!.mean!,
      );
      arms.push({ late, wrong, expired, digest: /"digest": ?"([0-9a-f]{16})"/.exec(stdout)![1] });
    }
    expect(arms[1]).toEqual(arms[0]);
    expect(arms[0]!.wrong).toBe(0);
    expect(arms[0]!.expired).toBeGreaterThan(5000);
    // Random timers have no phases.
    expect(arms[0]!.late! > 5000).toBe(timer === "periodic");
  },
);
