/**
 * Keeps the timing of restarts with which a failure was found. Up to version 1.3.0, processes that restarted together
 * started in the same tick. So in a file of kept failures, `environment.restarts` defaults to "together", and a newer
 * case says "staggered". A case that cannot restart two processes needs neither.
 */
import type { Program } from "../../../protocols/program.js";
import { findProtocol } from "../../../protocols/registry.js";
import type { Case, Failure } from "../records/record.js";
import { sum } from "../../../shared/statistics/sum.js";
import type { PlainSettings } from "../../../simulator/scenario/schema.js";
import { FAULT_FLAGS } from "../../../simulator/settings/faults.js";
import { rowOf } from "./faults.js";

/** A case of the file, as a hunt runs it. */
export function caseToRun(kept: Case, program: Program | undefined): Case {
  return withTiming(kept, program, { implied: "together", omitted: "staggered" });
}

/** A case of this failure, as the file stores it. */
export function caseToKeep(found: Case, { settings }: Failure): Case {
  const program = findProtocol(String(settings["protocol"]))?.program;
  return withTiming(found, program, { implied: "staggered", omitted: "together" });
}

/** Translates between two defaults: `implied` is the default of the given case, and `omitted` that of the result. */
function withTiming(
  given: Case,
  program: Program | undefined,
  { implied, omitted }: Readonly<Record<"implied" | "omitted", "staggered" | "together">>,
): Case {
  if (program === undefined || !mayRestartTwo(given, program)) return given;
  const { environment: { restarts = implied, ...others } = {}, ...settings }: PlainSettings =
    given.settings;
  const environment = restarts === omitted ? others : { ...others, restarts };
  const isEmpty = Object.keys(environment).length === 0;
  return { ...given, settings: isEmpty ? settings : { ...settings, environment } };
}

function mayRestartTwo({ faults, settings }: Case, { declared }: Program): boolean {
  const mayHaveFaults = ["environment", "preset", ...FAULT_FLAGS].some((name) => name in settings);
  const ending = faults.filter((fault) => {
    const { adds, effect } = rowOf(fault);
    return adds === "crash" || effect?.endsProcess === true;
  });
  return declared?.isSupervised === true || mayHaveFaults || sum(ending, ({ count }) => count) > 1;
}
