/** The status line of a run report: how many runs are complete, and whether the two backends agree. */
import type { RunRecord } from "../../../../records/run/record.js";
import { firstInWords } from "../../../../shared/words.js";
import { plural } from "../../../format.js";
import { hasTypeScriptNodes, type Run } from "../runs.js";
import { stateOf } from "./goal-answer.js";

/** "4 runs, all complete. Both backends gave equal digests." One complete run is not counted. */
export function statusText(runs: readonly Run[]): string {
  if (runs.length === 0) return "No run records were given. Create some with hearsay run demo.";
  const partial = runs.filter(({ record }) => record.status === "partial");
  const missed = runs.filter((run) => stateOf(run) === "missed");
  const agreement = agreementText(runs);
  if (runs.length === 1 && partial.length === 0) return agreement;
  const parts = [plural(runs.length, "run")];
  if (partial.length === 0) parts.push("all complete");
  else parts.push(`${partial.length} interrupted (${labelList(partial)})`);
  if (runs.length > 1 && missed.length > 0) parts.push(`${missed.length} with a missed goal`);
  const caveat =
    partial.length === 0 ? "" : ". The results of an interrupted run are valid but incomplete";
  return `${parts.join(", ")}${caveat}. ${agreement}`.trim();
}

/** Whether the backends' digests agree, as a sentence; "" if there is nothing to say. */
function agreementText(runs: readonly Run[]): string {
  const differing = runs.filter(({ record }) => record.agreement.digestsEqual === false);
  if (differing.length > 0)
    return `WRONG OUTPUT: the backends' digests differ in ${labelList(differing)}.`;
  const compared = runs.filter(({ record }) => record.agreement.digestsEqual === true);
  if (compared.length === runs.length) return "Both backends gave equal digests.";
  if (compared.length > 0) return "Where both backends ran, they gave equal digests.";
  // TypeScript nodes run the same code on both backends, so a single backend needs no mention for them.
  return runs.every(({ record }) => !hasBothBackends(record)) && !runs.every(hasTypeScriptNodes)
    ? "Only one backend ran, so there was nothing to compare."
    : "";
}

export function hasBothBackends({ arms: variants }: Pick<RunRecord, "arms">): boolean {
  return variants.filter(({ trials }) => trials.length > 0).length > 1;
}

const labelList = (runs: readonly Run[]): string => firstInWords(runs.map(({ label }) => label));
