/** Keeps the calm time before the first fault out of a model's shares of failures, and names the span of each. */
import { finiteOrNull } from "../../protocols/shared/measure.js";
import { STANDSTILL } from "../../shared/standstill.js";
import { formatDuration } from "../../shared/units.js";
import { inClockUnit } from "../network/duration.js";
import type { MeasuredRun } from "./common.js";
import { hasFaults, type Series } from "./conditions.js";
import type { Metrics } from "./counts.js";

interface SinceFault {
  /** The values that replace those of the whole trial. */
  readonly metrics?: Metrics;
  readonly note?: string;
}

/** Returns no values if the trial, or all of its work, ended before the first fault. */
export function sinceFirstFault(run: MeasuredRun, { time, measures }: Series): SinceFault {
  const { outages = [], partitions = [], churn } = run.network.environment ?? {};
  const declared = run.protocol.measures?.sinceFault;
  if (declared === undefined) return {};
  // Churn leaves no calm time.
  if (run.clock.kind === "round" || churn !== undefined || !hasFaults(run)) return {};
  const starts = [...outages, ...partitions].map(({ from = { ms: 0 } }) =>
    inClockUnit(from, run.clock),
  );
  const start = Math.min(...starts);
  const end = time.at(-1)!;
  if (start >= end) return {};
  const step = time.findLastIndex((each) => each <= start);
  const startText = formatDuration(start);
  const endText = formatDuration(end);

  const values = Object.entries(declared.summary(measures, step));
  if (!values.some(([, value]) => Number.isFinite(value))) {
    // The headline of such a model states that its work has stopped, or that its times precede the fault.
    if (run.protocol.measures?.named?.[STANDSTILL] !== undefined) return {};
    return {
      note: `${declared.subject} from before the first fault at ${startText}, because no work ended after it`,
    };
  }
  return {
    metrics: Object.fromEntries(values.map(([name, value]) => [name, finiteOrNull(value ?? NaN)])),
    note: `${declared.subject} measured from the first fault at ${startText} to the end of the trial at ${endText}`,
  };
}
