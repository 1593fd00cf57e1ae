/** Chooses the version of Node for a job. npm, pnpm and Yarn may refuse to install with one that the project excludes. */
import { shown } from "../../../shared/check.js";

const DEFAULT_MAJOR = 24;
/** The major versions on which hearsay runs, in the order of preference. */
const MAJORS = [DEFAULT_MAJOR, 22, 26, 25, 23];
/** hearsay needs Node 22.18. */
const TOO_OLD = /^22\.(\d|1[0-7])\b/;

/**
 * @param range what the project asks for, such as "^22", ">=20 <25" or "v22.19.0"
 * @returns a version that is both a tag of the image `node` and an input of actions/setup-node
 */
export function nodeVersionFor(range = ""): { version: string; warnings: string[] } {
  const major = MAJORS.find((each) => range.split("||").some((part) => allows(part, each)));
  const version = /^[~=v]?(\d+\.\d+(?:\.\d+)?)$/.exec(range)?.[1] ?? String(major);
  if (major !== undefined && !TOO_OLD.test(version)) return { version, warnings: [] };
  const used = String(major ?? DEFAULT_MAJOR);
  const warning = `The job uses the latest Node ${used}, because hearsay does not run on ${shown(range)}. The install fails if your project forbids that.`;
  return { version: used, warnings: [warning] };
}

/** Whether each comparison of a range, such as ">=20 <25", holds for the latest release of a major version. */
function allows(range: string, major: number): boolean {
  return [...range.matchAll(/([<>]=?)?\s*v?(\d+)[.\dx*]*/g)].every(([, operator = "", bound]) => {
    if (operator.startsWith(">")) return major >= Number(bound);
    if (operator === "<=") return major <= Number(bound);
    return operator === "<" ? major < Number(bound) : major === Number(bound);
  });
}
