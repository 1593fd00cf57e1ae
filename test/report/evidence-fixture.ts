/** A timing record with all kinds of evidence. */
import type { TimingRecord } from "../../src/records/timing/record.js";
import { timingRecord } from "./timing-fixture.js";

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
