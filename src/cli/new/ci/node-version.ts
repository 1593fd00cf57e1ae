/** Chooses the version of Node for a job. npm, pnpm and Yarn may refuse to install with one that the project excludes. */
import { shown } from "../../../shared/check.js";

/** The oldest major version on which hearsay runs. */
const MAJOR = 26;

/**
 * @param range what the project asks for, such as "^26", ">=20 <27" or "v26.3.0"
 * @returns a version that is both a tag of the image `node` and an input of actions/setup-node
 */
export function nodeVersionFor(range = ""): { version: string; warnings: string[] } {
  const newer = (range.match(/(?<![.\d])\d+/g) ?? []).map(Number).filter((named) => named > MAJOR);
  const major = [MAJOR, ...newer].find((each) =>
    range.split("||").some((part) => allows(part, each)),
  );
  if (major === undefined) {
    const warning = `The job uses the latest Node ${MAJOR}, because hearsay does not run on ${shown(range)}. The install fails if your project forbids that.`;
    return { version: String(MAJOR), warnings: [warning] };
  }
  const version = /^[~=v]?(\d+\.\d+(?:\.\d+)?)$/.exec(range)?.[1] ?? String(major);
  return { version, warnings: [] };
}

/** Whether each comparison of a range, such as ">=20 <25", holds for the latest release of a major version. */
function allows(range: string, major: number): boolean {
  return [...range.matchAll(/([<>]=?)?\s*v?(\d+)[.\dx*]*/g)].every(([, operator = "", bound]) => {
    if (operator.startsWith(">")) return major >= Number(bound);
    if (operator === "<=") return major <= Number(bound);
    return operator === "<" ? major < Number(bound) : major === Number(bound);
  });
}
