/** The key of Quickwit's node configuration. Phi and the fan-out have none. */
import type { System } from "../system.js";

export const systems: readonly System[] = [
  { name: "Quickwit", keys: { gossip_interval_ms: { sets: "clock.periodMs" } } },
];
