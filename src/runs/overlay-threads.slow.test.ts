/** Real threads build an overlay and exchange its views, with the results of one thread. */
import { crc32 } from "node:zlib";
import { expect, it } from "vitest";
import { span } from "../../test/random.js";
import { sample } from "../../test/sample.js";
import { runScenario } from "../index.js";
import { buildOverlay, type BuiltOverlay } from "../library/views/overlay.js";
import { SHARED_VIEWS_NODES_MIN } from "../simulator/engine/bits/overlay-plan.js";
import { overlayOnThreads } from "../workers/overlay-pool.js";

const summary = ({ offsets, targets, live }: BuiltOverlay) => ({
  ...live,
  rows: live && crc32(live.rows),
  graph: [crc32(offsets), crc32(targets)],
});

const OTHERS = [
  "newscast",
  "framework-blind",
  "framework-healer",
  "framework-swapper",
  "scamp",
] as const;

it.each(["cyclon", "hyparview", ...sample(OTHERS, 1)] as const)("builds %s", async (name) => {
  const rounds: number[] = [];
  const built = await overlayOnThreads(2, name, 3001, 7, 6, (round) => rounds.push(round));
  expect(summary(built)).toEqual(summary(buildOverlay(name, 3001, 7, 6)));
  expect(rounds).toEqual(span(0, 19));
});

// The first reads the views in place. The second copies them, and the crash changes their sizes.
it.each(["push-pull", "push-sum"])("%s has one digest with any workers", async (protocol) => {
  const digestWith = async (workers: number): Promise<string> => {
    const { arms } = await runScenario({
      protocol,
      nodes: SHARED_VIEWS_NODES_MIN + 1,
      network: { topology: "cyclon", degree: 5 },
      crash: ["30%@2"],
      stop: { maxRounds: 6 },
      backend: "wasm",
      trials: 1,
      observe: false,
      workers,
    });
    return arms[0]!.trials[0]!.digest;
  };
  expect(await digestWith(3)).toBe(await digestWith(1));
});
