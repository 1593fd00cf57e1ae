/** Naming scheme for the measures of a condition, shared by the protocols that produce them and the reports. */

/** The derived names. The bare name serves both for the series of the share of nodes and for the time it first holds. */
export function conditionNames(name: string) {
  return {
    holds: `${name}Holds`,
    lasting: `${name}Lasting`,
    lost: `${name}Lost`,
    afterFault: `${name}AfterFault`,
  };
}
