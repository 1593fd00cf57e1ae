/** `hearsay run --link BASE`: the address of each run in a playground that is published at BASE. */
import type { RunRecord } from "../../records/run/record.js";
import {
  addressText,
  commandOf,
  lengthError,
  PART,
  withValues,
  type Command,
} from "../../report/playground/address.js";
import { packageVersion } from "../../shared/artifacts.js";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { isShipped } from "../../simulator/scenario/find.js";
import type { Context } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { flagLayer, type RunFlags } from "./options.js";

/** The most characters that the digest and the run's name add to a URL. Neither is known before the run. */
const ADDED_MAX = 80;

/** The user's arguments after "run", in the form that a playground URL stores. */
function typedCommand(args: readonly string[]): Command {
  return commandOf(args.slice(args.indexOf("run") + 1));
}

/** @throws InputError, before anything runs, for a run that the playground cannot repeat */
export function checkLinkable(
  name: string,
  flags: RunFlags,
  isSweep: boolean,
  args: readonly string[],
): void {
  const { link, dryRun } = flags;
  if (link === undefined) return;
  if (link === "" || /^-|\s/.test(link)) {
    throw new InputError(`--link must be the address of a playground, got ${shown(link)}`);
  }
  const file = flagLayer(flags).settings.network?.file;
  const reasons = [
    [!isShipped(name), `needs one built-in scenario, protocol or preset, got ${shown(name)}`],
    [
      name === "demo",
      "cannot be used with demo, whose sizes depend on the machine: name a protocol",
    ],
    [file !== undefined, `cannot include the file ${shown(file)}: name a topology`],
    [isSweep, "needs one value for each setting, got a list"],
    [dryRun === true, "cannot be used with --dry-run"],
  ] as const;
  const [, reason] = reasons.find(([applies]) => applies) ?? [];
  if (reason !== undefined) throw new InputError(`--link ${reason}`);
  // Check the URL's length for the worst case, with padding in place of what the run will add.
  const longest = {
    ...typedCommand(args),
    version: packageVersion(),
    digest: "0".repeat(ADDED_MAX),
  };
  const error = lengthError(addressText(longest));
  if (error !== undefined) throw new InputError(`--link: ${error}`);
}

/**
 * Prints one playground URL for each record, on stdout. With --json, which allows nothing else there, the lines go
 * to stderr.
 * @param isSuite whether the name stands for several runs, so each URL also names its run
 */
export function linkOutput(
  { link, json }: RunFlags,
  { args, stderr }: Context,
  records: readonly RunRecord[],
  isSuite: boolean,
): Pick<Result, "output"> {
  if (link === undefined) return {};
  const command = typedCommand(args);
  const lines = records.map(({ scenario, arms: variants }) => {
    // The digest of the first trial's final state lets the playground check that it repeats the run exactly.
    const digest = variants[0]?.trials.find(({ seed }) => seed === scenario.seed)?.digest;
    const runCommand = withValues(command, PART, isSuite ? [scenario.name] : []);
    return `${link.replace(/#.*/, "")}#${addressText({ ...runCommand, version: packageVersion(), digest })}\n`;
  });
  if (json !== true) return { output: lines.join("") };
  stderr.write(lines.join(""));
  return {};
}
