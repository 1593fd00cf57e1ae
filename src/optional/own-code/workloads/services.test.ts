import { expect, test } from "vitest";
import { Random, times } from "../../../../test/random.js";
import { SERVICES } from "./services.js";
import { TOPOLOGIES, topologyOf } from "./topologies.js";

function open(name: string) {
  const random = new Random(name);
  return SERVICES[name]!((below) => random.below(below));
}

test("lin-kv has one state, and compares values by their content", () => {
  const store = open("lin-kv");
  const codeOf = (body: object) => {
    const reply = store(`n${codes++}`, { key: [1], ...body });
    return reply["code"] ?? reply["value"] ?? reply["type"];
  };
  let codes = 0;
  expect(
    [
      { type: "read" },
      { type: "cas", from: 1, to: 2 },
      { type: "cas", from: 1, to: { a: 1, b: 2 }, create_if_not_exists: true },
      { type: "cas", from: 1, to: 2, create_if_not_exists: true },
      { type: "cas", from: { b: 2, a: 1 }, to: 3 },
      { type: "read" },
      { type: "read", key: "[1]" },
      { type: "delete" },
    ].map(codeOf),
  ).toEqual([20, 20, "cas_ok", 22, "cas_ok", 3, 20, 10]);
});

test("seq-kv serves old states, but never goes back for one client", () => {
  const store = open("seq-kv");
  const read = (client: string) => Number(store(client, { type: "read", key: 0 })["value"] ?? -1);
  const seen = times(200, (value) => {
    store("writer", { type: "write", key: 0, value });
    expect(read("writer")).toBe(value);
    return read("reader");
  });
  expect(seen).toEqual(seen.toSorted((a, b) => a - b));
  expect(seen.filter((value, at) => value < at).length).toBeGreaterThan(20);
  const ofNewClients = times(500, (client) => read(`n${client}`));
  expect([Math.min(...ofNewClients), Math.max(...ofNewClients)]).toEqual([168, 199]);
  // A write of another key brings a client up to date.
  store("late", { type: "write", key: 1, value: 1 });
  expect(read("late")).toBe(199);
});

test("a compare-and-set of seq-kv never changes an old state", () => {
  const store = open("seq-kv");
  const random = new Random(1);
  store("n0", { type: "write", key: 0, value: 0 });
  const succeeded = times(500, () => {
    const client = `n${random.below(5)}`;
    const from = Number(store(client, { type: "read", key: 0 })["value"]);
    return store(client, { type: "cas", key: 0, from, to: from + 1 })["type"] === "cas_ok";
  }).filter(Boolean);
  store("n0", { type: "write", key: 1, value: 1 });
  expect(store("n0", { type: "read", key: 0 })["value"]).toBe(succeeded.length);
  expect(succeeded.length).toBeLessThan(450);
});

test("lww-kv may miss a write, and converges", () => {
  const store = open("lww-kv");
  const read = () => store("n0", { type: "read", key: 0 })["value"];
  const stale = times(
    100,
    (value) => (store("n0", { type: "write", key: 0, value }), read() !== value),
  );
  expect(stale).toContain(true);
  expect(new Set(times(100, read).slice(50)).size).toBe(1);
});

test("topologies are those of Maelstrom", () => {
  const of = (name: string, nodes: number) =>
    Object.values(
      topologyOf(
        TOPOLOGIES.indexOf(name),
        Array.from({ length: nodes }, (_, node) => `n${node}`),
      ),
    ).map((names) => names.join("").replaceAll("n", ""));
  expect(of("grid", 5)).toEqual(["31", "420", "1", "04", "13"]);
  expect(of("line", 3)).toEqual(["1", "02", "1"]);
  expect(of("total", 3)).toEqual(["12", "02", "01"]);
  expect(of("tree3", 6)).toEqual(["123", "045", "0", "0", "1", "1"]);
});
