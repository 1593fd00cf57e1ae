/** Invented timing records: rows of random quads, judged by the real rule. */
import {
  renderTimingRecord,
  type TimingHeader,
  type TimingRecord,
  type TimingRow,
} from "../../src/records/timing/record.js";
import { judgedAgain } from "../../src/harness/verdicts/merged.js";
import { plainVerdict } from "../../src/harness/verdicts/verdicts.js";
import { lcg } from "../report/fixture.js";

export interface RandomRow {
  readonly id: string;
  /** How much slower the head is. */
  readonly percent: number;
  readonly scope?: TimingRow["scope"];
}

/** A row of eight rounds and, where it is slower, eight of a confirmation; noise of 0.2 %. */
export function randomRow({ id, percent, scope = "call" }: RandomRow, seed = 1): TimingRow {
  const random = lcg(seed);
  const noisy = (ns: number): number => ns * (1 + (random() - 0.5) / 250);
  const rounds = Array.from({ length: percent > 2 ? 16 : 8 }, (_, index) => {
    const quads = Array.from({ length: 3 }, () => {
      const head = 100 * (1 + percent / 100);
      const ns: [number, number, number, number] = [100, head, head, 100].map(noisy) as never;
      return { order: "ABBA" as const, ns };
    });
    const flat = { state: "flat" as const, ns: [100] };
    return {
      seed: index,
      confirms: index >= 8,
      quads,
      warmUp: { base: flat, head: flat },
      costMs: 10,
    };
  });
  const bare = {
    id,
    metric: "wall",
    unit: "ns/call",
    scope,
    kind: "wall" as const,
    size: 1,
    status: "measured" as const,
    note: null,
    digests: { base: "d", head: "d" },
    blockCalls: 1,
    overhead: 0,
    halving: 0.5,
    rounds,
    exact: null,
  };
  const verdict = { floor: 0.02 } as TimingRow["verdict"];
  return { ...bare, verdict: plainVerdict({ ...bare, verdict }) };
}

export function randomRecord(
  given: readonly RandomRow[],
  header: Partial<TimingHeader> = {},
  seed = 1,
): TimingRecord {
  const canary: RandomRow = { id: "canary/x", percent: 0, scope: "canary" };
  const rows = [canary, ...given].map((each, index) => randomRow(each, seed * 1000 + index));
  return judgedAgain({
    header: {
      schema: 1,
      kind: "measure",
      id: "a",
      createdAt: "2026-01-01",
      purpose: "compare",
      status: "complete",
      command: "hearsay compare a b",
      configHash: "c",
      seed: 1,
      commits: { base: "a", head: "b" },
      environment: {
        node: "26.0.0",
        v8: "14",
        os: "Linux",
        arch: "x64",
        cpu: "cpu",
        cores: 2,
        memoryBytes: 1,
        commit: null,
        dirty: null,
        wasmHash: "0123456789abcdef",
        flags: [],
        class: "0123456789ab",
      },
      shard: { index: 1, count: 1 },
      looks: [8],
      quads: 3,
      rows: rows.length,
      canaries: [],
      ...header,
    },
    rows,
  });
}

/** The same with one more row: what a protocol sent on each side. */
export function withMessages(
  { header, rows }: TimingRecord,
  id: string,
  [base, head]: readonly [number, number],
): TimingRecord {
  const bare = {
    id,
    metric: "messages",
    unit: "messages",
    scope: "end-to-end" as const,
    size: 128,
    kind: "exact" as const,
    status: "measured" as const,
    note: null,
    exact: { base, head },
    digests: { base: null, head: null },
    blockCalls: 0,
    overhead: null,
    halving: null,
    rounds: [],
  };
  const verdict = { floor: 0 } as TimingRow["verdict"];
  const row: TimingRow = { ...bare, verdict: plainVerdict({ ...bare, verdict }) };
  return { header: { ...header, rows: rows.length + 1 }, rows: [...rows, row] };
}

export function randomText(...args: Parameters<typeof randomRecord>): string {
  return renderTimingRecord(randomRecord(...args));
}
