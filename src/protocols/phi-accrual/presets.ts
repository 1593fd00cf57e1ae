/**
 * Presets for Akka and Pekko, from `cluster.failure-detector` in reference.conf (0a8b8a5) and PhiAccrualFailureDetector.scala
 * (17f8894) of apache/pekko. Akka's own source was not read. `longest` is the model's limit; Akka has none.
 */
import type { Preset, Presets } from "../../simulator/settings/preset.js";
import { DATA_CENTRE } from "../shared/presets.js";

const AKKA = {
  parameters: {
    spreading: "direct",
    law: "akka",
    threshold: 8,
    acceptedPause: 3000,
    deviationMin: 0.1,
    windowSize: 1000,
    longest: 8,
    // Akka's unreachable-nodes-reaper-interval. `deviationMin` is relative to it, so 0.1 means 100 ms at any period.
    checkInterval: 1000,
  },
  network: DATA_CENTRE,
  clock: { tickMs: 5, periodMs: 1000 },
  usualNodes: 10,
} satisfies Partial<Preset>;

export const presets: Presets = {
  akka: {
    summary: "the failure detector of Akka Cluster: one heartbeat per second, 3 s acceptable pause",
    ...AKKA,
  },
  pekko: {
    summary: "the failure detector of Pekko Cluster: identical to the akka preset",
    ...AKKA,
  },
};
