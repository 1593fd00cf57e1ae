/** Which program a node runs, and when. */
import { expect, it } from "vitest";
import type { Program } from "../../../protocols/program.js";
import { checkShares, parseMix } from "../../../simulator/scenario/mix.js";
import { moduleOf, restartsMs } from "./mix.js";

const [old, fresh] = [1, 2].map(
  () => new WebAssembly.Module(Buffer.from("AGFzbQEAAAA=", "base64")),
);
const NODES = 1000;

/** Share of the nodes that run the other program at a time. */
function shareAt(text: string, ms: number): number {
  const [, part] = parseMix("--mix", text);
  const program = { module: old!, mixed: [{ module: fresh!, ...part }] } as unknown as Program;
  const runs = Array.from({ length: NODES }, (_, node) => moduleOf(program, 7, node, ms));
  return runs.filter((module) => module === fresh).length / NODES;
}

it("gives another program a share, all from a time on, or a share that grows", () => {
  expect(shareAt("a/old.wasm:30%", 0)).toBeCloseTo(0.3, 1);
  expect([59_999, 60_000].map((ms) => shareAt("new.wasm@60s", ms))).toEqual([0, 1]);
  const rolling = [10, 20, 30, 40].map((s) => shareAt("new.wasm@10s..30s", s * 1000));
  expect(rolling[0]).toBe(0);
  expect(rolling[1]).toBeCloseTo(0.5, 1);
  expect(rolling.slice(2)).toEqual([1, 1]);
});

it("restarts each node once, as it begins to run the new program", () => {
  const [, part] = parseMix("--mix", "new.wasm@10s..30s");
  const program = { module: old!, mixed: [{ module: fresh!, ...part }] } as unknown as Program;
  const [ms, ...others] = restartsMs(program, 7, 5);
  expect(others).toEqual([]);
  expect([ms! - 1, ms!].map((at) => moduleOf(program, 7, 5, at))).toEqual([old, fresh]);
});

it.each(["new.wasm", "new.wasm@", "new.wasm@30s..10s", "new.wasm@5", "new.txt:3%"])(
  "refuses %s",
  (text) => {
    expect(() => parseMix("mix", text)).toThrow(/^mix/);
  },
);

it("refuses shares of more than all nodes", () => {
  expect(() => checkShares("mix", [{ share: 0.6 }, { share: 0.5 }])).toThrow("got 110 %");
});
