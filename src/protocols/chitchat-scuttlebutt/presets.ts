/**
 * Presets for chitchat and Quickwit. From chitchat: `fanout` is GOSSIP_COUNT of server.rs, the detector has the defaults of
 * failure_detector.rs, and `resets` is should_reset of state.rs. From Quickwit: the period is gossip_interval, and `graceRounds`
 * is MARKED_FOR_DELETION_GRACE_PERIOD, which is 15 min since August 2026. The number of seeds is an assumption.
 */
import type { Preset, Presets } from "../../simulator/settings/preset.js";
import { DATA_CENTRE } from "../shared/presets.js";

const CHITCHAT = {
  parameters: { fanout: 3, seeds: 3, threshold: 8, graceRounds: 7200, resets: "on" },
  network: DATA_CENTRE,
  clock: { tickMs: 5, periodMs: 1000 },
} satisfies Partial<Preset>;

export const presets: Presets = {
  chitchat: {
    summary:
      "Quickwit's nodes: gossip every second with three peers and sometimes a seed; tombstones last 2 hours",
    ...CHITCHAT,
  },
  quickwit: {
    summary: "a Quickwit cluster in one data centre: the same as chitchat",
    ...CHITCHAT,
    usualNodes: 30,
  },
};
