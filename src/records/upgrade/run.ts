/**
 * Gives a run record of any release today's form. Like every upgrade in this folder, it only renames and derives: a
 * figure that was not measured stays absent. A record of today's form comes back equal.
 */
import type * as z from "zod";
import { MACHINE_TIMES } from "../../simulator/metrics/common.js";
import { measureValues, SHARED_MEASURES } from "../../simulator/metrics/measures.js";
import { measureIn } from "../../simulator/metrics/stored.js";
import { summarize } from "../../simulator/metrics/summary.js";
import { flatCalls } from "../profile.js";
import { meanShares } from "../run/profile.js";
import { recordSchema } from "../run/record.js";
import type { RunRecord, RunVariant, StoredRun } from "../run/record.js";
import { upgradeTrial } from "../upgrade-results.js";
import { upgradeScenario } from "./scenario.js";
import { withTimeNames } from "./times.js";

export function upgradeRun(stored: StoredRun): RunRecord {
  const withTrials = stored.arms.filter(({ trials }) => trials.length > 0);
  const record = { ...stored, ...upgradeScenario(stored, withTrials[0]?.summary ?? {}) };
  const { digestsEqual } = stored.agreement;
  return {
    ...record,
    arms: stored.arms.map((arm) => upgradeVariant(withCallTree(arm), record)),
    // Early releases claimed an agreement even when only one backend ran.
    agreement: { digestsEqual: digestsEqual && withTrials.length < 2 ? null : digestsEqual },
    comparison: { ...stored.comparison, timed: stored.comparison.timed ?? wasTimed(record) },
  };
}

/** `recordSchema` of the package. Unlike a transform, `overwrite` can still be converted to JSON Schema. */
export const upgradingRunSchema = recordSchema.overwrite(upgradeRun) as z.ZodType as z.ZodType<
  RunRecord,
  StoredRun
>;

/** Early releases summarised only the raw value, such as a time in ticks, that a measure names in `from`. */
function upgradeVariant(
  arm: RunVariant,
  record: Pick<RunRecord, "scenario" | "measures">,
): RunVariant {
  const trials = arm.trials
    .map(upgradeTrial)
    .map((trial) => ({ ...trial, metrics: withTimeNames(trial.metrics, record.measures) }));
  const summary = withTimeNames(arm.summary, record.measures);
  const isStored = (name: string): boolean => Object.hasOwn(summary, name);
  // A record that describes its measures may store the raw values of others, which do not apply to it.
  const described = Object.keys(record.measures ?? {});
  const names = described.length > 0 ? described : [...SHARED_MEASURES.keys()];
  const converted = names
    .flatMap((name) => measureIn(record, name) ?? [])
    .filter(({ name, from = name }) => trials.length > 0 && isStored(from) && !isStored(name))
    .map((measure) => {
      const values = measureValues({ ...record, arms: [{ trials }] }, measure);
      return [measure.name, summarize(values)] as const;
    });
  return { ...arm, trials, summary: { ...summary, ...Object.fromEntries(converted) } };
}

/** Early releases stored only the largest functions of each trial's profile. */
function withCallTree(arm: RunVariant): RunVariant {
  const calls = arm.profile === undefined ? flatCalls(meanShares(arm)) : [];
  if (calls.length === 0) return arm;
  return { ...arm, profile: { of: "trial", files: [], sampleCount: 0, calls } };
}

/** Before 1.8, a record had only signs of it: the command, or a time among its main measures or goals. */
function wasTimed({ scenario, goals = [], command }: StoredRun): boolean {
  const measures = [...(scenario.answer ?? []), ...goals.map(({ measure }) => measure)];
  const backend = command.match(/ --backend[= ]\S+/g)?.at(-1) ?? "";
  return /both|,/.test(backend) || measures.some((name) => MACHINE_TIMES.includes(name));
}
