/**
 * Builds the arguments that repeat one combination of a sweep, such as the one that `tune` chose:
 *
 *     hearsay tune push --set fanout=1..9 --least messagesPerNode
 *     hearsay run push --set fanout=4 --trials 30
 */
import { commandText } from "../../../report/command-text.js";
import type { Range, Value } from "../../../simulator/scenario/ranges.js";
import type { PlainSettings } from "../../../simulator/scenario/schema.js";
import { settingsOfChoice } from "../../../simulator/settings/setting.js";
import { NETWORK } from "../../../simulator/settings/table.js";
import { FAULTS } from "../../../shared/fault-kinds.js";
import { flagOf } from "../options.js";

/** Flags to drop, with their values. The repeat searches nothing, runs on one machine, and gets its own --trials. */
const DROPPED_FLAGS = ["--least", "--budget", "--trials", "--queue"];

interface Choice {
  /** The chosen value of each range, in the order of the ranges. */
  readonly values: readonly Value[];
  /** All given settings, with these values in place of the ranges. */
  readonly settings: PlainSettings;
}

/**
 * @param args the command line, starting with "tune"
 * @param ranges the swept settings, each with the values that were tried
 * @returns undefined if a range comes from a scenario file and no flag can replace it
 */
export function repeatCommand(
  args: readonly string[],
  ranges: readonly Range[],
  choice: Choice & { readonly trials: number },
): string | undefined {
  const chosen = chosenArguments(args.slice(1), ranges, choice, DROPPED_FLAGS);
  return chosen && commandText(["run", ...chosen, "--trials", `${choice.trials}`]);
}

/**
 * The arguments with the chosen values in place of the ranges; undefined if no flag can replace a range.
 * @param dropped flags to leave out, with their values
 */
export function chosenArguments(
  args: readonly string[],
  ranges: readonly Range[],
  { values, settings }: Choice,
  dropped: readonly string[],
): string[] | undefined {
  const chosenFlags = ranges.map(({ field }, index) =>
    argumentsToSet(field, values[index]!, settings),
  );
  if (chosenFlags.some((flag) => flag === undefined)) return undefined;
  // No command can repeat a fault that the scenario file sweeps, because a fault flag only adds to the file's faults.
  // A swept fault must come from the file if no argument is a list of faults, such as "3@5s,4@5s".
  const hasFaultList = args.some((arg) => /@.*,.*@/.test(arg));
  if (!hasFaultList && ranges.some(({ field }) => field in FAULTS)) return undefined;
  const keptArgs = withoutSearchFlags(args, ranges, dropped);
  // Several ranges may share one flag, such as the parts of --latency.
  const uniqueFlags = new Map(chosenFlags.map((flag) => [flag!.join(" "), flag!]));
  return [...keptArgs, ...[...uniqueFlags.values()].flat()];
}

/** Removes the swept flags and the `dropped` ones, each with its value. */
function withoutSearchFlags(
  args: readonly string[],
  ranges: readonly Range[],
  dropped: readonly string[],
): string[] {
  const keptArgs: string[] = [];
  for (let at = 0; at < args.length; at++) {
    // A flag is either one argument, "--flag=value", or two, "--flag" and "value".
    const [name = "", inlineValue] = args[at]!.split(/=(.*)/s);
    const value = inlineValue ?? args[at + 1] ?? "";
    const isSwept = ranges.some((range) => setsRange(name, value, range));
    if (isSwept || dropped.includes(name)) {
      if (inlineValue === undefined) at++; // Skip the value too.
    } else {
      keptArgs.push(args[at]!);
    }
  }
  return keptArgs;
}

/** Whether the flag `name` with this value gave the range its values. */
function setsRange(name: string, value: string, { field }: Range): boolean {
  // `flagOf` gives "--nodes" for the field "nodes", and "--set fanout" for the protocol parameter "fanout".
  const [flag, parameter] = flagOf(field).split(" ");
  if (flag !== name) return false;
  if (flag === "--set") return value.startsWith(`${parameter}=`);
  // A fault flag may be repeated. Only the one with a list of values is swept.
  const isFault = flag.slice("--".length) in FAULTS;
  return !isFault || value.includes(",");
}

/** The arguments that set `field` to `value`; undefined if the field has no flag. */
function argumentsToSet(
  field: string,
  value: Value,
  { network = {} }: PlainSettings,
): string[] | undefined {
  const flag = flagOf(field);
  if (flag.startsWith("--set ")) return ["--set", `${flag.slice("--set ".length)}=${value}`];
  if (flag.startsWith("--latency")) {
    // One flag sets the latency model and all its parameters, so rebuild it from the chosen settings.
    // For example, "uniform" has the fields latencyMsMin and latencyMsMax, and gives "--latency uniform:10:50".
    const latency = network.latency ?? "round";
    const fields = settingsOfChoice(NETWORK, "latency", latency);
    const latencyValues = fields.map((name) => network[name]).filter((each) => each !== undefined);
    return ["--latency", [latency, ...latencyValues].join(":")];
  }
  return flag.startsWith("--") ? [flag, String(value)] : undefined;
}
