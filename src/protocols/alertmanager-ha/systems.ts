/** Flags of Alertmanager 0.15 to 0.34 (cluster/cluster.go), and a key of alertmanager.yml. */
import { section, type System } from "../system.js";

const flags = section("cluster", {
  "peer-timeout": "peerTimeout",
  "gossip-interval": "gossipInterval",
  "pushpull-interval": "pushPullInterval",
});

export const systems: readonly System[] = [
  { name: "Alertmanager", keys: { ...flags, "route.group_wait": { sets: "groupWait" } } },
];
