/** Some names of systems are suites of several runs. A user who adds a size or a fault probably wants one cluster. */
import { PRESETS } from "../../simulator/scenario/presets.js";
import { FAULT_NAMES } from "../../simulator/settings/faults.js";
import { commandText, flagsOf } from "../../report/command-text.js";

const CLUSTER_FLAGS = ["--nodes", ...FAULT_NAMES.map((name) => `--${name}`)];
/** Suites whose system has no preset of the same name. */
const MODELS = new Map([
  ["redis", "redis-cluster"],
  ["cassandra", "cassandra-gossip"],
]);

/** The words that run one cluster of the system. */
function clusterWords(name: string): string[] {
  const model = MODELS.get(name);
  if (model !== undefined) return [model];
  const { protocol } = Object.hasOwn(PRESETS, name) ? PRESETS[name]! : {};
  return protocol === undefined ? [] : [protocol, "--preset", name];
}

/** @param args the command line after "hearsay" */
export function suiteNote(args: readonly string[], runs: number): string | undefined {
  if (runs < 2 || args[0] !== "run" || flagsOf(args, CLUSTER_FLAGS).length === 0) return undefined;
  const at = args.findIndex(
    (arg, index) =>
      clusterWords(arg).length > 0 && !["--preset", "--out", "-o"].includes(args[index - 1]!),
  );
  if (at < 0) return undefined;
  const command = commandText(args.toSpliced(at, 1, ...clusterWords(args[at]!)));
  return `${args[at]} is a suite of ${runs} runs with their own faults, and your flags apply to each. For one cluster: ${command}`;
}
