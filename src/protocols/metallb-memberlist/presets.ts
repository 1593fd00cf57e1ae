/** Presets for MetalLB. */
import type { Presets } from "../../simulator/settings/preset.js";
import { DATA_CENTRE, MEMBERLIST_LAN } from "../shared/presets.js";

export const presets: Presets = {
  metallb: {
    summary:
      "MetalLB's speakers, one per node: memberlist detects failures, using its LAN defaults",
    parameters: MEMBERLIST_LAN,
    network: DATA_CENTRE,
  },
};
