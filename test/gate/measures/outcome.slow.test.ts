/** The steps that a kernel with changed results takes, with real processes. */
import { expect, it } from "vitest";
import { outcomeRows } from "../../../src/harness/measures/runs/changed-kernel.js";
import { backendsAgree, measureRound } from "../../../src/harness/measures/timing/round.js";
import { packageRoot } from "../../../src/shared/artifacts.js";
import { pairOf } from "../../../src/harness/measures/timing/row.js";
import { runCommand, type Ask } from "../../../src/harness/measures/exact/behaviour.js";
import { isFull } from "../../sample.js";

it("the round's load gives false positives to compare", async () => {
  // One process answers for all twelve, unless HEARSAY_FULL=1.
  let first: Promise<string> | undefined;
  const runOnce: Ask = (...command) => (first ??= runCommand(...command));
  const rows = await outcomeRows(packageRoot, packageRoot, isFull ? runCommand : runOnce);
  expect(rows.find(({ unit }) => unit === "share")!.exact!.base).toBeGreaterThan(0.01);
  expect(rows.map(({ unit, verdict }) => [unit, verdict.state, verdict.rounds])).toEqual([
    ...Array.from({ length: 4 }, () => ["ns", "advisory", 6]),
    ...["share", "rounds", "bytes"].map((unit) => [unit, "same", 30]),
  ]);
});

it("a round times two kernels with different results only if its plan allows that", async () => {
  const { base } = pairOf({ root: packageRoot, bench: "bloom/split-insert" }, "wasm", "wasm");
  const small = { ...base, smallest: true };
  // Another path makes it another build, whose memory may be laid out differently.
  const pair = {
    base: small,
    head: { ...small, root: `${packageRoot}/.`, bench: "bloom/classic-insert" },
  };
  const plan = { seed: 1, confirms: false, quads: 1, calls: null, probedBlocks: 0 };
  expect(await backendsAgree(small)).toBe(true);
  expect(await measureRound(pair, plan)).toMatchObject({ status: "incorrect", round: null });
  const { round, digests } = await measureRound(pair, { ...plan, allowsOtherResults: true });
  expect(round!.quads).toHaveLength(1);
  expect(digests.base).not.toBe(digests.head);
});
