/** Presets for the Dynamo paper. */
import type { Presets } from "../../simulator/settings/preset.js";
import { DATA_CENTRE } from "../shared/presets.js";

export const presets: Presets = {
  dynamo: {
    summary:
      "the store from the Dynamo paper: three replicas per key, read and write quorums of two",
    parameters: { replicas: 3, readQuorum: 2, writeQuorum: 2, membershipInterval: 1000 },
    network: DATA_CENTRE,
  },
};
