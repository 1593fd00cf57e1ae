/** Pages in the states a reader may meet, for tools/states.ts; the tests have their own. */
import type { RunRecord } from "../../src/records/run/record.js";
import type { TimingRecord } from "../../src/records/timing/record.js";
import { pairedContent } from "../../src/report/documents/timing/document.js";
import { renderPage } from "../../src/report/formats/render-page.js";
import { renderReport } from "../../src/report/documents/run/page.js";
import {
  demoRecords,
  HOSTILE_TEXTS,
  hostileRecord,
  makeRecord,
  manyRecords,
  partialRecord,
  suiteRecords,
} from "./fixture.js";
import { timingRecord } from "./timing-fixture.js";

const OPTIONS = { generatedAt: "2026-03-14T09:20:00.000Z" };
const LONG =
  "a protocol whose name is much longer than any chart is wide, with everything that was set about it";

function named(record: RunRecord, name: string): RunRecord {
  return { ...record, scenario: { ...record.scenario, name, title: name } };
}

/** Paired measuring whose rounds have collections and whose rows have tiers. */
export function measured(): TimingRecord {
  const names = ["bloom/insert/wasm", "merkle/build/ts", "peers/uniform/ts"];
  const record = timingRecord({ names, rounds: 8, quads: 12, changes: [0.05, 0, -0.04] });
  const side = { ms: 1.5, majorBlocks: [7] };
  const evidence = {
    order: { blocks: 48, overlaps: 0 },
    steal: 0.01,
    throttled: null,
    collections: { base: side, head: side },
  };
  const tier = { run: true, loop: true, exports: null, deopts: 0, blocks: 12 };
  const rows = record.rows.map((row) => ({
    ...row,
    rounds: row.rounds.map((round) => ({ ...round, evidence })),
    evidence: { allocated: null, tiers: { base: tier, head: tier } },
  }));
  return { ...record, rows };
}

/** @returns HTML by name */
export function pages(): Record<string, string> {
  const one = makeRecord({ name: "push", mode: "push", nodes: 1000, trials: 1 });
  const [first, second] = demoRecords(3000, 3);
  const long = [named(first!, LONG), named(second!, `${LONG} and more`)];
  const failed: RunRecord = { ...first!, agreement: { digestsEqual: false } };
  const states: Record<string, readonly RunRecord[]> = {
    empty: [],
    one: [one],
    demo: demoRecords(3000, 4),
    partial: [partialRecord()],
    failed: [failed, partialRecord()],
    many: manyRecords(40),
    long,
    suite: suiteRecords(),
    hostile: HOSTILE_TEXTS.map(hostileRecord),
  };
  const runs = Object.entries(states).map(([name, records]): [string, string] => [
    name,
    renderReport(records, OPTIONS),
  ]);
  const ofRows = renderPage(pairedContent([measured()]), OPTIONS.generatedAt);
  return Object.fromEntries([...runs, ["measured", ofRows]]);
}
