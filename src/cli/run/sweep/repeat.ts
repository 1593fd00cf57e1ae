/** Builds the `hearsay run` command that repeats the combination that `tune` chose. */
import { commandText } from "../../../report/command-text.js";
import type { Range, Value } from "../../../simulator/scenario/ranges.js";
import type { PlainSettings } from "../../../simulator/scenario/schema.js";
import { readersOf } from "../../../simulator/settings/setting.js";
import { NETWORK } from "../../../simulator/settings/table.js";
import { FAULTS } from "../../../shared/fault-kinds.js";
import { flagOf } from "../options.js";

/**
 * Flags to drop, with their values. The repeat runs on one machine, with the trials of the chosen
 * setting.
 */
const DROPPED = ["--least", "--budget", "--trials", "--queue"];

/**
 * @param args of `tune`
 * @returns undefined where a range is in a file and has no flag
 */
export function repeatCommand(
  args: readonly string[],
  ranges: readonly Range[],
  {
    values,
    settings,
    trials,
  }: {
    readonly values: readonly Value[];
    readonly settings: PlainSettings;
    readonly trials: number;
  },
): string | undefined {
  const flags = ranges.map(({ field }, index) => flagWith(field, values[index]!, settings));
  if (flags.some((flag) => flag === undefined)) return undefined;
  // A fault from a flag is added to those of a file, so it cannot replace one.
  const isOfFile = ({ field }: Range): boolean =>
    field in FAULTS && !args.some((arg) => /@.*,.*@/.test(arg));
  if (ranges.some(isOfFile)) return undefined;
  const names = ranges.map(({ field }) => flagOf(field).split(" "));
  const kept: string[] = [];
  for (let at = 0; at < args.length; at++) {
    const [name = "", inline] = args[at]!.split(/=(.*)/s);
    const value = inline ?? args[at + 1] ?? "";
    const isSwept = names.some(
      ([flag, parameter]) =>
        flag === name &&
        (flag !== "--set" || value.startsWith(`${parameter}=`)) &&
        (!(flag.slice(2) in FAULTS) || value.includes(",")),
    );
    if (!isSwept && !DROPPED.includes(name)) kept.push(args[at]!);
    else if (inline === undefined) at++;
  }
  const chosen = new Map(flags.map((flag) => [flag!.join(" "), flag!]));
  return commandText([
    "run",
    ...kept.slice(1),
    ...[...chosen.values()].flat(),
    "--trials",
    `${trials}`,
  ]);
}

function flagWith(
  field: string,
  value: Value,
  { network = {} }: PlainSettings,
): string[] | undefined {
  const flag = flagOf(field);
  if (flag.startsWith("--set ")) return ["--set", `${flag.slice(6)}=${value}`];
  if (flag.startsWith("--latency")) {
    const latency = network.latency ?? "round";
    const fields = readersOf(NETWORK, "latency", latency);
    const given = fields.map((name) => network[name]).filter((each) => each !== undefined);
    return ["--latency", [latency, ...given].join(":")];
  }
  return flag.startsWith("--") ? [flag, String(value)] : undefined;
}
