/** A race gets the same trials with any number of threads, and in any order of completion. */
import { expect, it } from "vitest";
import { Random, span } from "../../../test/random.js";
import type { Goal } from "../../simulator/metrics/goal-statistics.js";
import { RaceAhead, type RaceStep } from "./race-ahead.js";
import { Race, type RaceTrial } from "./race.js";

const GOAL: Goal = {
  text: "",
  measure: "value",
  of: "mean",
  comparison: "<=",
  limit: 10,
  unit: "number",
};
const SIZE = { settings: 6, trialsMax: 20 };

/** @returns the trials that the race got, in their order */
function history(seed: number, threads: number): string[] {
  const race = new Race({ ...SIZE, goals: [GOAL], direction: 1, trialsMin: 5 });
  const used: string[] = [];
  const ahead = new RaceAhead<RaceTrial>(race, SIZE, ({ setting, trial }, result) => {
    used.push(`${setting}.${trial}`);
    race.keep(setting, result);
  });
  const order = new Random(threads);
  const running = span(1, threads).flatMap((): RaceStep | [] => ahead.next() ?? []);
  while (running.length > 0) {
    const step = running.splice(order.below(running.length), 1)[0]!;
    const samples = new Random(`${seed} ${step.setting} ${step.trial}`);
    const values = [11 - step.setting + samples.below(5)];
    ahead.keep(step, { cost: 20 + step.setting + samples.below(3), values, hours: 0 });
    // As in a pool, a thread that finds no work ends.
    running.push(...[ahead.next() ?? []].flat());
  }
  expect(ahead.isOver).toBe(true);
  return used;
}

it.each(span(1, 5))("race %i runs the same way on 1, 2, 7 and 32 threads", (seed) => {
  const alone = history(seed, 1);
  expect(alone.length).toBeGreaterThan(15);
  for (const threads of [2, 7, 32]) expect(history(seed, threads)).toEqual(alone);
});
