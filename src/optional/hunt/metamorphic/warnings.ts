/**
 * Runs the metamorphic relations for `hearsay check`: changes to a scenario that should not affect its result. Failures
 * are only warnings, because a protocol may break a relation on purpose: its timeout may lie within the jitter, or it
 * may use the length of its trial.
 */
import type { Protocol } from "../../../protocols/protocol.js";
import { idleRules, earlierTrials, laterFault, longerLimit, tracing } from "./exact.js";
import { fewTracked, slightJitter } from "./statistical.js";
import { Subject, type RunAll, type Settings } from "./subject.js";

export const CHEAP_RELATIONS = {
  laterFault,
  longerLimit,
  earlierTrials,
  tracing,
  idleRules,
  slightJitter,
  fewTracked,
};

export interface MetamorphicWarning {
  readonly claim: string;
  readonly difference: string;
  /** The settings of the changed run. */
  readonly settings: Settings;
}

/** At most one warning for each relation. Programs get none, because their trials take too long. */
export async function metamorphicWarnings(
  protocol: Protocol,
  seed: number,
  runAll: RunAll,
): Promise<MetamorphicWarning[]> {
  if (protocol.program !== undefined) return [];
  const subjects = protocol.clocks.map((clock) => new Subject(protocol, { clock, seed }, runAll));
  const warnings: MetamorphicWarning[] = [];
  for (const { claim, appliesTo, test } of Object.values(CHEAP_RELATIONS)) {
    for (const subject of subjects) {
      if (appliesTo?.(protocol, subject.clock) === false) continue;
      const finding = await test(subject);
      if (finding.state !== "broken") continue;
      warnings.push({ claim, difference: finding.difference, settings: finding.settings });
      break;
    }
  }
  return warnings;
}
