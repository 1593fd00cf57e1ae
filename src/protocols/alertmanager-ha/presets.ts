/** Presets for Alertmanager. */
import type { Presets } from "../../simulator/settings/preset.js";
import { DATA_CENTRE } from "../shared/presets.js";

export const presets: Presets = {
  alertmanager: {
    summary:
      "an Alertmanager cluster: 15 s peer timeout, gossip every 200 ms to half of the peers (at least 3)",
    parameters: { peerTimeout: 15_000, gossipInterval: 200 },
    network: DATA_CENTRE,
  },
};
