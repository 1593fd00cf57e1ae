/** Memory of programs: copies, payloads under way, the limit of instances, and the watch on a call. */
import { expect, it } from "vitest";
import type { Program } from "../../../protocols/program.js";
import { bytesOf, copy } from "./bytes.js";
import { CALL, CallWatch } from "./deadline.js";
import {
  checkMemory,
  INSTANCES_MAX,
  memoryOfNodes,
  SeparateInstances,
  SharedInstance,
  touchedBytes,
} from "./instances.js";
import { Payloads } from "./payloads.js";

const pattern = (bytes: number) =>
  bytesOf(Uint8Array.from({ length: bytes }, (_, at) => 1 + (at % 251)).buffer);

it("a copy writes its bytes and no others, at any alignment", () => {
  const from = pattern(160);
  for (const length of [0, 3, 4, 11, 128, 129]) {
    for (const [at, start] of [
      [8, 4],
      [8, 1],
      [2, 4],
      [7, 7],
    ] as const) {
      const to = bytesOf(new ArrayBuffer(160));
      const wanted = new Uint8Array(160);
      copy(to, at, from, start, length);
      wanted.set(from.bytes.subarray(start, start + length), at);
      expect(to.bytes).toEqual(wanted);
    }
  }
});

it("payloads lie in blocks with space for a mark, and freed blocks are used again", () => {
  const payloads = new Payloads();
  const from = pattern(2 ** 20);
  const lengths = [0, 12, 13, 28, 29, 2 ** 20 - 4, 5];
  const places = lengths.map((length, index) => {
    const place = payloads.keep(from, index % 3, length);
    payloads.mark(place, length, 0xfffffff0 + index);
    return place;
  });
  expect(places).toEqual([0, 16, 32, 64, 96, 160, 160 + 2 ** 20]);
  for (const [index, length] of lengths.entries()) {
    const to = bytesOf(new ArrayBuffer(2 ** 20));
    payloads.copyTo(to, 4, places[index]!, length);
    expect(
      Buffer.compare(
        to.bytes.subarray(4, 4 + length),
        from.bytes.subarray(index % 3, (index % 3) + length),
      ),
    ).toBe(0);
    expect(payloads.markOf(places[index]!, length)).toBe(0xfffffff0 + index);
  }
  payloads.free(16, 12);
  expect(payloads.keep(from, 0, 5)).toBe(16);
  // The bytes of the earlier payload do not count.
  expect(payloads.hash(7, 16, 5)).toBe(payloads.hash(7, places[6]!, 5));
});

it("an instance takes its written pages and 8 KiB", () => {
  const bytes = new Uint8Array(4 * 4096);
  for (const at of [4095, 2 * 4096, 2 * 4096 + 9]) bytes[at] = 1;
  expect(touchedBytes(bytes.buffer)).toBe(4 * 4096);
  const programs = [undefined, {}, { instanceBytes: 7 }, { instanceBytes: 7, state: [20, 50] }];
  expect(programs.map((each) => memoryOfNodes(each as Program | undefined, 3))).toEqual([
    0, 0, 21, 90,
  ]);
});

it("nodes fit by free memory and by the number of instances", () => {
  const check = (nodes: number, trials: number, free: number) => () =>
    checkMemory({ nodes, trials, file: "a.wasm" }, { bytes: 1024, instances: INSTANCES_MAX, free });
  expect(check(3, 2, 7168)).not.toThrow();
  expect(check(4, 2, 7168)).toThrow(
    "4 nodes of a.wasm do not fit in memory: each node needs 1 KiB, and 7 KiB are free for 2 trials at once; try --nodes 3",
  );
  expect(check(15_001, 1, 15_000 * 1024)).toThrow(
    "fit in memory: a process can hold only 15000 instances; try --nodes 15000",
  );
});

function instance() {
  const memory = new WebAssembly.Memory({ initial: 1 });
  return { exports: { memory, _initialize: () => new Uint8Array(memory.buffer).fill(9, 4, 16) } };
}

it("one instance keeps the whole words of each node's state, also after it grew or a node stopped", () => {
  const shared = new SharedInstance(instance, 3, [6, 13]);
  const state = (node: number): string => (
    shared.exportsOf(node),
    shared.memoryOf().bytes.subarray(3, 17).join("")
  );
  for (const node of [0, 1, 2]) {
    shared.create(node).memory.grow(1);
    expect(state(node).slice(1, -1)).toBe("999999999999");
    shared.memoryOf().bytes.fill(node + 1, 3, 17);
  }
  shared.end(1);
  expect([state(0), state(2)]).toEqual(["31111111111113", "33333333333333"]);
  shared.end(2);
  expect(state(0)).toBe("01111111111110");
});

it("separate instances are measured by the first node that runs", () => {
  const separate = new SeparateInstances(instance, 3);
  expect(separate.instanceBytes).toBe(0);
  separate.create(0).memory.grow(1);
  separate.memoryOf(0).bytes[70_000] = 1;
  expect([separate.instanceBytes, separate.state]).toEqual([8192 + 2 * 4096, undefined]);
  separate.end(0);
  expect(separate.instanceBytes).toBe(0);
});

it("a call is overdue after ten seconds, counted from the first look at it", () => {
  const memory = new WebAssembly.Memory({ initial: 1 });
  const watch = new CallWatch(memory, 16);
  const at = (ms: number, count: number, runs: number): string | undefined => {
    new Uint32Array(memory.buffer, 16).set([5, 3, count, runs]);
    return watch.overdue(ms)?.message;
  };
  const early = [at(2e4, 1, 1), at(4e4, 2, 1), at(6e4, 2, 0), at(69_999, 2, 1)];
  expect(early).toEqual([undefined, undefined, undefined, undefined]);
  expect(at(7e4, 2, 1)).toBe("node 5 did not return from timer() within 10 s (call 2)");
});

it("a built-in checker gets more time than a call, and running out of it is hearsay's limit", () => {
  const memory = new WebAssembly.Memory({ initial: 1 });
  const watch = new CallWatch(memory, 0);
  new Uint32Array(memory.buffer).set([0, CALL.checker, 1, 1]);
  const names = [0, 299_999, 300_000].map((ms) => watch.overdue(ms)?.name);
  expect(names).toEqual([undefined, undefined, "LimitReached"]);
});
