/** Which host of a Redis Cluster must not fail. The first three layouts were tried on real servers of Valkey 9.1.0. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import {
  balanceMasters,
  layoutOf,
  lossesOf,
  type Layout,
} from "../../src/optional/advice/study/layout.js";
import { readConfiguration } from "../../src/optional/advice/study/read/index.js";
import type { ReadOptions } from "../../src/optional/advice/study/read/rules.js";
import { clusterNodes, shardsOf } from "./cluster-nodes.js";

const layoutIn = (text: string, options?: ReadOptions) =>
  layoutOf(readConfiguration([{ name: "f", text }], options));
const fatal = (layout: Layout): string =>
  lossesOf(layout)
    .filter(({ isFatal }) => isFatal)
    .map(({ host }) => host.at(-1)!)
    .sort()
    .join("");

it.each([
  ["12 23 31", "", ""],
  ["13 12 32", "1", ""],
  ["11 23 32", "1", "1"],
  ["12 12 23", "1", ""],
  ["12 12 23 31", "1", "1"],
  ["12 12 21", "1", "1"],
  ["12 13 23 34", "1", ""],
  ["1-2 23 31", "1", "1"],
  ["-1 23 34 42 52", "12345", "12345"],
  ["1 2 3", "123", "123"],
  ["112 223 331", "", ""],
])("%s must not lose [%s], and after failovers [%s]", (text, before, after) => {
  const layout = layoutIn(clusterNodes(shardsOf(text)))!;
  expect([fatal(layout), fatal(balanceMasters(layout))]).toEqual([before, after]);
});

it("removes all risks whenever some choice of masters does", async () => {
  const shard = fc.array(fc.integer({ min: 1, max: 4 }), { minLength: 2, maxLength: 3 });
  const isSafe = (shards: readonly number[][], masters: readonly number[]): boolean =>
    shards.length > masters.length
      ? shards[masters.length]!.some((host) => isSafe(shards, [...masters, host]))
      : masters.every(
          (host) => 2 * masters.filter((each) => each === host).length < masters.length,
        );
  await fc.assert(
    fc.property(fc.array(shard, { minLength: 3, maxLength: 6 }), (shards) => {
      const canBeSafe = shards.every((hosts) => new Set(hosts).size > 1) && isSafe(shards, []);
      expect(fatal(balanceMasters(layoutIn(clusterNodes(shards))!)) === "").toBe(canBeSafe);
    }),
    { numRuns: 200 },
  );
});

it("has no layout for a part of the lines, or for another size", () => {
  const text = clusterNodes(shardsOf("12 23 31"));
  expect(layoutIn(text, { nodes: 6 })).toHaveLength(3);
  expect(layoutIn(text, { nodes: 12 })).toBeUndefined();
  expect(layoutIn(text, { replicas: 2 })).toBeUndefined();
  expect(layoutIn(text.replace(/^.* master .*\n/m, ""))).toBeUndefined();
  expect(layoutIn(text.replace("192.0.2.1:", ":"))).toBeUndefined();
});

const SPREAD = clusterNodes(shardsOf("12 23 31"));
const line = (address: string, flags: string, slots = ""): string =>
  `${"b".repeat(40)} ${address} ${flags} - 0 0 1 connected ${slots}\n`;

it("has no layout for a loopback address among others", () => {
  expect(layoutIn(SPREAD.replace("192.0.2.1:", "127.0.0.1:"))).toBeUndefined();
  expect(layoutIn(SPREAD.replaceAll("192.0.2.", "127.0.0."))).toHaveLength(3);
});

it("counts a master with slots and no address as down", () => {
  const losses = lossesOf(layoutIn(SPREAD + line(":0@0", "master,noaddr", "9"))!);
  expect(losses.map(({ risk }) => [risk.mastersUp, risk.shardsLost])).toEqual([
    [2, 1],
    [2, 1],
    [2, 1],
  ]);
});

it("gives no vote to a master that imports its first slot", () => {
  const text = SPREAD + line("192.0.2.1:1@2", "myself,master", `[9-<-${"a".repeat(40)}]`);
  expect(fatal(layoutIn(text)!)).toBe("");
});

it.each(["master,fail", "master,fail,noaddr", "handshake"])("takes %s for no member", (flags) => {
  for (const info of ["", "cluster_known_nodes:7\ncluster_size:3\n"]) {
    const text = SPREAD + line("192.0.2.9:1@2", flags) + info;
    const configuration = readConfiguration([{ name: "f", text }]);
    expect([configuration.size?.nodes, layoutOf(configuration)?.length]).toEqual([6, 3]);
  }
});

it("has no layout without all slots", () => {
  expect(layoutIn(SPREAD.replace("-16383", "-16382"))).toBeUndefined();
});

it("counts a disconnected replica as down", () => {
  const text = SPREAD.replace(/(slave .*) connected/, "$1 disconnected");
  expect(fatal(layoutIn(text)!)).toBe("1");
});

it("takes the later of two outputs, also for a master that was replaced", () => {
  const replaced = SPREAD.replace(
    /master (.* connected)( .*)(\n.*)slave \w+(.*)/,
    "master,fail $1$3master -$4$2",
  );
  const layout = layoutIn(SPREAD + replaced)!;
  expect([layout.length, fatal(layout)]).toEqual([3, "2"]);
  expect(fatal(layoutIn(`${replaced + SPREAD}cluster_known_nodes:6\n`)!)).toBe("");
});
