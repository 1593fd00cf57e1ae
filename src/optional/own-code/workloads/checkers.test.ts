/** Each checker against brute force, on small random histories with unknown outcomes. */
import { describe, expect, test } from "vitest";
import { Random, times } from "../../../../test/random.js";
import { isFull, testSeed } from "../../../../test/sample.js";
import { workloadOf } from "./all.js";
import { parseExact } from "./json.js";
import { checkKeys } from "./lin-kv.js";
import { judge, measure } from "./verdict.js";
import type { Operation, WorkloadRequest } from "./workload.js";

const CASES = isFull ? 100_000 : 3000;

function op(
  request: WorkloadRequest,
  [start, end]: readonly [number, number],
  reply: Operation["reply"] = {},
  more: Partial<Operation> = {},
): Operation {
  return { client: 0, node: 0, request, start, end, outcome: "ok", reply, ...more };
}

const spanIn = (random: Random, most: number, start = random.below(most)) =>
  [start, start + random.below(4)] as const;
const outcomeBy = (random: Random) => ({ outcome: random.pick("ok", "ok", "unknown", "failed") });
const inOrder = (history: Operation[]): Operation[] => history.sort((a, b) => a.start - b.start);
const subsets = <T>(items: readonly T[]): T[][] =>
  items.reduce<T[][]>((all, item) => all.flatMap((some) => [some, [...some, item]]), [[]]);
/** The operations that took effect: all that succeeded, and any of the unknown ones. */
const worlds = (history: readonly Operation[]): Operation[][] =>
  subsets(history.filter(({ outcome }) => outcome === "unknown")).map((some) =>
    history.filter((each) => each.outcome === "ok" || some.includes(each)),
  );

/** The workload after it has followed this history, as it does during a trial. */
function after(name: string, history: readonly Operation[]) {
  const workload = workloadOf(name);
  const events = [
    ...history.map((each) => ({ at: each.start, call: () => workload.setLog?.started(each) })),
    ...history
      .filter(({ outcome }) => outcome === "ok")
      .map((each) => ({ at: each.end, call: () => workload.setLog?.succeeded(each, each.reply!) })),
  ];
  for (const { call } of events.sort((a, b) => a.at - b.at)) call();
  return workload;
}

const judged = (name: string, history: readonly Operation[], isHealed: boolean) =>
  judge(after(name, history), history, isHealed);

/** @returns nothing, but checks that both verdicts were common */
function compare(
  name: string,
  make: (random: Random) => Operation[],
  isRight: (history: Operation[]) => boolean,
) {
  const random = new Random(`${testSeed} ${name}`);
  let right = 0;
  for (let count = 0; count < CASES; count++) {
    const history = inOrder(make(random));
    const found = judged(name, history, true);
    const expected = isRight(history);
    if (expected !== (found === undefined) || found?.isUndecided)
      expect.fail(`${JSON.stringify(found?.message)} for ${JSON.stringify(history)}`);
    right += Number(expected);
  }
  expect(right / CASES).toBeGreaterThan(0.1);
  expect(right / CASES).toBeLessThan(0.9);
}

describe("lin-kv", () => {
  function registerHistory(random: Random): Operation[] {
    return times(random.int(1, 8), () => {
      const key = Number(random.chance(0.15));
      const span = spanIn(random, 9);
      const [value, from, to] = times(3, () => random.below(2));
      const type = random.pick("read", "write", "write", "cas", "cas");
      if (type === "write") return op({ type, key, value }, span, {}, outcomeBy(random));
      const refusal = { code: random.pick(11, 20, 22, 22) };
      if (type === "cas" && random.chance(0.4))
        return op({ type, key, from, to }, span, refusal, { outcome: "failed" });
      if (type === "cas") return op({ type, key, from, to }, span, {}, outcomeBy(random));
      if (random.chance(0.8)) return op({ type, key }, span, { value }, outcomeBy(random));
      return op({ type, key }, span, { code: 20 }, { outcome: "failed" });
    });
  }

  /** Tries every order of all keys together. */
  function hasOrder(left: readonly Operation[], store: readonly unknown[]): boolean {
    const precedes = (a: Operation, b: Operation) => a.outcome !== "unknown" && a.end < b.start;
    if (left.length === 0) return true;
    return left.some((next) => {
      if (left.some((other) => precedes(other, next))) return false;
      const { type, key, value, from, to } = next.request as WorkloadRequest & {
        key: number;
      };
      const { code, value: seen } = next.reply!;
      if ((type === "read" || code === 20) && store[key] !== seen) return false;
      if (type === "cas" && (store[key] === from) !== (next.outcome !== "failed")) return false;
      const after = type === "read" || code !== undefined ? store : store.with(key, value ?? to);
      return hasOrder(
        left.filter((other) => other !== next),
        after,
      );
    });
  }

  function isLinearizable(history: readonly Operation[], first?: number): boolean {
    const misses = history.filter(({ reply }) => reply!["code"] === 20 || reply!["code"] === 22);
    return worlds(history).some((world) => hasOrder([...world, ...misses], [first, first]));
  }

  test("agrees with brute force", () => compare("lin-kv", registerHistory, isLinearizable));

  test("a proof has no order either", () => {
    const random = new Random(testSeed);
    const proofs = times(CASES, () => checkKeys(inOrder(registerHistory(random)))?.proof ?? []);
    const failing = proofs.filter(({ length }) => length > 0);
    expect(failing.length).toBeGreaterThan(CASES / 10);
    // A proof that needs the empty store begins with it; any other holds whatever came before.
    const holds = (proof: readonly Operation[]) =>
      [undefined, 0, 1].some((first) => !isLinearizable(proof, first));
    expect(failing.filter((proof) => isLinearizable(proof) || !holds(proof))).toEqual([]);
  });

  test("a stale read in a long history is shown by the write that it misses", () => {
    const history = times(40, (at) => [
      op({ type: "write", key: 0, value: at % 5 }, [4 * at, 4 * at + 1]),
      op({ type: "read", key: 0 }, [4 * at + 2, 4 * at + 3], { value: (at === 30 ? 29 : at) % 5 }),
    ]).flat();
    expect(checkKeys(history)?.proof).toEqual(history.slice(60, 62));
  });

  test.each([
    [22, 1, false],
    [22, 2, true],
    [20, 2, false],
    [11, 1, true],
  ])("after a write of 1, error %d for a cas from %d is right: %s", (code, from, isRight) => {
    const history = [
      op({ type: "write", key: 0, value: 1 }, [0, 1]),
      op({ type: "cas", key: 0, from, to: 3 }, [2, 3], { code }, { outcome: "failed" }),
    ];
    expect(checkKeys(history)?.proof).toEqual(isRight ? undefined : history);
  });

  test("a search that gets too long is undecided, and does not hide a broken key", () => {
    const hard = [
      ...times(12, (value) => op({ type: "write", key: 0, value }, [0, 9])),
      op({ type: "read", key: 0 }, [1, 9], { value: 99 }),
    ];
    const broken = op({ type: "read", key: 1 }, [2, 3], { value: 1 });
    expect(checkKeys(hard, 1000)).toMatchObject({ isUndecided: true });
    expect(checkKeys([...hard, broken], 1000)).toEqual({
      message: expect.stringContaining("key 1") as string,
      proof: [broken],
    });
    expect(checkKeys(hard)?.isUndecided).toBeUndefined();
  });

  test("many operations with unknown outcomes are decided", () => {
    const random = new Random(1);
    const unknown = times(50, (at) =>
      op(
        { type: "cas", key: 0, from: random.below(5), to: random.below(5) },
        [at, at],
        {},
        { outcome: "unknown" },
      ),
    );
    const writes = times(20, (at) =>
      op({ type: "write", key: 0, value: at % 5 }, [60 + 2 * at, 60 + 2 * at]),
    );
    const read = op({ type: "read", key: 0 }, [200, 200], { value: 7 });
    expect(checkKeys([...unknown, ...writes, read])?.proof.at(-1)).toBe(read);
  });
});

describe.each([
  ["broadcast", "broadcast", "message", "messages"],
  ["g-set", "add", "element", "value"],
])("%s", (name, type, element, elements) => {
  const add = (value: number, span: readonly [number, number], more = {}) =>
    op({ type, [element]: value }, span, {}, more);
  const read = (values: unknown[], span: readonly [number, number], more = {}) =>
    op({ type: "read" }, span, { [elements]: values }, more);

  test("agrees with brute force", () => {
    const make = (random: Random): Operation[] => {
      const adds = times(random.int(1, 3), (value) =>
        add(value, spanIn(random, 5), outcomeBy(random)),
      );
      const some = (share: number) =>
        [0, 1, 2, 3].filter((value) =>
          random.chance((adds[value]?.outcome ?? "failed") === "failed" ? 0.04 : share),
        );
      return [
        ...adds,
        ...times(random.below(3), () => read(some(0.4), spanIn(random, 9), outcomeBy(random))),
        ...times(2, () => read(some(0.8), [20, 21], { isFinal: true })),
      ];
    };
    compare(name, make, (history) =>
      worlds(history.filter(({ request }) => request.type === type)).some((world) =>
        history.every(({ request, outcome, reply, end, isFinal }) => {
          if (request.type !== "read" || outcome !== "ok") return true;
          const values = reply![elements] as number[];
          const started = world
            .filter(({ start }) => start <= end)
            .map((each) => each.request[element]);
          if (!values.every((value) => started.includes(value))) return false;
          // An addition with an unknown outcome may take effect during the final reads, unless a read has seen it.
          const isSeen = (value: unknown) =>
            history.some(
              (each) =>
                !each.isFinal &&
                each.outcome === "ok" &&
                (each.reply![elements] as unknown[] | undefined)?.includes(value),
            );
          const due = world.filter(
            (each) => each.outcome === "ok" || isSeen(each.request[element]),
          );
          return !isFinal || due.every((each) => values.includes(each.request[element] as number));
        }),
      ),
    );
  });

  test("a value is stable from its acknowledgement, or an earlier read, to the last read that misses it", () => {
    const history = inOrder([
      add(0, [0, 10]),
      add(1, [0, 500]),
      add(2, [900, 900]),
      read([1], [20, 30]),
      read([], [110, 400]),
      read([0, 1], [600, 600]),
      read([0, 1, 2], [2000, 2000], { isFinal: true }),
    ]);
    expect(measure(after(name, history), history, 5000).metrics).toMatchObject({
      stableMsP50: 80,
      stableMsMax: 100,
      operations: 7,
    });
  });

  test("the history does not keep whole reads", () => {
    const long = read(
      times(5000, (value) => value),
      [0, 0],
    );
    expect(workloadOf(name).setLog!.succeeded(long, long.reply!)[elements]).toHaveLength(24);
  });

  test("the text of a number is not that number", () => {
    const found = judged(name, [add(0, [0, 0]), read(["0"], [1, 1])], true);
    expect(found?.message).toBe('node 0 has the value "0", which was never written');
  });

  test("a lost value is undecided while a fault lasts, but an invented one is not", () => {
    const last = { isFinal: true };
    expect(judged(name, [add(0, [0, 0]), read([], [9, 9], last)], false)?.isUndecided).toBe(true);
    expect(judged(name, [read([5], [9, 9], last)], false)?.isUndecided).toBeUndefined();
  });
});

test.each(["g-counter", "pn-counter"])("%s agrees with brute force", (name) => {
  const delta = (random: Random) => random.int(name === "g-counter" ? 0 : -3, 3);
  compare(
    name,
    (random) => {
      const adds = times(random.below(6), () =>
        op({ type: "add", delta: delta(random) }, spanIn(random, 9), {}, outcomeBy(random)),
      );
      const near = () =>
        adds.reduce(
          (all, each) =>
            all +
            (random.chance(each.outcome === "ok" ? 0.9 : 0.3) ? Number(each.request["delta"]) : 0),
          0,
        );
      return [
        ...adds,
        op({ type: "read" }, spanIn(random, 9), { value: 99 }),
        ...times(2, () => op({ type: "read" }, [20, 20], { value: near() }, { isFinal: true })),
      ];
    },
    (history) =>
      history.every(
        ({ isFinal, reply }) =>
          !isFinal ||
          worlds(history).some(
            (world) =>
              world.reduce((all, { request }) => all + Number(request["delta"] ?? 0), 0) ===
              reply!["value"],
          ),
      ),
  );
});

test("unique-ids agrees with brute force", () => {
  // Texts in one row are the same id.
  const ids = [
    ["1", "1.0"],
    ['"1"'],
    ["[1,2]"],
    ["[2,1]"],
    ['{"a":1,"b":2}', '{"b":2,"a":1}'],
    ["9007199254740992"],
    ["9007199254740993"],
  ];
  compare(
    "unique-ids",
    (random) =>
      times(random.int(1, 8), (at) => {
        const row = random.below(ids.length);
        const id = parseExact(random.oneOf(ids[row]!));
        const more = at === 0 ? { isFinal: true as const } : outcomeBy(random);
        return op({ type: "generate" }, spanIn(random, 9), { id, row }, more);
      }),
    (history) =>
      history.every((a) =>
        history.every(
          (b) =>
            a === b ||
            a.outcome !== "ok" ||
            b.outcome !== "ok" ||
            a.reply!["row"] !== b.reply!["row"],
        ),
      ),
  );
});

test("echo agrees with brute force", () => {
  compare(
    "echo",
    (random) =>
      times(3, (at) =>
        op(
          { type: "echo", echo: "1" },
          spanIn(random, 9),
          { echo: random.pick<unknown>("1", "1", "1", 1, null) },
          at === 0 ? { isFinal: true } : outcomeBy(random),
        ),
      ),
    (history) => history.every(({ outcome, reply }) => outcome !== "ok" || reply!["echo"] === "1"),
  );
});

test("a final read without an answer breaks a law of its own", () => {
  const history = [op({ type: "read" }, [0, 5000], {}, { outcome: "unknown", isFinal: true })];
  expect(judge(workloadOf("g-counter"), history, true)?.law).toBe("every node answers in the end");
});

test("a history without a final read is undecided", () => {
  const history = [op({ type: "add", delta: 1 }, [0, 0]), op({ type: "read" }, [1, 1])];
  expect(judge(workloadOf("g-counter"), history, false)?.isUndecided).toBe(true);
});

test.each([
  ["kafka", /Maelstrom's kafka workload is not supported/],
  ["brodcast", /broadcast/],
  [{ replies: {}, generator() {} }, /needs a checker/],
  [{ replies: { read: { value: "number" } } }, /the workload's replies must be/],
  [
    { replies: {}, generator() {}, final: { type: "read" } },
    /must include read, the type of its final/,
  ],
  [{ replys: {} }, /replies/],
])("refuses the workload %j", (given, message) => {
  expect(() => workloadOf(given)).toThrow(message);
});
