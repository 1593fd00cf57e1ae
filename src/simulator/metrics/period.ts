/** The period of a recorded run, where it sets the pace of the protocol. */
import { protocols } from "../../protocols/registry.js";
import type { RunRecord } from "../../records/run/record.js";

/** @returns ms; undefined on a round clock, and for nodes that follow their own timers or forward at once */
export function pacingPeriodMs({
  scenario,
  measures = {},
}: Pick<RunRecord, "scenario" | "measures">): number | undefined {
  const { kind, tickMs, periodTicks } = scenario.clock;
  const model = protocols.find(({ id }) => id === scenario.protocol);
  const isProgram = "diedNodes" in measures;
  // Nodes that sample peers do so once in a period. In other models, it matters only if it scales their times.
  const scalesTimes = model?.periodMs !== undefined && model.timesInMs !== true;
  const isPaced = model?.choosesPeers !== false || scalesTimes;
  if (kind === "round" || isProgram || !isPaced) return undefined;
  return tickMs * periodTicks;
}
