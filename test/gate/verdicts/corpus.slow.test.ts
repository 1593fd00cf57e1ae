/** The gate gives no wrong verdict on pairs of commits whose truth is known. `npm run corpus` runs them all. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readPairs, writeRepository } from "../../../bench/corpus/pair.ts";
import { runGate } from "../../../bench/corpus/verdict.ts";
import { isFull } from "../../sample.js";

const PAIRS = readPairs();

test("the corpus has at least 30 pairs, and each truth agrees with its plain loop", () => {
  expect(PAIRS.length).toBeGreaterThanOrEqual(30);
  const truthOf = (ratio: number): string =>
    ratio > 1.1 ? "slower" : ratio < 0.9 ? "faster" : "same";
  for (const { name, time, plain } of PAIRS) {
    expect(plain, name).toBeGreaterThan(0);
    if (time !== "any") expect(truthOf(plain), name).toBe(time);
  }
});

/** One pair that the gate decides quickly. Some take minutes, so only HEARSAY_FULL=1 runs them all. */
const QUICK = PAIRS.filter(({ name }) => name === "twice");

test.each(isFull ? PAIRS : QUICK)(
  "$name gets no wrong verdict, with or without --count",
  (pair) => {
    const folder = mkdtempSync(join(tmpdir(), "hearsay-corpus-"));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    writeRepository(pair, folder, "head");
    expect(runGate(pair, folder, []).faults).toEqual([]);
    expect(runGate(pair, folder, ["--count"]).faults).toEqual([]);
  },
);
