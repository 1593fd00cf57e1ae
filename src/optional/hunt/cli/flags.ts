/**
 * The flags of three commands that test "cases". A case is one trial with its settings, faults and seed.
 * - `hearsay hunt` searches random cases for failures.
 * - `hearsay replay` runs one given case.
 * - `hearsay check` runs a few random cases with mild faults.
 */
import { Command } from "commander";
import { checkNumber } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import {
  checkFaultKinds,
  FAULT_KINDS,
  faultName,
  type FaultKind,
} from "../../../shared/fault-kinds.js";
import { FAULT_FLAGS } from "../../../simulator/settings/faults.js";
import type { OrList } from "../../../simulator/settings/setting.js";
import { RUN, STOP } from "../../../simulator/settings/table.js";
import type { Context } from "../../../cli/frame/context.js";
import { appendFlag, numberFlag, QUEUE_FLAG, timeFlag } from "../../../cli/frame/flags.js";
import type { OutputFlags } from "../../../cli/frame/result.js";
import { addScenarioFlags, type ScenarioFlags } from "../../../cli/run/options.js";
import { addWorkloadFlags } from "../../../cli/run/workload-flags.js";

/** The default number of cases for plain `hearsay check`, which injects only mild faults. */
export const MILD_CASES = 40;
const SEED_MAX = 2 ** 31;
const CASES_RANGE = { max: 100_000, integer: true };

export interface CheckFlags extends Omit<ScenarioFlags, "observe">, OutputFlags {
  readonly cases?: string;
  readonly seed?: string;
  readonly microscope?: true;
  readonly out: string;
  /** Milliseconds. */
  readonly budget?: number;
  readonly faults?: readonly FaultKind[] | "all";
  readonly nodes?: OrList<number>;
  readonly failFast?: true;
  readonly keep?: true;
  readonly workers?: number;
  readonly queue?: string;
  /** Settings as JSON. */
  readonly with?: string;
  readonly log?: true;
  readonly trace?: true;
  readonly compare?: true;
  readonly rounds?: number;
  readonly mix?: readonly string[];
}

/** Flags of `hearsay run` that do not apply to these commands, or that they define differently. */
const EXCLUDED_RUN_FLAGS = [
  "seed",
  "workers",
  "backend",
  "trials",
  "coverage",
  "maxRounds",
  "minRounds",
  "goal",
  "observe",
];

const flagsOfRun = (): Command["options"] =>
  addScenarioFlags(new Command()).options.filter(
    (each) => !EXCLUDED_RUN_FLAGS.includes(each.attributeName()),
  );

/** Which flags of `hearsay run` a command's help shows. The others work too, but are hidden. */
interface RunFlagsHelp {
  readonly visible: readonly string[];
  /** Descriptions to use instead of those of `run`, by flag name. */
  readonly descriptions: Readonly<Record<string, string>>;
}

/** Adds the flags that a hunt and a replay share, including those of `hearsay run`. */
function addCaseFlags(command: Command, { visible, descriptions }: RunFlagsHelp): Command {
  for (const option of flagsOfRun()) {
    const name = option.attributeName();
    const description = descriptions[name];
    if (description !== undefined) option.description = description;
    command.addOption(option.hideHelp(!visible.includes(name)));
  }
  return addWorkloadFlags(command)
    .option("--with <json>", "set scenario fields that have no flag")
    .option("--keep", "save failing cases; later hunts run them first")
    .option("--microscope", "also write the events of a failure as JSON lines");
}

export function addHuntFlags(command: Command): Command {
  command
    .option("--budget <time>", "how long to search (default: up to 1m)", timeFlag("--budget"))
    .option("--cases <count>", "number of random cases; 0 runs only saved cases")
    .option("--fail-fast", "stop at the first failure")
    .option("--seed <number>", "seed for the search (default: random)")
    .option(
      "--faults <kinds>",
      `faults to inject: all, or any of ${FAULT_KINDS.map(faultName).join(", ")}`,
      kindsFlag,
    );
  return addCaseFlags(command, {
    visible: ["nodes", "set"],
    descriptions: {
      nodes: "cluster sizes to try, e.g. 5, 3..7 or 3,5",
      set: "set a parameter in every case; repeatable",
    },
  })
    .option(
      "--workers <count>",
      "cases to run in parallel (default: one per core)",
      numberFlag("--workers", RUN.workers.range),
    )
    .option(QUEUE_FLAG, "run the hunt on this queue's runners");
}

export function addReplayFlags(command: Command): Command {
  command
    .option("--log", "print the nodes' log output")
    .option("--trace", "print all events: messages, views, faults and log")
    .option("--seed <number>", `seed for the trial (default: ${RUN.seed.default})`);
  return addCaseFlags(command, {
    visible: ["nodes", "set", ...FAULT_FLAGS],
    descriptions: { nodes: "cluster size" },
  })
    .option("--mix <program>", "run another program on some nodes, as in hearsay run", appendFlag)
    .option(
      "--rounds <count>",
      "run exactly this many rounds, without liveness checks",
      numberFlag("--rounds", STOP.maxRounds.range),
    )
    .option("--compare", "run the case again, and compare the final states");
}

export function addCheckFlags(command: Command): Command {
  return command
    .option("--cases <count>", `number of random cases (default: ${MILD_CASES})`)
    .option("--seed <number>", "seed of the first case (default: random)")
    .option(
      "--microscope",
      "write a page with every message of the case that violates an invariant",
    );
}

function kindsFlag(text: string): NonNullable<CheckFlags["faults"]> {
  return text === "all"
    ? text
    : checkFaultKinds(
        "--faults",
        text.split(",").map((kind) => kind.trim()),
      );
}

/** @throws InputError if a flag schedules a fault. A hunt chooses its own faults. */
export function refuseScheduledFaults(flags: CheckFlags): void {
  const given = FAULT_FLAGS.find((name) => name in flags);
  if (given === undefined) return;
  throw new InputError(
    `--${given} only applies to hearsay replay; use hunt --faults to choose the kinds of random faults`,
  );
}

/** Parses --cases. A hunt passes a `min` of 0, because `--cases 0` runs only its saved failing cases. */
export const casesOf = ({ cases }: CheckFlags, min = 1): number | undefined =>
  cases === undefined ? undefined : checkNumber("--cases", cases, { ...CASES_RANGE, min });

/** Parses the --seed of a search. The default comes from the clock. */
export function seedOf({ seed }: CheckFlags, { now }: Context): number {
  const byTime = Math.floor(now().getTime() / 1000) % SEED_MAX;
  return checkNumber("--seed", seed ?? byTime, { min: 0, max: SEED_MAX, integer: true });
}

/** Parses the --seed of a replay. It has the default of `hearsay run`, so that the same flags give the same trial. */
export const replaySeedOf = ({ seed }: CheckFlags): number =>
  checkNumber("--seed", seed ?? RUN.seed.default, RUN.seed.range);
