/** Rounds of whole trials, with scripted processes. */
import { expect, it } from "vitest";
import { quadLogRatio } from "../../../shared/statistics/quads.js";
import type { Reply, Request } from "../../tasks/processes/messages.js";
import { pairOf } from "./row.js";
import { timeTrials } from "./trial-round.js";

/** Each trial has two rounds of 1 s, and 10 % more in the head. The log has a letter for each round. */
async function timed({ baseMs = 2000, headDigests = ["same"], pausedCpuShare = 0.05 }) {
  let log = "";
  const processOf = (letter: string, ms: number, digests: string[]) => {
    const trial = { digest: digests.at(-1)!, elapsedMs: ms, rounds: 2 };
    let step = 0;
    const answer = (request: Request): Reply => {
      if (request.ask !== "step-trial") return { trial: { ...trial, digest: digests[0]! } };
      if (request.roundsPerTurn === undefined) {
        log += letter + letter;
        return { next: "done", trial };
      }
      const place = step++ % 4;
      if (place === 1 || place === 2) log += letter;
      if (place === 3) return { next: "done", trial, pausedCpuShare };
      return { next: place < 2 ? "timed" : "untimed" };
    };
    return { ask: (request: Request) => Promise.resolve(answer(request)) };
  };
  const processes = {
    base: processOf("A", baseMs, ["same"]),
    head: processOf("B", 1.1 * baseMs, headDigests),
  };
  const sources = pairOf({ root: ".", bench: "trial" }, "wasm", "wasm");
  const plan = { quadsMax: 8, random: () => 0.9, now: () => 1000 * log.length };
  const { quads } = await timeTrials(processes, sources, plan);
  return { log, ratios: quads.map((quad) => Math.exp(quadLogRatio(quad)).toFixed(3)) };
}

it("lets the sides take turns by round, and each go first once", async () => {
  expect(await timed({})).toEqual({ log: "BABAABAB", ratios: ["1.100"] });
});

it("alternates whole trials on both sides when they are short", async () => {
  expect(await timed({ baseMs: 200 })).toEqual({
    log: "BBAAAABB".repeat(2),
    ratios: ["1.100", "1.100"],
  });
});

it("starts again with whole trials when a paused side keeps a core busy", async () => {
  expect(await timed({ pausedCpuShare: 0.7 })).toEqual({
    log: `BABAABAB${"BBAAAABB".repeat(2)}`,
    ratios: ["1.100", "1.100"],
  });
});

it("gives no times for trials whose results differ", async () => {
  expect(await timed({ headDigests: ["other"] })).toEqual({ log: "", ratios: [] });
  await expect(timed({ headDigests: ["same", "other"] })).rejects.toThrow("a different digest");
});

it.each([0.1, 0.9])("gives each side its own memory, whichever goes first (%s)", async (drawn) => {
  const processOf = (bytes: number) => {
    const trial = { digest: "same", elapsedMs: 1, rounds: 2 };
    const reply: Reply = { next: "done", trial, usage: { peak: bytes } };
    return { ask: () => Promise.resolve(reply) };
  };
  const processes = { base: processOf(100), head: processOf(200) };
  const sources = pairOf({ root: ".", bench: "trial" }, "wasm", "wasm");
  const plan = { quadsMax: 1, random: () => drawn, now: () => 0 };
  expect(await timeTrials(processes, sources, plan)).toMatchObject({
    usage: { peak: { base: 100, head: 200 } },
  });
});
