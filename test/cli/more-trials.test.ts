/** Runs without a number of trials, and what they say about a rumor that can die. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { recordSchema } from "../../src/records/run/record.js";
import { sweepRecordSchema } from "../../src/records/sweep/record.js";
import { runScenario, type ShortScenario } from "../../src/runs/run-protocol.js";
import { hearsayHere } from "./in-process.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-more-trials-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const DYING =
  "push --nodes 1000 --set fanout=3 --set activeRounds=1 --loss 40% --backend wasm --no-report";

async function run(flags: string, ...goals: string[]) {
  const args = ["run", ...flags.split(" "), ...goals.flatMap((goal) => ["--goal", goal])];
  const { stdout, code } = await hearsayHere(args, folder);
  return { text: stdout.replace(/\s+/g, " "), code };
}

it("adds trials to a small run by its size, whatever runs it", async () => {
  const seedsOf = async (more: Partial<ShortScenario>) => {
    const settings = {
      protocol: "push-pull",
      nodes: 100,
      backend: "wasm",
      observe: false,
    } as const;
    const { scenario, arms } = await runScenario({ ...settings, ...more });
    expect(arms[0]!.trials.map(({ seed }) => seed - 1)).toEqual([...Array(scenario.trials).keys()]);
    return scenario.trials;
  };
  expect([await seedsOf({}), await seedsOf({ backend: "ts", workers: 2 })]).toEqual([30, 30]);
  expect([await seedsOf({ trials: 5 }), await seedsOf({ nodes: 2e5 })]).toEqual([5, 5]);
});

it("says how often a rumor dies out, and judges goals by it", async () => {
  // With 1,000 trials the coverage is 66.9 %, and one rumor in eleven dies.
  const { text, code } = await run(DYING, "coverage >= 70%", "diedOut <= 1%");
  expect(text).toMatch(/coverage >= 70%: (undecided|missed)/);
  expect(text).toContain("diedOut <= 1%: missed");
  expect(text).toMatch(
    /The rumor dies out in \d+ of 100 trials: [\d.]+ % \([\d.]+ % to [\d.]+ %\)/,
  );
  expect(code).toBe(1);
});

it("does not take five trials without a death for certainty", async () => {
  const { text } = await run(`${DYING} --trials 5`, "coverage >= 70%");
  expect(text).toContain("coverage >= 70%: undecided");
  expect(text).toContain(
    "The rumor did not die out in any of the 5 trials, but the risk may be up to 52 %",
  );
});

it.each([
  "push --nodes 50",
  // This rumor can die, which has a note of its own.
  "push --nodes 100 --set fanout=6 --set activeRounds=1 --seed 6",
])("says what equal values leave open: %s", async (flags) => {
  const { text } = await run(`${flags} --trials 5 --backend wasm --no-report`, "coverage >= 99%");
  expect(text).toMatch(
    /Share of nodes that know[^.:]*: all 5 trials have the same value, but the chance that another trial differs may be as high as 45 %/,
  );
});

it.each([
  ["push --nodes 50", "all 30 trials have the same value"],
  // In one trial the crash hits every node that knows the rumor.
  ["pull --nodes 128 --crash 30%@2", "only a few trials differ from the rest"],
])("doubts a mostly tied measure after 30 trials too: %s", async (flags, note) => {
  const { text } = await run(`${flags} --trials 30 --backend wasm --no-report`, "coverage >= 50%");
  expect(text).toContain(note);
});

it("gives a setting the same trials and verdict alone and in a sweep", async () => {
  const recordOf = async (fanout: string): Promise<unknown> => {
    const flags = `push --nodes 100 --set fanout=${fanout} --set activeRounds=1 --seed 6 --backend wasm --no-report --json`;
    return JSON.parse((await run(flags, "coverage >= 100%")).text);
  };
  // A node is missed with probability (1 - 6/99)^99, so about one trial in five misses a node.
  const { goals } = recordSchema.parse(await recordOf("6"));
  expect(goals).toMatchObject([{ state: "missed" }]);
  expect(sweepRecordSchema.parse(await recordOf("6,7")).runs[0]!.goals).toEqual(goals);
});
