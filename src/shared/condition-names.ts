/** Names the measures derived from a condition (a predicate on node state). Shared by protocols and reports. */

/**
 * Returns the suffixed measure names. The unsuffixed name is used for two more: the fraction of nodes that satisfy the
 * condition over time, and the time at which it first holds.
 */
export function conditionNames(name: string) {
  return {
    holds: `${name}Holds`,
    lasting: `${name}Lasting`,
    lost: `${name}Lost`,
    afterFault: `${name}AfterFault`,
  };
}
