/** The plan of a trial's "past": the periods that a model runs before time 0. See `past` in protocols/protocol.ts. */
import { perPlan } from "./per-plan.js";
import type { TrialPlan } from "./plan.js";

/** The same memory and network, without faults and churn. */
export const pastOf = perPlan((plan): TrialPlan => ({
  ...plan,
  isPast: true,
  // The runtime would read these before churn has filled them, and take every node for down.
  fields: Object.fromEntries(Object.entries(plan.fields).filter(([name]) => name !== "lives")),
  environment: { ...plan.environment, outages: [], partitions: [], churn: 0 },
}));
