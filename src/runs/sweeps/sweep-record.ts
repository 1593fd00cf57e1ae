/** Makes the record of a sweep from the combinations that were run. */
import { isDeepStrictEqual } from "node:util";
import type { Environment } from "../../records/head.js";
import type { ScenarioRecord } from "../../records/run/record.js";
import { SWEEP_SCHEMA, type SweepRecord, type SweptRun } from "../../records/sweep/record.js";
import { sha256 } from "../../shared/sha256.js";
import { rangeTitle, type Range } from "../../simulator/scenario/ranges.js";
import { sizedTitle } from "../../simulator/scenario/resolve.js";
import { measureTexts, scenarioRecord } from "../run-scenario.js";
import type { SweepTask } from "./sweep.js";

export interface FinishedSweep {
  /** The title of the suite. */
  readonly title: string;
  readonly command: string;
  readonly environment: Environment;
  readonly ranges: readonly Range[];
  readonly tasks: readonly SweepTask[];
  /** Results by task key. A missing combination was not run. */
  readonly runs: ReadonlyMap<string, SweptRun>;
}

/** The same sweep has the same id, so an interrupted sweep can be found and continued. */
export function sweepId(tasks: readonly SweepTask[]): string {
  return sha256(tasks.map(({ key }) => key).join(), 8);
}

export function sweepRecord(finished: FinishedSweep): SweepRecord {
  const { title, command, environment, ranges, tasks } = finished;
  const { scenario } = tasks[0]!;
  const first = scenarioRecord(scenario);
  const runs = tasks.flatMap((task) => {
    const run = finished.runs.get(task.key);
    if (run === undefined) return [];
    return [
      {
        ...run,
        values: task.values,
        scenario: differingFields(first, scenarioRecord(task.scenario)),
      },
    ];
  });
  return {
    schema: SWEEP_SCHEMA,
    kind: "sweep",
    id: sweepId(tasks),
    createdAt: new Date().toISOString(),
    status: runs.length === tasks.length ? "complete" : "partial",
    command,
    title: sizedTitle(
      title,
      tasks.map((task) => task.scenario.nodes),
    ),
    settings: ranges.map(({ field, values }) => ({
      field,
      ...rangeTitle(field, scenario.protocol.parameters),
      values: [...values],
    })),
    scenario: first,
    measures: measureTextsByProtocol(tasks),
    backend: scenario.backends.length > 1 ? "both" : scenario.backends[0]!,
    environment,
    runs,
  };
}

/** The field `tradeOff`, for a sweep of one model that times its kernels or whose designs vary. */
export function tradeOffField(
  ranges: readonly Range[],
  tasks: readonly SweepTask[],
): Pick<SweepRecord, "tradeOff"> {
  const { protocol, answer = [], goals = [] } = tasks[0]!.scenario;
  const { tradeOffs, timesKernels } = protocol.measures ?? {};
  if (!tradeOffs || tasks.some(({ scenario }) => scenario.protocol !== protocol)) return {};
  const declared = tasks.map(({ scenario }) => tradeOffs(scenario.parameters));
  const swept = ranges.filter(({ values }) => values.length > 1).map(({ field }) => field);
  const varied = declared[0]!.kernels.filter(({ fields }) =>
    fields.some((each) => swept.includes(each)),
  );
  if (varied.length === 0 && timesKernels !== true) return {};
  const outcomes = [...varied, ...declared].flatMap((each) => each.outcomes);
  return {
    tradeOff: {
      fields: swept.filter((field) => varied.some(({ fields }) => fields.includes(field))),
      times: varied.flatMap(({ times }) => times),
      memory: varied.flatMap(({ memory }) => memory),
      outcomes: [...new Set([...answer, ...outcomes, ...goals.map(({ measure }) => measure)])],
      notes: [...new Set(varied.flatMap(({ timeNote }) => timeNote ?? []))],
    },
  };
}

/** Explicit "not set" values of optional fields, so that a difference can say that a scenario lacks the field. */
const UNSET: Partial<ScenarioRecord> = {
  choices: {},
  files: {},
  endless: false,
  events: [],
  recovery: null,
};

/** The record stores the first scenario in full, and for each run only the fields that differ from it. */
function differingFields(first: ScenarioRecord, other: ScenarioRecord): Partial<ScenarioRecord> {
  const base = { ...UNSET, ...first };
  const entries = Object.entries({ ...UNSET, ...other }).filter(
    ([name, value]) => !isDeepStrictEqual(value, base[name as keyof ScenarioRecord]),
  );
  return Object.fromEntries(entries);
}

function measureTextsByProtocol(tasks: readonly SweepTask[]): NonNullable<SweepRecord["measures"]> {
  const texts: NonNullable<SweepRecord["measures"]> = {};
  for (const { scenario } of tasks) {
    const { id } = scenario.protocol;
    texts[id] = { ...texts[id], ...measureTexts(scenario).measures };
  }
  return texts;
}
