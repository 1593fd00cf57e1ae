/** Which commands have the optional stages of a comparison. All of them plan, list, time and judge. */
import type { TimingHeader } from "../../records/timing/record.js";

/** The command. "history" is `history measure`, and "anchor" is `history anchor`. */
export type Purpose = TimingHeader["purpose"];

const COMMANDS_WITH = {
  /** Compares code and counts work, to time only what has changed. --count and --no-count override it. */
  count: ["gate", "bisect"],
  /** Compares sizes, protocols and clusters. */
  exact: ["gate", "compare", "history"],
  /** Does so only if such a row is asked for by name. */
  namedExact: ["bisect"],
  /** Names the benchmarks' helper and input files that changed, so that a jump in a trend is not blamed on the code. */
  namesChangedInputs: ["history", "anchor"],
  /** Measures memory use and load time, also without --also usage. */
  usage: ["gate"],
  /** Checks the user's tasks for flaws, such as a task that relies on an earlier one. */
  check: ["gate", "compare", "bisect", "history", "anchor"],
  /**
   * The command needs only pass or fail, so a benchmark's timing stops once that is clear. It cannot pass if hearsay had
   * to guess how its file starts. The other commands report the size of a change, and need all rounds.
   */
  verdicts: ["gate", "compare", "bisect"],
  /**
   * Somebody is waiting, so precision is traded for time: sizes are smaller, a benchmark passes once a large slowdown
   * is ruled out, protocols are compared last, and less is measured after the first regression.
   */
  favoursSpeed: ["gate"],
  /** Times a built-in kernel whose results change, and compares the outcome of the round. */
  otherResults: ["gate", "compare"],
  /** Measures any benchmark whose results change, so that a slowdown in the same commit reaches the trend. */
  anyResults: ["history", "anchor"],
  /** Finds out whether a benchmark fails only in the base. That fails no gate, and moves a history's reference. */
  baseFailures: ["gate", "history", "anchor"],
  /** Measures the other files after one was refused, and then fails. The other commands end at once. */
  refusals: ["gate", "compare"],
  /**
   * The result goes to the author of one change, who cannot mend a competing library or a broken base. So neither fails
   * the command, which also suggests lines for the accept file, and fits its output on one screen.
   */
  reviewsOneChange: ["gate"],
} satisfies Record<string, Purpose[]>;

export type Stages = Readonly<Record<keyof typeof COMMANDS_WITH, boolean>>;

export function stagesOf(purpose: Purpose): Stages {
  const table = Object.entries<Purpose[]>(COMMANDS_WITH);
  return Object.fromEntries(table.map(([name, list]) => [name, list.includes(purpose)])) as Stages;
}
