/** A workspace: zeroed memory, growth, release, and its limit. */
import { expect, it, onTestFinished, vi } from "vitest";
import { findSteps } from "./backend.js";
import { loadLibrary } from "./load-library.js";
import { Workspace } from "./workspace.js";

const KIB = 1024;

it("grows by 1 MiB, by half, or by the missing pages", () => {
  const space = new Workspace("wasm", loadLibrary);
  const owner = {};
  const sizes = [64 * KIB, 1, 1024 * KIB, 1024 * KIB, 9000 * KIB].map((bytes) => {
    space.allocate(owner, bytes);
    expect([space.u32.byteLength, space.f64.byteLength]).toEqual([
      space.u8.length,
      space.u8.length,
    ]);
    return space.u8.length / KIB;
  });
  expect(sizes).toEqual([128, 1152, 2176, 3264, 11_200]);
});

it("zeroes reused memory, and releases all memory of one owner", () => {
  const space = new Workspace("wasm", loadLibrary);
  const owner = {};
  const other = {};
  const at = space.allocate(owner, 200);
  space.allocate(other, 1);
  space.allocate(owner, 1);
  space.u8.fill(7, at, at + 200);
  expect([at, space.liveBytes]).toEqual([64 * KIB, 512]);
  space.release(owner);
  space.release(owner);
  expect([space.liveBytes, space.allocate(owner, 3)]).toEqual([128, at]);
  expect([...space.u8.subarray(at, at + 4)]).toEqual([0, 0, 0, 7]);
});

it.each([2 ** 32 - 64 * KIB + 1, NaN])("refuses %d bytes", (bytes) => {
  expect(() => new Workspace("wasm", loadLibrary).allocate({}, bytes)).toThrow(
    /is the limit of WebAssembly memory$/,
  );
});

it("names dispose() at the limit, and still uses a freed range below it", () => {
  // Not "ts": a thread has one copy of the twins, and a second workspace would bind them to its own memory.
  const space = new Workspace("wasm", loadLibrary);
  // Zeroing would touch 4 GiB.
  const fill = vi.spyOn(Uint8Array.prototype, "fill").mockReturnThis();
  onTestFinished(() => fill.mockRestore());
  const first = {};
  const second = {};
  const at = space.allocate(first, 2 ** 31);
  space.allocate(second, 2 ** 30);
  expect(() => space.allocate({}, 2 ** 31)).toThrow("dispose()");
  expect(space.liveBytes).toBe(3 * 2 ** 30);
  space.release(first);
  expect(space.allocate(first, 2 ** 31)).toBe(at);
  space.release(first);
  space.release(second);
});

it("finds the steps of a protocol, which needs both loops", () => {
  const receive = () => 1;
  const act = () => 2;
  const never = () => 3;
  const steps = findSteps({ aReceive: receive, aAct: act, aNever: never }, "a");
  expect(steps).toStrictEqual({ receive, act, never });
  for (const exports of [{ aReceive: receive }, { aAct: act }]) {
    expect(() => findSteps(exports, "a")).toThrow("no steps exported for a");
  }
});
