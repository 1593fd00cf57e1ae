/** What a run came to, as the end of a sentence that begins with its name. */
import { simulatedHours } from "../../../simulator/metrics/measures.js";
import { formatDuration, trimmed } from "../../../shared/units.js";
import type { Run } from "./runs.js";
import { isCost, saying, someTrials, textOf, valueOf, type Measured } from "./values.js";

/** "99 % know after 13.5 rounds, for 7.3 copies per node". */
export function clauseOf(run: Measured, names: readonly string[]): string {
  const [main, ...others] = names;
  if (main === undefined) return "see the measures below";
  const some = someTrials(run, main);
  const rest = others.flatMap((name) => {
    if (valueOf(run, name)?.mean === null) return [];
    return [`, ${isCost(name, textOf(run.record, name)) ? "for " : ""}${saying(run, name)}`];
  });
  return `${saying(run, main)}${some && ` ${some}`}${rest.join("")}`;
}

/** Seeing no event in a short time proves little: by the rule of three up to 3 may still come in that time. */
export function unseenNote(run: Run, names: readonly string[]): string[] {
  const unseen = names.find(
    (name) => textOf(run.record, name).unit === "per hour" && valueOf(run, name)?.mean === 0,
  );
  const hours = simulatedHours(run.record).reduce((sum, each) => sum + each, 0);
  if (unseen === undefined || hours === 0) return [];
  const time = formatDuration(hours * 3_600_000);
  const most = trimmed(3 / hours);
  return [
    `None was seen in ${time} of simulated time, so up to ${saying(run, unseen, most)} are still possible`,
  ];
}
