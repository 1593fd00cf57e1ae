/** The exact messages and costs of each method of reconciliation, and the limits of its settings. */
import { expect, it, onTestFinished, vi } from "vitest";
import { span } from "../../../test/random.js";
import { guarded, refusals, transcript, type Note } from "../../../test/models/transcript.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { workspace } from "../../kernels/backend/workspace.js";
import { differingSets, reconcileCurve } from "./curve.js";
import { Exchange } from "./exchange.js";
import { placeIds } from "./id-set.js";
import { rangeExchange } from "./range-exchange.js";
import { ratelessExchange } from "./rateless-exchange.js";
import { reconcile, type ReconcileMethod, type ReconcileSettings } from "./reconcile.js";
import type { Sides } from "./sides.js";

type Sets = readonly [a: Iterable<bigint>, b: Iterable<bigint>];

const small = (first: number, last: number): bigint[] => span(first, last).map(BigInt);
const setsOf = (items: number, differences: number): Sets => differingSets(items, differences, 4);

/** Notes the cost and a checksum of all messages. The difference must be the true one. */
function noteMessages(
  note: Note,
  label: string,
  [a, b]: Sets,
  options: Parameters<typeof reconcile>[2],
): void {
  const send = vi.spyOn(Exchange.prototype, "send");
  onTestFinished(() => send.mockRestore());
  send.mockClear();
  const { missing, extra, bytes, messages, roundTrips, fellBack } = reconcile(a, b, options);
  const only = (own: Iterable<bigint>, other: ReadonlySet<bigint>): BigUint64Array =>
    BigUint64Array.from([...own].filter((id) => !other.has(id))).sort();
  expect([missing, extra]).toEqual([only(b, new Set(a)), only(a, new Set(b))]);
  const sent = send.mock.calls.flatMap(([from, message]) => [from, ...message.finish()]);
  const cost = `${bytes} bytes, ${messages} messages, ${roundTrips} round trips`;
  note(label, fellBack ? `${cost}, fell back` : cost, sent);
}

it.each<[ReconcileMethod, ReconcileSettings]>([
  ["full", {}],
  ["full", { checksumFirst: false }],
  ["merkle", {}],
  ["merkle", { leaves: 64, fanout: 2, levelsPerMessage: 2 }],
  ["iblt", {}],
  ["iblt", { estimate: 0, hashes: 3, seed: 2 ** 32 - 1 }],
  ["rateless-iblt", {}],
  ["rateless-iblt", { symbolsPerMessage: 1, seed: 7 }],
  ["range", {}],
  ["range", { buckets: 3, idListBelow: 7 }],
  ["pinsketch", {}],
  ["pinsketch", { bits: 32, capacity: 3, seed: 2 ** 32 - 1 }],
  ["pinsketch", { bits: 12, capacity: 5 }],
])("%s with %j", (method, settings) => {
  const text = transcript((note, backend) => {
    const cases: Record<string, Sets> = {
      equal: setsOf(64, 0),
      "3 of 65": setsOf(65, 3),
      many: method === "pinsketch" ? setsOf(90, 11) : setsOf(300, 330),
      "small ids": [small(0, 31), small(1, 33)],
      "a is empty": [[], small(0, 3)],
      "b is empty": [small(0, 40), []],
    };
    for (const [label, sets] of Object.entries(cases)) {
      noteMessages(note, label, sets, { ...settings, method, backend });
    }
  });
  expect(text).toMatchSnapshot();
});

it("sketches at their limits", () => {
  const text = transcript((note, backend) => {
    const options = { method: "pinsketch", capacity: 2, backend } as const;
    // The next sketch has 4 elements of 8 bytes. It is sent only when it is smaller than the ids of b.
    noteMessages(note, "4 ids", [small(1, 1), small(1, 4)], options);
    noteMessages(note, "5 ids", [small(1, 2), small(1, 5)], options);
    noteMessages(note, "0 on both sides", [small(0, 1), small(0, 2)], options);
    // Elements of 12 bits often collide. Then the next salt is tried, up to four salts.
    for (const seed of span(0, 5)) {
      noteMessages(note, `seed ${seed}`, setsOf(700, 7), {
        ...options,
        bits: 12,
        capacity: 8,
        seed,
      });
    }
  });
  expect(text).toMatchSnapshot();
});

function withSides<T>(backend: BackendName, [a, b]: Sets, use: (sides: Sides) => T): T {
  const space = workspace(backend);
  const exchange = new Exchange();
  const place = (ids: Iterable<bigint>) =>
    placeIds(space, exchange, BigUint64Array.from(ids).sort());
  const result = use({ space, exchange, a: place(a), b: place(b) });
  space.release(exchange);
  return result;
}

it("the trace of a range exchange", () => {
  const text = transcript((note, backend) => {
    for (const sets of [
      setsOf(100, 0),
      setsOf(7, 1),
      setsOf(8, 1),
      setsOf(200, 9),
      setsOf(500, 9),
    ]) {
      const { difference, ...trace } = withSides(backend, sets, (sides) =>
        rangeExchange(sides, { buckets: 4, idListBelow: 8 }),
      );
      note(`${difference.missing.length + difference.extra.length} differences`, trace);
    }
  });
  expect(text).toMatchSnapshot();
});

it("a stream of symbols is abandoned when it gives no verified difference", () => {
  const settings = { symbolsPerMessage: 1, seed: 0 };
  const { unreleased } = guarded(workspace("wasm"), () => {
    withSides("wasm", [small(1, 2), small(2, 4)], (sides) => {
      const lying = { ...sides, b: { ...sides.b, checksum: 1n } };
      expect(ratelessExchange(lying, settings)).toBeUndefined();
    });
    // An id that is in a set twice is never decoded. The stream ends above 3 * 2 + 100 symbols.
    const messages = [106, 107].map((symbolsPerMessage) =>
      withSides("wasm", [[], [9n, 9n]], (sides) => {
        expect(ratelessExchange(sides, { ...settings, symbolsPerMessage })).toBeUndefined();
        return sides.exchange.messages;
      }),
    );
    expect(messages).toEqual([4, 3]);
  });
  expect(unreleased).toEqual([]);
});

it("a curve", () => {
  const rows = reconcileCurve({ items: 9, differences: [0, 18], settings: { buckets: 2 } });
  expect(rows.map((row) => Object.values(row).join(" "))).toMatchSnapshot();
  const [a, b] = differingSets(3, 3, 1);
  expect([a.length, b.length, b.indexOf(a[1]!)]).toEqual([3, 4, 0]);
});

it("limits", () => {
  const names = ["levelsPerMessage", "estimate", "hashes", "symbolsPerMessage", "buckets"];
  const wrong = [...names, "idListBelow", "bits", "capacity", "seed"].map((name) => ({
    [name]: -1,
  }));
  const text = refusals(
    ...wrong.map((settings) => () => reconcile([], [], { ...settings, method: "full" })),
    () => reconcile([0n, -1n], [], { method: "full" }),
    () => reconcile([], [2n ** 64n - 1n, 2n ** 64n], { method: "full" }),
    () => reconcile([1 as unknown as bigint], [], { method: "full" }),
    () => reconcileCurve({ items: 0, differences: [] }),
    () => reconcileCurve({ items: 3, differences: [], seed: -1 }),
    () => reconcileCurve({ items: 3, differences: [7] }),
  );
  expect(text).toMatchSnapshot();
});
