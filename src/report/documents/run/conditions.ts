/** Which runs are alternatives: what befalls them is the same, and only what a user chooses differs. */
import { spreadsNothing, type Run } from "./runs.js";

/** Settings of the network that nobody chooses. */
const GIVEN = ["lossRatio", "duplicateRatio", "partitions", "outages", "churn"] as const;

function conditionOf(run: Run): string {
  const { clock, nodes, network } = run.record.scenario;
  const given = GIVEN.map((name) => String(network[name] ?? 0));
  return JSON.stringify([clock.kind, nodes, spreadsNothing(run), ...given]);
}

/** Runs under the same conditions, the largest group first. */
export function alternativesOf(runs: readonly Run[]): Run[][] {
  const groups = new Map<string, Run[]>();
  for (const run of runs) {
    const key = conditionOf(run);
    groups.set(key, [...(groups.get(key) ?? []), run]);
  }
  return [...groups.values()].sort((a, b) => b.length - a.length);
}

/** Whether two runs differ, and in conditions alone: size, loss, or what fails. */
export function isOtherCondition([base, run]: readonly [Run, Run]): boolean {
  const chosen = ({ record: { scenario } }: Run): string => {
    const { protocol, parameters, network } = scenario;
    const own = Object.entries(network).filter(([name]) => !GIVEN.some((each) => each === name));
    return JSON.stringify([protocol, parameters, own]);
  };
  return chosen(base) === chosen(run) && conditionOf(base) !== conditionOf(run);
}
