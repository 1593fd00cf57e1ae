/** Refuses an overlay for which the system would kill the process. */
import type { OverlayName } from "../../library/views/presets.js";
import { checkFreeMemory } from "../../shared/free-memory.js";
import { checkBudget } from "../../shared/memory/layout.js";

/**
 * @param copies how many of each part of `overlayBytes` the caller holds at once
 * @throws InputError if it fits on no machine, and LimitReached if it does not fit on this one
 */
export async function checkOverlayFits(
  name: OverlayName,
  nodes: number,
  view: number | undefined,
  copies: Readonly<Record<"rows" | "lists" | "graph", number>>,
): Promise<void> {
  const { overlayBytes } = await import("../../library/views/overlay.js");
  const { rows, lists, graph } = overlayBytes(name, nodes, view);
  checkBudget(rows + lists, nodes);
  const bytes = copies.rows * rows + copies.lists * lists + copies.graph * graph;
  checkFreeMemory(`the ${name} overlay`, bytes);
}
