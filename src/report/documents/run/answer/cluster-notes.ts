/** Notes for operators: why a failover was late or missing. */
import { storedCauses } from "../../../../simulator/metrics/stored-causes.js";
import { causeText } from "../../../causes.js";
import type { Run } from "../runs.js";

/** Only suites produce more causes than this, and their table already shows the failures. */
const CAUSES_MAX = 3;

export function clusterNotes(runs: readonly Run[]): string[] {
  const causes = runs.flatMap(({ record, label, trials }) =>
    storedCauses(record.scenario, trials).map(
      (cause) => `${runs.length > 1 ? `${label}: ` : ""}${causeText(cause, trials.length)}`,
    ),
  );
  return causes.slice(0, CAUSES_MAX);
}
