/** Two trees that see only each other's messages. */
import { describe, expect, it } from "vitest";
import { InputError } from "../../shared/errors.js";
import { Random } from "../../../test/random.js";
import { MerkleTree, type MerkleTreeOptions } from "./merkle-tree.js";
import { xxh64 } from "./xxh64.js";

type Content = Map<number, bigint>;

function treeOf(content: Content, options: MerkleTreeOptions): MerkleTree {
  const tree = new MerkleTree({ keepKeys: true, ...options });
  tree.build([...content.keys()], [...content.values()]);
  return tree;
}

const contentOf = (keys: number): Content =>
  new Map(Array.from({ length: keys }, (_, key) => [key, 1n]));

/** Delivers every message of one exchange, in order. The first tree starts it. */
function exchange(...trees: [MerkleTree, MerkleTree]) {
  const queue = [{ to: 1, message: trees[0].startExchange() }];
  const found = trees.map(() => ({ keys: [] as object[], leaves: [] as number[] }));
  for (const { to, message } of queue) {
    const { replies, keys, leaves } = trees[to]!.receive(message);
    queue.push(...replies.map((reply) => ({ to: 1 - to, message: reply })));
    found[to]!.keys.push(...keys);
    found[to]!.leaves.push(...leaves);
  }
  return { found, messages: queue.map(({ message }) => message) };
}

const SHAPES: MerkleTreeOptions[] = [
  { leaves: 1024 },
  { leaves: 2, backend: "ts" },
  { leaves: 64, fanout: 2 },
  { leaves: 256, hash: "sha256" },
  { leaves: 16, keyRange: 2 ** 53 },
];

describe.each(SHAPES)("with %o", (options) => {
  const random = new Random(Number(process.env["HEARSAY_TEST_SEED"]));
  const VERSIONS = [0n, 1n, 2n ** 32n, 2n ** 64n - 2n];
  const changed = (content: Content, share: number): Content =>
    new Map(
      [...content]
        .filter(() => !random.chance(share))
        .map(([key, version]) => [
          key,
          random.chance(share) ? VERSIONS[random.below(4)]! : version,
        ]),
    );

  it.each([0, 0.01, 0.5, 1])("each side finds its keys that differ, at a share of %d", (share) => {
    const contents = [changed(contentOf(700), share), changed(contentOf(700), share / 2)] as const;
    const { found, messages } = exchange(
      treeOf(contents[0], options),
      treeOf(contents[1], { ...options, backend: "wasm" }),
    );
    for (const [side, own] of contents.entries()) {
      const expected = [...own]
        .map(([key, version]) => ({ key, version, peerVersion: contents[1 - side]!.get(key) }))
        .filter(({ version, peerVersion }) => version !== peerVersion);
      const keys = found[side]!.keys as typeof expected;
      expect(keys.toSorted((a, b) => a.key - b.key)).toEqual(expected);
    }
    expect(Math.max(...messages.map(({ length }) => length))).toBeLessThanOrEqual(1200);
    if (share === 0) expect(messages).toHaveLength(1);
  });

  it("both sides find the leaves of diff without keepKeys", () => {
    const [a, b] = [0.02, 0].map((share) =>
      treeOf(changed(contentOf(700), share), { ...options, keepKeys: false }),
    ) as [MerkleTree, MerkleTree];
    const expected = { keys: [], leaves: [...a.diff(b).leaves] };
    expect(expected.leaves).not.toEqual([]);
    expect(exchange(a, b).found).toEqual([expected, expected]);
  });

  it("three replicas become equal, although messages are lost, repeated and late, and keys change", () => {
    const stores = [0.3, 1, 0].map((share) => changed(contentOf(300), share));
    const trees = stores.map((store) => treeOf(store, options));
    const write = (node: number, key: number, version: bigint): void => {
      const old = stores[node]!.get(key);
      if (old !== undefined && old >= version) return;
      trees[node]!.set(key, old, version);
      stores[node]!.set(key, version);
    };
    const inFlight: (() => void)[] = [];
    const send = (deliver: () => void): void => {
      if (!random.chance(0.1)) inFlight.push(deliver);
      if (random.chance(0.1)) inFlight.push(deliver);
    };
    const receive = (from: number, to: number, message: Uint8Array): void => {
      const { replies, keys } = trees[to]!.receive(message);
      for (const reply of replies) send(() => receive(to, from, reply));
      for (const { key, version } of keys) send(() => write(from, key as number, version));
    };
    for (let turn = 0; turn < 300; turn++) {
      const node = turn % 3;
      if (turn < 30) write(node, 290 + turn, BigInt(turn));
      const first = trees[node]!.startExchange();
      send(() => receive(node, (node + 1) % 3, first));
      for (let left = inFlight.length; left > 0; left--)
        inFlight.splice(random.below(inFlight.length), 1)[0]!();
    }
    expect([stores[1], stores[2]]).toEqual([stores[0], stores[0]]);
    expect(stores[0]!.size).toBe(320);
  });
});

// `diff` stops at the leaves. The exchange also sends their keys.
it.each([1, 10, 100])("sends about the bytes that diff reports, for %d keys", (count) => {
  const [a, b] = [0, 1].map(() => treeOf(contentOf(500), { leaves: 1024 })) as [
    MerkleTree,
    MerkleTree,
  ];
  for (let key = 0; key < count; key++) b.update(key, 1, 2);
  const withHeaders = exchange(a, b).messages.reduce((sum, { length }) => sum + length + 28, 0);
  expect(withHeaders / a.diff(b).bytes).toBeLessThan(1.5);
});

it("returns a copy of a key of bytes", () => {
  const [a, b] = [0, 1].map(() => treeOf(new Map(), { leaves: 2 })) as [MerkleTree, MerkleTree];
  a.insert(Uint8Array.of(7), 1);
  (exchange(a, b).found[0]!.keys[0] as { key: Uint8Array }).key.fill(0);
  expect(a.differingKeys(b)).toEqual([Uint8Array.of(7)]);
});

describe("refuses", () => {
  const tree = treeOf(contentOf(50), { leaves: 64 });
  const { messages } = exchange(tree, treeOf(contentOf(49), { leaves: 64 }));

  it("every cut and every changed byte, and changes nothing", () => {
    const before = tree.serialise();
    for (const message of messages) {
      for (let at = 0; at < message.length; at++) {
        expect(() => tree.receive(message.subarray(0, at))).toThrow(/cut or damaged|0xf8/);
        expect(() => tree.receive(message.with(at, message[at]! ^ 1))).toThrow(InputError);
      }
    }
    expect(tree.serialise()).toEqual(before);
  });

  it.each<[Partial<MerkleTreeOptions>, string]>([
    [{ leaves: 128 }, "leaves 128, but this one has 64"],
    [{ fanout: 2 }, "fanout 2, but this one has 16"],
    [{ hash: "sha256" }, "hash sha256, but this one has xxh64"],
    [{ keepKeys: false }, "keepKeys false, but this one has true"],
    [{ keyRange: 99 }, "keyRange 99, but this one has 0"],
  ])("the message of a tree with %o", (options, cause) => {
    const message = treeOf(new Map(), { leaves: 64, ...options }).startExchange();
    expect(() => tree.receive(message)).toThrow(cause);
  });

  /** A message for this tree with a right checksum. */
  function sealed(step: number, ...records: number[]): Uint8Array {
    const body = Uint8Array.of(...messages[0]!.subarray(0, 3), step, ...records);
    return Uint8Array.of(...body, ...Buffer.from(xxh64(body).slice(8), "hex").reverse());
  }

  it.each<[unknown, string]>([
    [new Uint8Array(1201).fill(0xf8), "at most 1200 bytes, got 1201"],
    [new TextEncoder().encode('{"key":1}'), "does not start with"],
    ["text", "expected a Uint8Array"],
    [sealed(5), "no step 5"],
    [sealed(2, 4), "no node 4"],
    [sealed(3, 64), "no node 64"],
    [sealed(0, 0, 1), "truncated"],
  ])("other input, case %#", (message, cause) => {
    expect(() => tree.receive(message as Uint8Array)).toThrow(cause);
  });
});
