/** Chooses the version of Node for a job. npm, pnpm and Yarn may refuse to install with one that the project excludes. */
import minVersion from "semver/ranges/min-version.js";
import validRange from "semver/ranges/valid.js";
import satisfies from "semver/functions/satisfies.js";
import { shown } from "../../../shared/check.js";

/** The oldest major version on which hearsay runs. */
export const NODE_MAJOR = 26;
/** Stands for the latest minor or patch release, which a shorter tag selects. */
const LATEST = 999;

/**
 * @param wishes what the project asks for, such as "^26", ">=20 <27" or "v26.3.0". The first range decides; an alias
 * such as "lts/*" is none.
 * @returns a version that is both a tag of the image `node` and an input of actions/setup-node
 */
export function nodeVersionFor(wishes: readonly (string | undefined)[]): {
  version: string;
  warnings: string[];
} {
  const wanted = wishes.find((wish) => wish && validRange(wish) !== null) ?? "*";
  const range = validRange(wanted)!;
  const [oldest] = range.split("||").flatMap((part) => minVersion(`${part} >=${NODE_MAJOR}`) ?? []);
  if (oldest === undefined) {
    const warning = `The job uses the latest Node ${NODE_MAJOR}, because hearsay does not run on ${shown(wanted)}. The install fails if your project forbids that.`;
    return { version: String(NODE_MAJOR), warnings: [warning] };
  }
  const { major, minor, version } = oldest;
  if (satisfies(`${major}.${LATEST}.0`, range)) return { version: `${major}`, warnings: [] };
  const isAnyPatch = satisfies(`${major}.${minor}.${LATEST}`, range);
  return { version: isAnyPatch ? `${major}.${minor}` : version, warnings: [] };
}
