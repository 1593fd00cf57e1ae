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
  /** Names changed helpers and inputs, which may explain a step in a trend. */
  inputs: ["history", "anchor"],
  /** Measures memory use and load time, also without --also usage. */
  usage: ["gate"],
  /** Checks new benchmarks for flaws. The other commands rely on a gate's earlier check. */
  check: ["gate", "compare"],
  /** Ends a row once it is decided, and passes none on a guessed script. The others need estimates, and so all rounds. */
  verdicts: ["gate", "compare", "bisect"],
  /** Answers sooner: smaller sizes, a tolerance, protocols last, and less effort after a regression. */
  shortcuts: ["gate"],
  /** Times a built-in kernel whose results change, and compares the outcome of the round. */
  otherResults: ["gate", "compare"],
  /** Measures any benchmark whose results change, so that a slowdown in the same commit reaches the trend. */
  anyResults: ["history", "anchor"],
  /** Finds out whether a benchmark fails only in the base. That fails no gate, and moves a history's reference. */
  baseFailures: ["gate", "history", "anchor"],
  /** Measures the other files after one was refused, and then fails. The other commands end at once. */
  refusals: ["gate", "compare"],
  /** Answers for one change: it excuses rivals and a broken base, suggests accept entries, and fits one screen. */
  review: ["gate"],
} satisfies Record<string, Purpose[]>;

export type Stages = Readonly<Record<keyof typeof COMMANDS_WITH, boolean>>;

export function stagesOf(purpose: Purpose): Stages {
  const table = Object.entries<Purpose[]>(COMMANDS_WITH);
  return Object.fromEntries(table.map(([name, list]) => [name, list.includes(purpose)])) as Stages;
}
