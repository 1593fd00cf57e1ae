/** `member` and `row` find each kind of state where the model's layout has it. The words are placed by hand. */
import { expect, it } from "vitest";
import { layoutOf } from "../../../protocols/model-layout.js";
import type { Model, SizeSettings } from "../../../protocols/model.js";
import { readersOf } from "./node-state.js";

const model: Model = {
  // Only the host knows this size, because it depends on the clock.
  sizes: { places: ({ periodTicks }) => periodTicks / 100, voters: () => 1 },
  types: { Entry: { peer: "Node?:16", age: "u8", isNew: "bool:1" } },
  node: {
    rows: { view: "Entry[places]", seen: "bits[40]", offset: "i32" },
    isOn: "bool:1",
    unused: "u32",
  },
  groups: { Voter: { count: "voters", members: { term: "u32" } } },
  world: { grid: "u16[2][3]" },
};
const memory: Record<string, ArrayLike<number>> = {
  rows: Uint32Array.of(0, 0, 0, 0, 0, 0, 0x1_07_0005, 9, 2, -4),
  isOn: Uint32Array.of(2),
  unused: new Uint32Array(0),
  term: Uint32Array.of(8),
  grid: Uint16Array.of(1, 2, 3, 4, 5, 6),
};
const settings = { nodes: 2, periodTicks: 200, shards: 1 } as SizeSettings;
const sizes = layoutOf(model).table.map(({ value }) => value(settings));
const plan = { nodes: 2, sizes, protocolId: "own", fields: {}, protocolFields: [] };
const [first, second] = [0, 1].map((node) => readersOf(model, plan, node, (name) => memory[name]!));

it.each<[[string, ...(string | number)[]], number, number]>([
  [["view", 1, "peer"], -1, 4],
  [["view", 1, "age"], 0, 7],
  [["view", 1, "isNew"], 0, 1],
  [["view", 2, "age"], -1, -1],
  [["seen", 33], 0, 1],
  [["seen", 1], 0, 0],
  [["offset"], 0, -4],
  [["isOn"], 0, 1],
  [["unused"], -1, -1],
  [["term"], 8, -1],
  [["grid", 1, 0], 4, 4],
])("member%j of two nodes", (path, ...expected) => {
  expect([first!.member(...path), second!.member(...path)]).toEqual(expected);
});

it("row lists the numbers of a member, and the words of a set", () => {
  const { row } = second!;
  expect([row("view", 1), row("seen"), row("term")]).toEqual([[4, 7, 1], [9, 2], []]);
});

it.each<[[string, ...(string | number)[]], string]>([
  [["ofset"], `own: member("ofset") is not part of a node's state; did you mean offset?`],
  [["view", 0, "aeg"], "Entry has no member aeg"],
  [["offset", 0], "i32 has no entry 0"],
  [["view", 0], "refers to several numbers; use row"],
])("member%j is refused", (path, message) => {
  expect(() => first!.member(...path)).toThrow(message);
});
