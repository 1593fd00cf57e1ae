/** The accept file is checked strictly. An entry applies to its change or its commits, up to a limit. */
import { describe, expect, it } from "vitest";
import { randomRecord } from "../../../test/cli/measured.js";
import { outcomeOf } from "../../cli/gate/outcome.js";
import { InputError } from "../../shared/errors.js";
import { acceptAdvice } from "./accept-advice.js";
import { acceptedText, applyAccept, entriesSince, parseAccept } from "./accept.js";

const ENTRY = {
  benchmark: "a/ts",
  commits: { from: "c1", to: "c3" },
  limit: 10,
  reason: "checks input",
  owner: "ana",
  expires: "2026-06-30",
};
const text = (changes: object): string => JSON.stringify({ accept: [{ ...ENTRY, ...changes }] });
const parsed = (changes: object = {}) => parseAccept("f", text(changes), "2026-06-30");

describe("an accept file", () => {
  it("is read on its last day, as YAML", () => {
    expect(parsed()).toEqual([ENTRY]);
    const yaml = `accept:
  - benchmark: a/ts
    commits: { from: c1, to: c3 }
    limit: 10
    reason: checks input
    owner: ana
    expires: "2026-06-30"
`;
    expect(parseAccept("f", yaml, "2026-06-30")).toEqual([ENTRY]);
  });

  it.each(["", "# none today", "accept:\n"])("without entries accepts nothing: %j", (yaml) => {
    expect(parseAccept("f", yaml, "2026-01-01")).toEqual([]);
  });

  it.each([
    ["an unknown field", () => parsed({ limits: 3 }), /accept\.0: .*limits/],
    ["no owner", () => parsed({ owner: " " }), /accept\.0\.owner/],
    ["a limit of nothing", () => parsed({ limit: 0 }), /accept\.0\.limit/],
    ["nothing to accept", () => parsed({ limit: undefined }), /accept\.0: needs a limit/],
    ["no date", () => parsed({ expires: "soon" }), /accept\.0\.expires/],
    ["a day that is none", () => parsed({ expires: "2026-02-30" }), /accept\.0\.expires/],
    ["no YAML", () => parseAccept("f", "accept: [", "2026-01-01"), /^f:1:10: /],
    ["a list", () => parseAccept("f", "[]", "2026-01-01"), /the file/],
  ])("is refused in one line: %s", (_, read, message) => {
    expect(read).toThrow(InputError);
    expect(read).toThrow(message);
    expect(read).not.toThrow(/\n/);
  });
});

describe("what is accepted", () => {
  const record = randomRecord([
    { id: "a/ts", percent: 5 },
    { id: "b/ts", percent: 0 },
  ]);
  const order = ["c0", "c1", "c2", "c3", "c4"];
  const isAncestor = (earlier: string, later: string): Promise<boolean> =>
    Promise.resolve(order.indexOf(earlier) <= order.indexOf(later));
  const outcome = async (changes: object, head: string | null): Promise<string> => {
    const [first] = await applyAccept(parsed(changes), record.rows, head, isAncestor);
    return `${first!.outcome} ${outcomeOf(record, { accepted: [first!] })}`;
  };

  it("depends on row, commit and limit; only accepted slowdowns pass", async () => {
    expect(await outcome({}, "c2")).toBe("accepted 0");
    expect(await outcome({}, "c1")).toBe("accepted 0");
    expect(await outcome({}, "c0")).toBe("other commits 1");
    expect(await outcome({}, "c4")).toBe("other commits 1");
    expect(await outcome({ commits: { from: "c1" } }, "c4")).toBe("accepted 0");
    expect(await outcome({}, null)).toBe("other commits 1");
    expect(await outcome({ expires: "2026-06-29" }, "c2")).toBe("expired 1");
    expect(await outcome({ limit: 4 }, "c2")).toBe("over its limit 1");
    expect(await outcome({ benchmark: "b/ts" }, "c2")).toBe("not slower 1");
    expect(await outcome({ benchmark: "a" }, "c2")).toBe("no such row 1");
  });
});

describe("an entry without commits", () => {
  const timed = randomRecord(["a/x", "a/y", "a/z", 'b: "#1"'].map((id) => ({ id, percent: 20 })));
  const time = timed.rows.find(({ id }) => id === "a/x")!;
  const memory = {
    ...time,
    kind: "usage",
    metric: "allocated",
    verdict: { ...time.verdict, delta: 1 },
  } as const;
  const entry = { benchmark: "a/x", limit: 200, reason: "r" };
  const apply = (entries: Parameters<typeof applyAccept>[0], rows = [time, memory]) =>
    applyAccept(entries, rows, "head", () => Promise.resolve(true));

  it.each([
    ["new", [], [entry], ["accepted", "accepted"]],
    ["merged", [entry], [entry], []],
    ["added again", [entry], [entry, entry], ["accepted", "accepted"]],
    ["too low for the memory", [], [{ ...entry, limit: 30 }], ["accepted", "over its limit"]],
    ["of unknown age", null, [entry], ["unknown base", "unknown base"]],
  ])("that is %s", async (_, ofBase, entries, outcomes) => {
    const accepted = await apply(entriesSince(ofBase, entries));
    expect(accepted.map(({ outcome }) => outcome)).toEqual(outcomes);
  });

  it("differs from one with commits, which names one row and outlives its change", async () => {
    const old = [{ ...entry, commits: { from: "c1" } }];
    expect((await apply(entriesSince(old, old))).map(acceptedText)).toEqual([
      expect.stringMatching(/accepted.*the base already had/),
    ]);
  });

  it.each([["a/padded  "], ["a /w", "a /x", "a /y", "a /z"]])(
    "is suggested so that it matches %j",
    async (...ids) => {
      const rows = ids.map((id) => ({ ...time, id }));
      const { lines } = acceptAdvice(rows, [], { path: "f", text: "" })!;
      const text = lines.join("\n").replaceAll('reason: ""', "reason: r");
      const accepted = await apply(parseAccept("f", text, ""), rows);
      expect(accepted.map(({ outcome }) => outcome)).toEqual(ids.map(() => "accepted"));
    },
  );

  it.each(["", "accept:\n- { benchmark: old, limit: 1, reason: r }\n"])(
    "is suggested so that it can be appended to %j",
    async (before) => {
      const rows = [...timed.rows, memory];
      const file = { path: "f", text: before };
      const pasted = before + acceptAdvice(rows, [], file)!.lines.join("\n");
      expect(() => parseAccept("f", pasted, "")).toThrow("must say why");
      const entries = parseAccept("f", pasted.replaceAll('reason: ""', "reason: r"), "");
      expect(entries.slice(-2).map(({ benchmark }) => benchmark)).toEqual(["a", 'b: "#1"']);
      const accepted = await apply(entries, rows);
      expect(
        outcomeOf({ header: { ...timed.header, rows: rows.length }, rows }, { accepted }),
      ).toBe(0);
      expect(acceptAdvice(rows, accepted, file)).toBeUndefined();
    },
  );
});

describe("changed results and suspects", () => {
  const { header, rows } = randomRecord([
    { id: "a/ts", percent: 5 },
    { id: "a/wasm", percent: 0 },
  ]);
  type Row = (typeof rows)[number];
  const exit = async (change: (row: Row) => Row, entry: object | null, flags = {}) => {
    const changed = rows.map((row) => (row.scope === "canary" ? row : change(row)));
    const entries = entry === null ? [] : parsed(entry);
    const accepted = await applyAccept(entries, changed, "c2", (a, b) => Promise.resolve(a <= b));
    return outcomeOf({ header, rows: changed }, { accepted, ...flags });
  };

  it("other results fail unless an entry allows them, and a slowdown still needs its limit", async () => {
    const other = (row: Row): Row => ({ ...row, hasOtherResults: true });
    const allows = { benchmark: "a", results: "changed" };
    expect(await exit(other, null)).toBe(4);
    expect(await exit(other, {})).toBe(4);
    expect(await exit(other, { ...allows, benchmark: "a/ts" })).toBe(4);
    expect(await exit(other, { ...allows, commits: { from: "c3" } })).toBe(4);
    expect(await exit(other, { ...allows, limit: undefined })).toBe(1);
    expect(await exit(other, allows)).toBe(0);
    expect(await exit((row) => ({ ...row, status: "incorrect" }), allows)).toBe(4);
  });

  it("a suspect fails only on request, and unless it is accepted", async () => {
    const open = (row: Row): Row => ({
      ...row,
      isCutShort: true,
      verdict: { ...row.verdict, state: "inconclusive" },
    });
    const flags = { failOnSuspect: true };
    expect(await exit(open, null)).toBe(0);
    expect(await exit(open, null, flags)).toBe(3);
    expect(await exit(open, { limit: 3 }, flags)).toBe(3);
    expect(await exit(open, {}, flags)).toBe(0);
  });
});

describe("exit codes", () => {
  const same = randomRecord([{ id: "a/ts", percent: 0 }]);
  const [canary, row] = same.rows as [(typeof same.rows)[0], (typeof same.rows)[0]];
  const exit = (changes: object, flags: object = {}): number => {
    const rows = [canary, { ...row, ...changes }];
    return outcomeOf({ header: same.header, rows }, flags);
  };
  const open = { verdict: { ...row.verdict, state: "inconclusive" } };

  it("leave a gate undecided if its only task is too fast to time", () => {
    const tasks = { base: { isEmpty: false }, head: { isEmpty: true } };
    const rows = [canary, { ...row, ...open, status: "dead-code", tasks } as typeof row];
    const exitOf = (purpose: "gate" | "compare", flags = {}) =>
      outcomeOf({ header: { ...same.header, purpose }, rows }, flags);
    expect([exitOf("gate"), exitOf("gate", { strict: true }), exitOf("compare")]).toEqual([
      0, 3, 4,
    ]);
  });

  it("match the manual; a fault never looks like a pass", () => {
    expect(exit({})).toBe(0);
    expect(exit({ verdict: { ...row.verdict, state: "regressed" } })).toBe(1);
    expect([exit(open), exit(open, { strict: true })]).toEqual([0, 3]);
    expect(exit({ status: "incorrect" })).toBe(4);
    expect(exit({ status: "failed" })).toBe(4);
    // With dead code or a removed bench, nothing was timed at all.
    expect(exit({ status: "dead-code", ...open })).toBe(4);
    expect(exit({ status: "missing-head", ...open })).toBe(4);
    expect(exit({ status: "missing-head", ...open }, { requireAll: true })).toBe(5);
    expect(exit({ status: "missing-base", ...open })).toBe(0);
    expect(outcomeOf({ header: same.header, rows: [canary] }, {})).toBe(4);
    expect(outcomeOf({ header: { ...same.header, rows: 9 }, rows: same.rows }, {})).toBe(4);
    expect(outcomeOf({ header: { ...same.header, status: "partial" }, rows: same.rows }, {})).toBe(
      130,
    );
    const moved = [{ id: "canary/x", delta: 0.1, stable: false }];
    const unstable = { header: { ...same.header, canaries: moved }, rows: same.rows };
    expect([outcomeOf(unstable, {}), outcomeOf(unstable, { strict: true })]).toEqual([0, 3]);
  });
});
