/** Checks asconfig.json. The build optimises and names the modules itself, so many of asc's keys would have no effect. */
import { isDeepStrictEqual } from "node:util";
import { BuildError } from "./part.ts";

const LEVEL = "targets.release.optimizeLevel";
const LEVELS = [0, 1, 2, 3];
const ONE_MEMORY = "all threads use one memory, which the host creates";

/** asc reads these keys, but the modules work only with these values. */
const REQUIRED: Readonly<Record<string, readonly [value: unknown, reason: string]>> = {
  "options.runtime": ["stub", "kernels never allocate"],
  "options.importMemory": [true, ONE_MEMORY],
  "options.initialMemory": [2, ONE_MEMORY],
  "options.maximumMemory": [65536, ONE_MEMORY],
  "options.sharedMemory": [true, ONE_MEMORY],
  "options.enable": [["simd", "threads"], "the kernels need these features, and use no others"],
  "targets.release.noAssert": [true, "the modules have no static data for messages"],
};

/**
 * @param text the content of asconfig.json
 * @returns its `optimizeLevel`
 * @throws BuildError for a key that the build would ignore, or a value with which the modules do not work
 */
export function optimizeLevelOf(text: string): number {
  const given = new Map(settingsOf(parse(text)));
  for (const key of given.keys()) {
    if (key !== LEVEL && !Object.hasOwn(REQUIRED, key))
      refuse(`${key} is not supported; only ${LEVEL} can be changed (see assembly/README.md)`);
  }
  const got = (key: string): string => JSON.stringify(given.get(key)) ?? "nothing";
  for (const [key, [value, reason]] of Object.entries(REQUIRED)) {
    if (!isDeepStrictEqual(given.get(key), value))
      refuse(`${key} must be ${JSON.stringify(value)}, got ${got(key)}: ${reason}`);
  }
  const level = LEVELS.find((each) => each === given.get(LEVEL));
  return level ?? refuse(`${LEVEL} must be 0, 1, 2 or 3, got ${got(LEVEL)}`);
}

function parse(text: string): object {
  try {
    return { ...(JSON.parse(text) as object) };
  } catch (error) {
    return refuse((error as Error).message);
  }
}

/** The values in nested objects, by their paths: "options.runtime". */
function settingsOf(group: object, prefix = ""): [path: string, value: unknown][] {
  return Object.entries(group).flatMap(([key, value]: [string, unknown]) =>
    typeof value === "object" && value !== null && !Array.isArray(value)
      ? settingsOf(value, `${prefix}${key}.`)
      : [[prefix + key, value]],
  );
}

function refuse(problem: string): never {
  throw new BuildError(`asconfig.json: ${problem}`);
}
