/** The profiles of a gate's benchmarks, each with base and head in one flame graph. */
import { readProfile } from "../../../records/timing/profile.js";
import { isOfTrial } from "../../flame-graph.js";
import type { ShownProfile } from "../profile.js";
import { pairedTime, type Measured } from "./rows.js";

/** The profiles of those benchmarks (rows) that have one. */
export function profilesOf(all: readonly Measured[]): readonly ShownProfile[] {
  return all.flatMap(({ row, name }): ShownProfile[] => {
    if (row.profile === undefined) return [];
    const profile = readProfile(row.profile, (side) => pairedTime(row, side));
    const whole = isOfTrial(profile.calls) ? "the rounds" : "a call";
    return [{ title: name, whole, isComparison: true, ...profile }];
  });
}
