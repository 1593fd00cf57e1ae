/** What a bench prints at its end: one row per bench and size, times of WASM and what others take. */
import { styleText } from "node:util";
import type { BenchArm, BenchRecord, BenchRow } from "../../records/bench/record.js";
import { isSure } from "../../report/ratio-words.js";
import { formatNodes, trimmed } from "../../shared/units.js";
import { renderTable } from "../terminal/table.js";
import type { Column } from "../../report/table.js";

const COLUMNS: readonly Column[] = [
  { title: "bench", align: "left" },
  { title: "size", align: "right" },
  { title: "wasm ns", align: "right" },
  { title: "ts", align: "right" },
  { title: "c", align: "right" },
  { title: "peer", align: "right" },
  { title: "best peer", align: "left" },
];

/** Behind a ratio whose interval has 1 in it. */
const CHANCE = "?";

const OWN = ["wasm", "ts", "c"];

/** Medians over the rounds, as text of at most 80 columns. */
export function renderBenchSummary(record: BenchRecord, stream: NodeJS.WritableStream): string {
  const table = renderTable(COLUMNS, record.rows.map(summaryRow));
  const missing = new Set(
    record.rows.flatMap(({ arms }) =>
      arms.filter(({ status }) => status === "missing").map(({ name, note }) => `${name}: ${note}`),
    ),
  );
  const mayBeChance = table.includes(`x${CHANCE}`);
  const lines = [
    table.replace(/^.*/, (titles) => styleText("bold", titles, { stream })),
    "ts, c, peer: times as long as wasm takes, paired over rounds; ns per operation",
    ...(mayBeChance ? [`${CHANCE}: there are too few rounds, this may be chance`] : []),
    ...missing,
  ];
  return lines.join("\n");
}

function summaryRow({ id, size, arms }: BenchRow): string[] {
  const named = (name: string): BenchArm | undefined => arms.find((arm) => arm.name === name);
  const peers = arms.filter(({ name, overWasm }) => !OWN.includes(name) && overWasm !== null);
  peers.sort((a, b) => a.overWasm!.ratio - b.overWasm!.ratio);
  const [best] = peers;
  const nanoseconds = named("wasm")?.summary?.p50;
  return [
    id,
    formatNodes(size),
    nanoseconds === undefined ? "-" : trimmed(nanoseconds),
    ratioText(named("ts")),
    ratioText(named("c")),
    ratioText(best),
    best?.name ?? "-",
  ];
}

function ratioText(arm: BenchArm | undefined): string {
  if (arm === undefined) return "-";
  if (arm.status === "wrong") return "WRONG";
  if (arm.overWasm === null) return "-";
  return `${trimmed(arm.overWasm.ratio)}x${isSure(arm.overWasm) ? "" : CHANCE}`;
}
