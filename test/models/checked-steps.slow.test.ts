/** The checks of a user's steps in the user's own scenario, and `node.random()`. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, vi } from "vitest";
import { withWarnings } from "../../src/shared/step-findings.js";
import { withWaits } from "../../src/shared/waits.js";
import { runProtocol, runScenario } from "../../src/runs/run-protocol.js";
import { hearsayHere } from "../cli/in-process.js";

const cwd = mkdtempSync(join(tmpdir(), "hearsay-checked-"));
vi.stubEnv("XDG_CACHE_HOME", cwd);
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(cwd, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
});

const DECLARATION = `import { defineProtocol } from "hearsay/protocol";
export default defineProtocol({ summary: "a test", parameters: { line: { description: "", default: 0, min: 0, max: 99 } },
  model: { measuredAs: "own", types: { Entry: { key: "u32" } }, messages: { ping: {}, pong: {} },
    node: { a: "u32", x: "f64", best: "u32?", peer: "Node?", list: "u32[4]", set: "bits[8]", queue: "Entry[<=4]" },
    counts: { heads: "", pairs: "" }, gauges: { most: { meaning: "", of: "max" } } } });`;

const FIRST_LINE = 4;

/** Statement i runs when the parameter `line` is i + 1, and only after the rounds of the trial after compiling. */
function protocolOf(name: string, statements: readonly string[]): string {
  const folder = join(cwd, name);
  mkdirSync(folder);
  writeFileSync(join(folder, "protocol.ts"), DECLARATION);
  writeFileSync(
    join(folder, "steps.ts"),
    `import {} from "./model.js";
export function onTurn(node: Node): void {
  if (round < 12) return;
${statements.map((each, i) => `if (settings.line == ${i + 1}) { ${each} }`).join("\n")}
}
export function onPing(node: Node): void {}
export function onPong(node: Node): void {}
export function most(node: Node): f64 { return node.x; }`,
  );
  return folder;
}

const TWO = "node.queue.clear(); node.queue.push({ key: 1 }); node.queue.push({ key: 2 });";

const ERRORS = [
  ["node.list[round] += 1;", "the index of node.list[round] must be below 4, got 12"],
  ["node.set.add(node.id);", "the index of node.set.add(node.id) must be below 8, got 8"],
  ["node.queue[0].key = 1;", "the index of node.queue[0] must be below 0, got 0"],
  ["node.send.ping(node.peer!);", "the receiver node.peer! must be below 20, got null"],
  ["node.send.ping(20 as Node);", "the receiver 20 as Node must be below 20, got 20"],
  ["node.peer!.a++;", "node.peer! is null"],
] as const;

const WARNINGS = [
  [
    "const first = node.queue[0]; if (node.queue.length) node.a = first.key;",
    "the index of node.queue[0] must be below 0",
  ],
  ["node.a = node.list[node.list[round] & 3];", "the index of node.list[round] must be below 4"],
  ["node.a -= 3;", "node.a -= 3 is -3, which a u32 cannot hold"],
  ["if (1 > node.best!) node.a++;", "node.best! is null"],
  ["if (1 > node.best) node.a++;", "node.best is null"],
  ["node.a = Math.max(node.best, 3);", "node.best is null"],
  ["node.best++;", "node.best is null"],
  ["node.x = node.best;", "node.best is null"],
  ["node.a = node.queue.at(0)!.key;", "node.queue.at(0)! is null"],
  ["node.peer = 20 as Node;", "20 as Node is 20, but there are only 20 nodes"],
  ["node.a = Math.floor(1000 / node.a);", "Math.floor(1000 / node.a) divides by 0"],
  ["for (const peer of node.neighbours) node.x += node.draw(0);", "node.draw(0) repeats draw 0"],
  ["node.x = node.draw(3); node.peer = node.pick(3, nodes);", "node.pick(3, nodes) repeats draw 3"],
  ["node.x = node.draw(300);", "node.draw(300) uses draw number 300"],
  ["node.gossip.ping(); node.gossip.ping();", "node.gossip.ping chooses peers again"],
  ["node.send.ping(nodes[0]);", "the receiver nodes[0] is not a neighbour of the sender"],
  ["nodes[0].a = 1;", "nodes[0].a changes the state of another node"],
  ["nodes[0].set.add(1);", "nodes[0].set.add changes the state of another node"],
  [
    `${TWO} const e = node.queue[0]; node.queue.shift(); node.a = e.key;`,
    "e refers to a list entry",
  ],
  [
    `${TWO} const e = node.queue[0]; node.queue.reverse(); node.a = e.key;`,
    "e refers to a list entry",
  ],
] as const;

/** Each is close to a line above, and right. */
const RIGHT = `${TWO} const e = node.queue[0]; node.queue.pop(); node.a = e.key;
  node.x = node.draw(0) + node.draw(1) + node.random() + node.random() + (node.best ?? 0);
  node.gossip.ping(); node.gossip.pong(); node.send.ping(node); node.send.ping(node.neighbours[0]);
  if (node.best != null && node.best > 1 || node.best == node.a - 9) node.a++;
  node.list[nodes[0].a & 3] = nodes[1].a; node.peer = node.peer; node.a = node.peer?.a ?? 0;`.replaceAll(
  "\n",
  "",
);

const STATEMENTS = [...[...ERRORS, ...WARNINGS].map(([each]) => each), "node.x = NaN;", RIGHT];
const mistakes = protocolOf("mistakes", STATEMENTS);
const placeOf = (statement: string): string =>
  `steps.ts:${FIRST_LINE + STATEMENTS.indexOf(statement)}: `;

/** @returns the warnings and notes of a run of one statement */
async function linesOf(
  statement: string,
  more: Parameters<typeof runProtocol>[1] = {},
): Promise<string[]> {
  const lines: string[] = [];
  const keep = (line: string): void => void lines.push(line);
  const settings = {
    nodes: 20,
    trials: 1,
    backend: "ts",
    observe: false,
    network: { topology: "ring" },
    stop: { maxRounds: 15 },
    parameters: { line: STATEMENTS.indexOf(statement) + 1 },
    ...more,
  } as const;
  await withWaits(keep, () => withWarnings(keep, () => runProtocol(mistakes, settings)));
  return lines;
}

it.each(ERRORS)("%s is an error that names its line", async (statement, text) => {
  await expect(linesOf(statement)).rejects.toThrow(placeOf(statement) + text);
});

it.each(WARNINGS)("%s runs with one warning that names its line", async (statement, text) => {
  expect(await linesOf(statement)).toEqual([expect.stringContaining(placeOf(statement) + text)]);
});

it("warns of a gauge that is NaN, and of nothing in right steps", async () => {
  expect(await linesOf("node.x = NaN;")).toEqual([expect.stringContaining("most gives NaN")]);
  expect(await linesOf(RIGHT, { trials: 3 })).toEqual([]);
});

it("checks one trial of a large run, and says when only a part of it fits", async () => {
  const [statement, text] = ERRORS[0];
  await expect(linesOf("node.a -= 3;", { nodes: 60_000 })).resolves.toHaveLength(1);
  await expect(linesOf(statement, { nodes: 30_000, trials: 2 })).rejects.toThrow(text);
  expect(await linesOf("node.a -= 3;", { nodes: 100_000 })).toEqual([
    expect.stringContaining("checked for only 10 of 15 rounds"),
  ]);
});

it("checks each combination of a sweep, and prints a warning once, also with --quiet", async () => {
  const run = (lines: string) =>
    hearsayHere(
      `run ./mistakes --nodes 20,30 --trials 2 --max-rounds 15 --backend ts --no-report --quiet --set line=${lines}`.split(
        " ",
      ),
      cwd,
      { XDG_CACHE_HOME: cwd },
    );
  const warned = await run(`0,${STATEMENTS.indexOf("node.a -= 3;") + 1}`);
  expect([warned.code, warned.stderr.match(/^warning: .*cannot hold/gm)?.length]).toEqual([0, 1]);
  const failed = await run("0,1");
  expect([failed.code, failed.stderr]).toEqual([2, expect.stringContaining(ERRORS[0][1])]);
});

it("node.random() gives independent numbers, the same on both backends and with any workers", async () => {
  const coins = protocolOf("coins", [
    "const [a, b] = [node.random() < 0.3, node.random() < 0.3]; if (a) count.heads++; if (a && b) count.pairs++;",
    // A variable of one case is that of the next, not the one around the switch.
    "let n = 1; switch (round & 0) { case 0: let n = 5; case 1: count.heads += n; }",
  ]);
  const settings = { nodes: 5000, trials: 1, stop: { maxRounds: 22 }, parameters: { line: 1 } };
  const { arms, agreement } = await runProtocol(coins, settings);
  const shared = await runProtocol(coins, { ...settings, workers: 3, backend: "wasm" });
  expect([arms.length, agreement.digestsEqual]).toEqual([2, true]);
  expect(shared.arms[0]!.workers).toBe(3);
  expect(shared.arms[0]!.trials[0]!.digest).toBe(arms[0]!.trials[0]!.digest);
  const again = await runScenario(shared.scenario);
  expect(again.arms[0]!.trials[0]!.digest).toBe(arms[0]!.trials[0]!.digest);
  // 50,000 turns. The bounds are four standard errors.
  const { heads, pairs } = arms[0]!.trials[0]!.metrics;
  expect(Math.abs(heads! - 15_000)).toBeLessThan(410);
  expect(Math.abs(pairs! - 4500)).toBeLessThan(256);
  const cases = await runProtocol(coins, { ...settings, nodes: 2, parameters: { line: 2 } });
  expect(cases.arms[0]!.trials[0]!.metrics["heads"]).toBe(2 * 10 * 5);
});
