/**
 * Tests that both backends agree: for random protocols, parameters, networks, seeds and numbers of
 * workers, every round leaves equal digests and equal counts. Larger cases are in
 * differential.slow.test.ts, whose random cases always check each access to memory.
 */
import { describe, it } from "vitest";
import { expectEqualBackends } from "./backends.js";
import { randomSmallCase } from "./random-case.js";
import { span } from "../random.js";
import { isFull, sample, testSeed } from "../sample.js";

describe(`both backends, any number of workers (HEARSAY_TEST_SEED=${testSeed})`, () => {
  it.each(sample(span(100, 139), 6))("small case %i", async (index) => {
    await expectEqualBackends(await randomSmallCase(index), { checksMemory: isFull });
  });
});
