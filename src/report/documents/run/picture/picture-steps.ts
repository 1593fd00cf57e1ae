/** Formats a step of a picture, for the page's tables and its slider. */

/**
 * Stands for the step of a node that was never informed, because steps are stored counting from 1. It is a value in a
 * graph's `informed` list, and the index in `stepCounts` of the number of such nodes.
 */
export const NEVER_INFORMED = 0;

/** Length of one step and its unit: "40 ms" -> 40, "ms"; "round" -> 1, "round". */
export function stepLength(stepUnit: string): { length: number; unit: string } {
  const found = /^(\d+(?:\.\d+)?) (.+)$/.exec(stepUnit);
  if (found === null) return { length: 1, unit: stepUnit };
  return { length: Number(found[1]), unit: found[2]!.replace(/^rounds$/, "round") };
}

/** Step 1 is the start: "round 17", "4,280 ms". */
export function stepText(step: number, stepUnit: string): string {
  const { length, unit } = stepLength(stepUnit);
  const at = Number(((step - 1) * length).toPrecision(12)).toLocaleString("en-US");
  return unit === "round" ? `round ${at}` : `${at} ${unit}`;
}
