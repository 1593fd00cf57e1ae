/** `differingKeys`, against two plain Maps. */
import { describe, expect, it } from "vitest";
import { Random } from "../../../test/random.js";
import { testSeed } from "../../../test/sample.js";
import { MerkleTree, type MerkleTreeOptions } from "./merkle-tree.js";

const treeOf = (more: Partial<MerkleTreeOptions> = {}) =>
  new MerkleTree({ leaves: 64, keepKeys: true, ...more });

describe("differingKeys", () => {
  it.each([
    { backend: "wasm" },
    { backend: "ts" },
    { hash: "sha256" },
    { keyRange: 3000 },
  ] as const)("follows random changes with %o", (options) => {
    const random = new Random(`${testSeed} ${JSON.stringify(options)}`);
    const keys = Array.from({ length: 3000 }, (_, i) => ("keyRange" in options ? i : `é${i}`));
    const sides = [0, 1].map(() => {
      const tree = treeOf(options);
      const first = keys.slice(0, 2500);
      tree.build(first, new Array<number>(first.length).fill(0));
      return { tree, map: new Map(first.map((key) => [key, 0])) };
    });
    const mine = sides[0]!;
    const theirs = sides[1]!;
    for (let step = 0; step < 200; step++) {
      const { tree, map } = sides[random.below(2)]!;
      const key = keys[2480 + random.below(40)]!;
      const version = [undefined, 0, 1][random.below(3)];
      tree.set(key, map.get(key), version);
      if (version === undefined) map.delete(key);
      else map.set(key, version);
      const wanted = keys.filter((each) => mine.map.get(each) !== theirs.map.get(each));
      expect(mine.tree.differingKeys(theirs.tree).sort()).toEqual(wanted.sort());
    }
  });

  it("takes keys of equal value for one key, and keeps its own copy of bytes", () => {
    const mine = treeOf({ leaves: 2 });
    const theirs = treeOf({ leaves: 2 });
    const bytes = Uint8Array.of(1, 2);
    mine.build([7, "a", bytes], [1, 1n, 1]);
    theirs.build([7n, Uint8Array.of(97)], [1n, 1]);
    bytes.fill(0);
    expect(mine.differingKeys(theirs)).toEqual([Uint8Array.of(1, 2)]);
  });

  it("refuses a wrong old version and a repeated key, and stays right", () => {
    const mine = treeOf();
    const theirs = treeOf();
    expect(() => mine.setAll(["a", "b"], [undefined, 1], [1, 2])).toThrow(
      "oldVersions[1] must be the key's version in the tree, got 1",
    );
    expect(() => mine.insert("a", 2)).toThrow("oldVersions[0]");
    expect(() => theirs.build(["c", "c"], [1, 1])).toThrow("keys[1] must not repeat");
    expect(mine.differingKeys(theirs)).toEqual(["a"]);
    theirs.insert("a", 1);
    expect(mine.root()).toBe(theirs.root());
  });

  it("is refused for a tree without its keys", () => {
    const mine = treeOf();
    expect(() => mine.differingKeys(MerkleTree.load(mine.serialise()))).toThrow("keepKeys: true");
  });
});
