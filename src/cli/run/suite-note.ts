/**
 * A hint for commands such as `hearsay run redis --nodes 100`. The name of a system may stand for a suite of several
 * runs, but a user who adds a size or a fault probably wants one cluster. The hint gives the command for that.
 */
import { PRESETS } from "../../simulator/scenario/presets.js";
import { FAULT_FLAGS } from "../../simulator/settings/faults.js";
import { commandText, flagsOf } from "../../report/command-text.js";

const CLUSTER_FLAGS = ["--nodes", ...FAULT_FLAGS.map((name) => `--${name}`)];
/** The value of one of these flags may look like a system's name, as in `--out redis`, but is not the suite. */
const FLAGS_WITH_NAME_VALUE = ["--preset", "--out", "-o"];
/** Suite name -> the protocol that models its system, for suites that have no preset of the same name. */
const MODELS = new Map([
  ["redis", "redis-cluster"],
  ["cassandra", "cassandra-gossip"],
]);

/** The arguments that replace a system's name to run one cluster. Empty if `name` is not a system. */
function clusterArgs(name: string): string[] {
  const model = MODELS.get(name);
  if (model !== undefined) return [model];
  const { protocol } = Object.hasOwn(PRESETS, name) ? PRESETS[name]! : {};
  return protocol === undefined ? [] : [protocol, "--preset", name];
}

/**
 * @param args the command line after "hearsay"
 * @param runs the number of runs in the suite
 */
export function suiteNote(args: readonly string[], runs: number): string | undefined {
  if (runs < 2 || args[0] !== "run") return undefined;
  const hasSizeOrFault = flagsOf(args, CLUSTER_FLAGS).length > 0;
  if (!hasSizeOrFault) return undefined;
  const nameIndex = args.findIndex((arg, index) => {
    const isSystem = clusterArgs(arg).length > 0;
    return isSystem && !FLAGS_WITH_NAME_VALUE.includes(args[index - 1]!);
  });
  if (nameIndex < 0) return undefined;
  const command = commandText(args.toSpliced(nameIndex, 1, ...clusterArgs(args[nameIndex]!)));
  return `${args[nameIndex]} is a suite of ${runs} runs that inject their own faults, and your flags apply to every run. To run a single cluster: ${command}`;
}
