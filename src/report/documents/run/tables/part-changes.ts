/** One table for runs that were made at different times: the time of each part of a round, and its change. */
import { timeRatio, type Times } from "../../../../shared/statistics/times.js";
import { capitalised } from "../../../../shared/capital.js";
import { NS_PER_MS } from "../../../../shared/units.js";
import { formatValue, minuteText } from "../../../format.js";
import { BACKEND_LOOKS, BACKENDS } from "../../../speedups.js";
import { NO_VALUE, tableOf, type ColumnDefinition, type Table } from "../../../table.js";
import { accountOf, meanTime } from "../../round/account.js";
import { nounOf, roundPartsOf, spanOf, wholeTimes } from "../../round/parts.js";
import { haveSameSettings } from "../answer/same-results.js";
import { hasKernelTimes } from "../kernels.js";
import { originText } from "../origins.js";
import { variantOf, wasTimed, type Run } from "../runs.js";

/** One part of one run, on one backend. */
interface PartTime {
  readonly name: string;
  readonly ms: number;
  readonly times: Times;
}

/**
 * Undefined unless all runs timed their parts on a common backend, and they are repeats of one scenario or the records
 * of two commands. Two runs keep their order, as "before" and "after". More are sorted by date.
 */
export function partChangesTable(given: readonly Run[]): Table | undefined {
  const isUsable = (run: Run) => hasKernelTimes(run) && run.record.agreement.digestsEqual !== false;
  if (given.length < 2 || !given.every(isUsable)) return undefined;
  const isRepeat = given.every((run) => haveSameSettings([given[0]!, run]));
  const isPair = given.length === 2 && given[0]!.record.command !== given[1]!.record.command;
  if (!isRepeat && !isPair) return undefined;
  const runs =
    given.length === 2
      ? given
      : given.toSorted((a, b) => a.record.createdAt.localeCompare(b.record.createdAt));
  const rows = BACKENDS.flatMap((backend) => {
    const [first, ...later] = partTimes(runs, backend);
    return (first ?? []).map((part, at) => ({
      backend: BACKEND_LOOKS[backend].label,
      times: [part, ...later.map((parts) => parts[at]!)],
    }));
  });
  if (rows.length === 0) return undefined;
  const described = runs.map((run) => runText(run, runs, isRepeat)).join("; ");
  const noun = nounOf({ span: spanOf(runs.map(({ record }) => record)) });
  const caption = `Time of a ${noun} by part, as geometric means, which need not add up. Runs, in UTC: ${described}. The change is from the first to the last, and includes any change in the machine's speed. With ? it may be chance, or below 5\u00a0%`;
  return tableOf(caption, rows, [
    ["Part", ({ times }) => capitalised(times[0]!.name), "text", `Time of a ${noun}`],
    ["Backend", ({ backend }) => backend, "text", { title: "", isHeading: true }],
    ...runs.map((run, at): ColumnDefinition<(typeof rows)[number]> => [
      dateText(run, runs),
      ({ times }) => formatValue(NS_PER_MS * times[at]!.ms, "nanoseconds"),
      "figure",
      dateText(run, runs),
    ]),
    ["Change", ({ times }) => changeText(times[0]!, times.at(-1)!), "deciding", "Change"],
  ]);
}

/** The parts of each run, over the seeds that all have, if there are any. Empty if a run lacks the backend. */
function partTimes(runs: readonly Run[], backend: (typeof BACKENDS)[number]): PartTime[][] {
  const variants = runs.flatMap((run) => variantOf(run, backend) ?? []);
  if (variants.filter(({ trials }) => trials.length > 0).length < runs.length) return [];
  const isShared = ({ seed }: { readonly seed: number }): boolean =>
    variants.every(({ trials }) => trials.some((trial) => trial.seed === seed));
  return variants.map((variant, at) => {
    const { record } = runs[at]!;
    const trials = variant.trials.some(isShared) ? variant.trials.filter(isShared) : variant.trials;
    const span = spanOf(runs.map((run) => run.record));
    const parts = roundPartsOf({ ...record, arms: [{ ...variant, trials }] }, span)!;
    const { byTrial } = parts.backends[0]!;
    return accountOf({ parts }).map(({ part, name }) => {
      const ms = part === "whole" ? wholeTimes(byTrial) : byTrial[part];
      // The account scales its parts to their sum, which would spread one part's change over the others.
      return { name, ms: meanTime(ms), times: { ...record.comparison, ms } };
    });
  });
}

function changeText(before: PartTime, after: PartTime): string {
  const change = timeRatio(after.times, before.times, "unpaired");
  if (change === undefined) return NO_VALUE;
  return `${change.verdict ? "" : "? "}${formatValue(change.ratio - 1, "change")}`;
}

/** With seconds if the minute does not tell the runs apart. */
function dateText({ record: { createdAt } }: Run, runs: readonly Run[]): string {
  const minutes = new Set(runs.map(({ record }) => minuteText(record.createdAt)));
  return minuteText(createdAt) + (minutes.size < runs.length ? createdAt.slice(16, 19) : "");
}

/** "2026-03-14 09:20 (commit 1a2b3c4, busy machine)": its date, and all else that can explain a change. */
function runText(run: Run, runs: readonly Run[], isRepeat: boolean): string {
  const { record, label } = run;
  const records = runs.map((each) => each.record);
  const details = [
    !isRepeat && label,
    originText(record, records),
    !wasTimed(run) && "no warm-up",
    record.comparison.waitedShare !== undefined && "busy machine",
  ].filter(Boolean);
  return dateText(run, runs) + (details.length === 0 ? "" : ` (${details.join(", ")})`);
}
