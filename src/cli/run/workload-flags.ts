/** The workload flags. --rate, --time-limit and --topology are shorthands for `--set`. */
import type { Command } from "commander";
import { InputError } from "../../shared/errors.js";
import type { WorkloadChoice } from "../../optional/own-code/run/own-workload.js";
import { appendFlag } from "../frame/flags.js";

export interface WorkloadFlags {
  readonly workload?: string;
  readonly arg?: readonly string[];
  readonly log?: true;
  readonly rate?: string;
  readonly timeLimit?: string;
  readonly topology?: string;
}

const SET_SHORTHANDS = ["rate", "timeLimit", "topology"] as const;

export const WORKLOAD_FLAGS = "--workload --rate --time-limit --topology --arg";

export function addWorkloadFlags(command: Command): Command {
  return command
    .option("--workload <name>", "run and check a client workload: broadcast, lin-kv ...")
    .option("--rate <count>", "workload: operations per second (default: 20)")
    .option("--time-limit <time>", "workload: duration (default: 20s)")
    .option("--topology <name>", "broadcast: grid, line, total, tree2, tree3, tree4")
    .option("--arg <text>", "workload: argument for the program; repeatable", appendFlag);
}

export function workloadChoice({ workload, arg, log }: WorkloadFlags): WorkloadChoice | undefined {
  if (workload !== undefined) return { name: workload, args: arg, logs: log };
  if (arg !== undefined) throw new InputError("--arg requires --workload");
  return undefined;
}

/** Converts --rate, --time-limit and --topology to values of `--set`, such as "rate=100". */
export function loadAssignments(flags: WorkloadFlags): string[] {
  return SET_SHORTHANDS.flatMap((name) =>
    flags[name] === undefined ? [] : `${name}=${flags[name]}`,
  );
}

/** Converts the workload flags back to arguments, to pass them on to another command. */
export function workloadArguments(flags: WorkloadFlags): string[] {
  return [
    ...(flags.workload === undefined ? [] : ["--workload", flags.workload]),
    ...(flags.arg ?? []).map((text) => `--arg=${text}`),
    ...loadAssignments(flags).flatMap((text) => ["--set", text]),
  ];
}
