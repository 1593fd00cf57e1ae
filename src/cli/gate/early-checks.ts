/** Refuses wrong names and scenarios from what the user's checkout has, because a build can take minutes. */
import { join, resolve } from "node:path";
import { BEHAVIOUR_PREFIX } from "../../harness/measures/exact/behaviour.js";
import { HEARSAY_BUILD_FILES } from "../../harness/measures/exact/sizes.js";
import { isSelected } from "../../harness/project/names.js";
import { runsOwnCode, scenarioArguments } from "../../harness/project/simulated-files.js";
import { textAt } from "../../harness/sides/commits/text-at.js";
import { runId, runTextIn, SIZE_PREFIX } from "../../records/timing/record.js";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { isFile, relativePath } from "../../shared/paths.js";
import { pathLabel } from "../../shared/text/file.js";
import { errorLine, EXIT, exitCodeOf } from "../terminal/exit.js";
import {
  isExactName,
  listScenarios,
  listTargets,
  metricsOf,
  unknownName,
  type Side,
} from "./targets.js";
import type { TimingFlags } from "./timing-flags.js";

const here = (): Side => ({ root: process.cwd(), variant: null, commit: "" });

/** @param mayLackFiles whether a user's build may make a file that a scenario names */
export async function checkEarly(
  flags: TimingFlags,
  head: string,
  mayLackFiles: boolean,
): Promise<void> {
  await checkNames(flags);
  const ids = listScenarios({ base: here(), head: here() }, flags);
  const dropped = flags.run?.find((text) => !ids.includes(runId(text)));
  if (dropped !== undefined)
    throw new InputError(`--only leaves out --run ${shown(dropped)}: add --only scenario/`);
  for (const id of ids) await checkScenario(id, metricsOf(id, flags.only), head, mayLackFiles);
}

/** Only for the built-in benchmarks. The names in a user's files are unknown until these have run. */
export async function checkNames(flags: TimingFlags): Promise<void> {
  const { suite, only, row, size = HEARSAY_BUILD_FILES } = flags;
  const isBuilt = isFile(join("dist", "bench", "kernels.js"));
  if (suite !== undefined || (only ?? row) === undefined || !isBuilt) return;
  await listTargets(
    { base: here(), head: here() },
    { ...flags, count: false, usesGateSizes: true },
    null,
  );
  for (const part of only?.filter(isExactName) ?? []) {
    const { protocols } = await import("../../protocols/registry.js");
    const names = [
      ...protocols.map(({ id }) => BEHAVIOUR_PREFIX + id),
      ...size.map((file) => SIZE_PREFIX + file),
    ];
    if (!names.some((name) => isSelected(name, [part]))) throw unknownName(part, names);
  }
}

/** A user's code runs only in the copies. */
export async function checkScenario(
  id: string,
  metrics: readonly string[],
  head: string,
  mayLackFiles: boolean,
): Promise<void> {
  const { checkMetrics, checkSettings, openScenario } = await import("./open-scenario.js");
  const args = scenarioArguments(id);
  try {
    if (mayLackFiles) await checkSettings(args);
    else if (runsOwnCode(process.cwd(), args)) await checkFiles(await checkSettings(args), head);
    else checkMetrics(await openScenario(args), metrics);
  } catch (error) {
    if (runTextIn(id) === undefined || exitCodeOf(error) !== EXIT.input) throw error;
    throw new InputError(errorLine(error).replace("hearsay", "in --run"));
  }
}

/** Refuses a file that neither the checkout nor the head has. */
async function checkFiles(files: readonly string[], head: string): Promise<void> {
  const root = process.cwd();
  for (const file of files.filter((each) => !isFile(each))) {
    if ((await textAt(root, head, `./${relativePath(root, resolve(file))}`)) === null)
      throw new InputError(`${pathLabel(file)}: no such file`);
  }
}
