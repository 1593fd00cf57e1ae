/** The wording for coverage. Rumor models say "informed"; models that define their own coverage supply the labels. */
import { capitalised } from "../../../../shared/capital.js";
import { labelOf } from "../../../measure-words.js";
import { definitionOf, type Measured } from "../values.js";

export interface ReachWords {
  /** The labels of the two shares: "share of nodes informed". */
  readonly covered: string;
  readonly uncovered: string;
  /** The chart titles for `covered` and `uncovered`: "Nodes informed", "Nodes still to inform". */
  readonly reached: string;
  readonly left: string;
  /** The title of the section. */
  readonly section: string;
  /** For the section's table of times: its title, what the times wait for, and the label of the final coverage. */
  readonly otherTimes: string;
  readonly until: string;
  readonly atEnd: string;
  /** The chart summary if no run reached this share: "No run informed 99 % of its nodes." */
  readonly noneHas: (share: string) => string;
  /** The words before "between", such as "99 % know" in "On average, 99 % know between round 9 and round 12". */
  readonly between: string;
}

const OF_RUMOR: ReachWords = {
  covered: "share of nodes informed",
  uncovered: "share of nodes not informed",
  reached: "Nodes informed",
  left: "Nodes still to inform",
  section: "Spread",
  otherTimes: "Time to other coverage levels",
  until: "a given share of the nodes is informed",
  atEnd: "Informed at the end",
  noneHas: (share) => `No run informed ${share} of its nodes.`,
  between: "99 % know",
};

/** Falls back to neutral wording if the runs define coverage differently. */
export function reachWords(runs: readonly Measured[]): ReachWords {
  const definesCoverage = ({ record }: Measured): boolean =>
    Object.hasOwn(record.measures ?? {}, "coverage");
  if (!runs.some(definesCoverage)) return OF_RUMOR;
  const sharedLabel = (name: string): string | undefined => {
    const [label, ...others] = new Set(
      runs.map(({ record }) => labelOf(definitionOf(record, name))),
    );
    return others.length === 0 ? label : undefined;
  };
  const covered = sharedLabel("coverage") ?? "share of nodes that are done";
  const uncovered = sharedLabel("residue") ?? "share of nodes that are not done";
  return {
    covered,
    uncovered,
    reached: capitalised(covered),
    left: capitalised(uncovered),
    section: "Progress",
    otherTimes: "Time to other coverage levels",
    until: `the ${covered} reaches each level`,
    atEnd: "Share at the end",
    noneHas: (share) => `No run reached ${share} of its nodes.`,
    between: "99 % are reached",
  };
}
