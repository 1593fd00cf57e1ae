/** Shared rounds of views equal those in order. One thread runs the batches backwards, so a missed conflict shows. */
import { crc32 } from "node:zlib";
import { expect, it } from "vitest";
import * as VIEWS from "../../../../assembly/views/context.js";
import { grid } from "../../../../test/random.js";
import { sample } from "../../../../test/sample.js";
import { buildOverlay, type LiveViews } from "../../../library/views/overlay.js";
import type { BackendName } from "../../../kernels/backend/backend.js";
import { workspace } from "../../../../test/engine/workspace.js";
import { layOut } from "../../../shared/memory/layout.js";
import { ViewRounds, roundFields, rowsField, type ViewSetup } from "./view-rounds.js";

const NODES = 701;
const CUT = [[VIEWS.CUT_END, 100]] as const;
const HEALED = [[VIEWS.CUT_END, 0]] as const;

/** Runs calm rounds, then loses one node, a tenth of all, and the contact to a part. */
function course(
  views: LiveViews,
  workers: number,
  backend: BackendName,
  isAlone = () => false,
  sharedTurnMs = 0,
) {
  const space = workspace(backend);
  const specs = [rowsField(views.rowBytes, NODES), ...roundFields(NODES, workers)];
  const start = space.allocate(specs, layOut(specs, 0).end);
  const layout = layOut(specs, start);
  const fields = Object.fromEntries(layout.fields.map((each) => [each.name, each]));
  // A trial may get the memory of another.
  const words = space.u32.fill(0x01010101, start / 4, layout.end / 4);
  const rows = words.subarray(fields.overlayRows!.at / 4).subarray(0, views.rows.length);
  let unclaimed = Infinity;
  const team: ViewSetup["team"] = {
    get isAlone() {
      return isAlone();
    },
    share(parts, first, run) {
      for (let part = Math.min(parts, unclaimed) - 1; part >= first; part--) run(part);
      unclaimed = first;
    },
    defineUncounted:
      (work) =>
      (a = 0, b = 0) => {
        unclaimed = Infinity;
        for (let worker = workers - 1; worker >= 0; worker--) work(worker, a, b, 0);
        return workers;
      },
  };
  let sharedTurns = 0;
  const runTurns: ViewSetup["kernels"]["runTurns"] = (c, rule, turns, count) => {
    sharedTurns += count;
    space.kernels.runTurns(c, rule, turns, count);
  };
  const kernels = { ...space.kernels, runTurns };
  const rounds = new ViewRounds({
    views,
    nodes: NODES,
    seed: 5,
    now: () => sharedTurns * sharedTurnMs,
    fields,
    team,
    kernels,
    words,
  });
  rows.set(views.rows);
  rounds.open();
  const awake = fields.overlayAwake!.at / 4;
  const traffic = [rounds.run(20), rounds.run(21)];
  const calmShare = sharedTurns / (2 * NODES);
  words[awake] = ~1;
  traffic.push(rounds.run(22), rounds.run(23));
  words.fill(0, awake + 5, awake + 7);
  traffic.push(
    rounds.run(24),
    rounds.run(25, CUT),
    rounds.run(26),
    rounds.run(27, HEALED),
    rounds.run(28),
  );
  const result = { traffic, rows: crc32(rows) };
  space.release(specs);
  return { result, calmShare };
}

const OVERLAYS = ["cyclon", "newscast", "framework-healer", "hyparview"] as const;

it.each(grid(OVERLAYS, [2, undefined]))("%s with the view size %s", (name, view) => {
  const views = buildOverlay(name, NODES, 1, view).live!;
  const { result } = course(views, 1, "wasm");
  for (const [workers, backend] of [
    [2, "wasm"],
    [3, "ts"],
    ...sample(grid([5, 64], ["wasm", "ts"] as const), 1),
  ] as const) {
    const shared = course(views, workers, backend);
    expect(shared.result).toEqual(result);
    if (workers === 2) expect(shared.calmShare).toBeGreaterThan(0.8);
  }
});

it("runs the rest of a round in order when sharing is slower", () => {
  const views = buildOverlay("cyclon", NODES, 1, 5).live!;
  const { result, calmShare } = course(views, 2, "wasm", undefined, 1);
  expect(result).toEqual(course(views, 1, "wasm").result);
  expect(calmShare).toBeLessThan(0.2);
});

it("runs in order while the team works alone", () => {
  const views = buildOverlay("cyclon", NODES, 1, 5).live!;
  const inOrder = course(views, 1, "wasm");
  let windows = 0;
  expect(course(views, 2, "wasm", () => true)).toEqual(inOrder);
  expect(course(views, 2, "wasm", () => windows++ % 3 === 0).result).toEqual(inOrder.result);
});
