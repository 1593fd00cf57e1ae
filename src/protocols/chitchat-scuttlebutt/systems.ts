/** The setting in Quickwit's node configuration. The phi threshold and the fan-out are not configurable. */
import type { System } from "../system.js";

export const systems: readonly System[] = [
  { name: "Quickwit", keys: { gossip_interval_ms: { sets: "clock.periodMs" } } },
];
