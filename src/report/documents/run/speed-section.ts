/** The section of a page of runs that compares WASM and TypeScript times on identical trials. */
import { isWorthDrawing } from "../../chart-worth.js";
import { charts, folded, section, table, text, type Block, type Section } from "../../content.js";
import { accountChart } from "../round/account.js";
import { byRoundBlocks } from "../round/by-round.js";
import { backendTimeCharts } from "./charts/backend-time.js";
import { scalingChart } from "./charts/scaling.js";
import { speedupChart } from "./charts/speedup.js";
import { hasKernelTimes, kernelRun, kernelTable, runsInResults, timedRoundOf } from "./kernels.js";
import { sweepsOf } from "./lines/sweeps.js";
import { speedupOf, type Run } from "./runs.js";
import { partChangesTable } from "./tables/part-changes.js";
import { backendTable } from "./tables/tables.js";

/** The minimum number of cluster sizes for the scaling chart. */
const SIZES_MIN = 2;

export const SPEED_DOCS = "docs/speed-results.md compares WASM with plain JavaScript and with C.";

export function speedSection(all: readonly Run[]): Section[] {
  // This run gets the whole account. Any others get a table each.
  const lead = kernelRun(all) ?? (all.length === 1 ? all.find(hasKernelTimes) : undefined);
  const others = runsInResults(all).filter((run) => run !== lead);
  const disagreeing = all.filter(({ record }) => record.agreement.digestsEqual === false);
  const names = disagreeing.map(({ label }) => label).join(", ");
  const warning = `The backends reached different final states in ${names}: do not use these times.`;
  const speedups = speedupChart(others);
  // An "arm" is the part of a record that holds the trials of one backend. It may be empty.
  const listsBothBackends = all.some(({ record }) => record.arms.length > 1);
  const times = [
    ...table(backendTable(others)),
    // The table of changes, at the top of the page, replaces those of the single runs.
    ...(partChangesTable(all) ? [] : others.filter(hasKernelTimes).map(kernelTable)).flatMap(table),
    ...charts("", backendTimeCharts(others)),
  ];
  const foldsTimes = times.length > 0 && (isWorthDrawing(speedups) || lead !== undefined);
  return section(
    "backends",
    ["Speed", listsBothBackends ? "WASM compared with TypeScript" : "Wall time on this machine"],
    [
      ...(names === "" ? [] : [text(warning, "wrong")]),
      ...(lead === undefined ? [] : accountBlocks(lead)),
      ...charts("", [speedups]),
      ...charts("wide", [scalingChart(sweepsOf(all, SIZES_MIN))]),
      ...(foldsTimes ? [folded("Times by run", times)] : times),
    ],
  );
}

function accountBlocks(run: Run): Block[] {
  const round = timedRoundOf(run)!;
  const details = [...table(kernelTable(run)), ...byRoundBlocks(round)];
  const speedup = speedupOf(run);
  if (speedup === null) return details;
  const note = `TypeScript runs the same engine and random generator. ${SPEED_DOCS}`;
  // A kernel speed report has the chart at its top.
  const chart = kernelRun([run]) ? undefined : accountChart(round, speedup.inLockstep === true);
  return [...charts("", [chart]), ...details, text(note, "note")];
}
