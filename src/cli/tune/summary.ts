/** The choice of `tune` in plain words: the settings, how sure they are, the next best, the command. */
import type { SweepRecord, SweptRun } from "../../records/sweep/record.js";
import type { Measure } from "../../simulator/metrics/measures.js";
import type { Race, Standing } from "../../simulator/run/race.js";
import { plural } from "../../report/format.js";
import { formatCount, trimmed } from "../../shared/units.js";
import { goalLine } from "../terminal/goal-lines.js";
import { meanText, valueText } from "../run/sweep/summary.js";
import { renderTable } from "../terminal/table.js";
import type { Column } from "../../report/table.js";

/** The choice, and those that come next to it on either side. */
const ROWS_MAX = 8;

/** @param keys of the settings, in the order in which the race numbers them */
export function renderTuned(
  record: SweepRecord,
  race: Race,
  least: Measure,
  keys: readonly string[],
): string {
  const byKey = new Map(record.runs.map((run) => [run.key, run]));
  const runOf: RunOf = ({ setting }) => byKey.get(keys[setting]!)!;
  const choice = race.choice();
  const repeat = record.tune?.repeat ?? null;
  const rivals = race.rivals();
  const standings = race.standings().filter(({ trials }) => trials > 0);
  const total = `${formatCount(standings.length)} settings, ${formatCount(race.trials)} trials`;
  const at = Math.max(
    0,
    standings.findIndex((each) => each === choice),
  );
  const near = standings.slice(Math.max(0, at - 3)).slice(0, ROWS_MAX);
  return [
    headline(record, choice && runOf(choice), least),
    ...(choice === undefined ? [] : (runOf(choice).goals ?? []).map(goalLine)),
    sureText(standings, choice, rivals),
    ...(rivals.length === 0 ? [] : unseenText(race)),
    "",
    table(
      record,
      near.map((each) => ({ ...each, run: runOf(each) })),
      choice,
      least,
    ),
    total,
    ...(repeat === null ? [] : ["", `Repeat it: ${repeat}`]),
  ].join("\n");
}

/** Goals on rare events take the most trials, and nothing else says how many. */
function unseenText(race: Race): string[] {
  const unseen = race.unseenTrials();
  if (unseen === undefined) return [];
  const { goal, trials } = unseen;
  return [`${goal.text} takes ${plural(trials, "trial")} of a setting without such an event.`];
}

type RunOf = (standing: Standing) => SweptRun;

function headline(record: SweepRecord, run: SweptRun | undefined, least: Measure): string {
  if (run === undefined) return "No setting is known to meet all goals.";
  const values = record.settings.map(
    ({ name }, index) => `${name} ${valueText(run.values[index]!)}`,
  );
  const most = least.better === "higher" ? "highest" : "lowest";
  return `${values.join(", ")}: the ${most} ${least.name} that meets all goals, ${meanText(run, least)}.`;
}

/** How sure the choice is: what is known of the settings that cost less. */
function sureText(
  standings: readonly Standing[],
  choice: Standing | undefined,
  rivals: readonly Standing[],
): string {
  if (rivals.length > 0) {
    const what = choice === undefined ? "may meet them" : "may be better";
    return (
      `${plural(rivals.length, "other setting")} ${what}: the time and the trials did not decide it. ` +
      "More --trials or a longer --budget may help."
    );
  }
  if (choice === undefined) return "Every setting misses a goal.";
  const better = standings.indexOf(choice);
  return better === 0
    ? "No setting is known to cost less."
    : `All ${better} settings that cost less miss a goal.`;
}

function table(
  record: SweepRecord,
  rows: readonly (Standing & { readonly run: SweptRun })[],
  choice: Standing | undefined,
  least: Measure,
): string {
  const columns: Column[] = [
    { title: "", align: "left" },
    ...record.settings.map(({ name }) => ({ title: name, align: "right" as const })),
    { title: least.name, align: "right" },
    { title: "trials", align: "right" },
    { title: "goals", align: "left" },
  ];
  const cells = rows.map(({ setting, run, state }) => [
    setting === choice?.setting ? ">" : "",
    ...run.values.map(valueText),
    meanText(run, least),
    trimmed(run.trials),
    state,
  ]);
  return renderTable(columns, cells);
}
