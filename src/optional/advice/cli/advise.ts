/**
 * Implements `hearsay advise`: reads the configuration of a real cluster, simulates it, and proposes a change that
 * meets the user's goals. File names and host addresses are printed, but never stored.
 */
import { advise } from "../study/advise.js";
import { layoutOf, lossesOf, nodesOf } from "../study/layout.js";
import { patchPathsOf } from "../study/patch.js";
import type { Configuration } from "../study/read/configuration.js";
import { CONFIG_BYTES_MAX } from "../study/read/files.js";
import { readConfiguration, type Input } from "../study/read/index.js";
import { readStalls, STALLS_BYTES_MAX, type Stalls } from "../study/stalls/stalls.js";
import type { Machines } from "../study/outages.js";
import { findProtocol } from "../../../protocols/registry.js";
import type { AdviceRecord } from "../records/record.js";
import { commandText } from "../../../report/command-text.js";
import { adviceContent } from "../report/document.js";
import { renderTerminal } from "../../../report/formats/terminal.js";
import { InputError } from "../../../shared/errors.js";
import { pathLabel, readTextFile, readTextStream } from "../../../shared/text/file.js";
import type { Context } from "../../../cli/frame/context.js";
import { recordHead, recordResult, recordTargets } from "../../../cli/frame/record.js";
import type { Result } from "../../../cli/frame/result.js";
import { EXIT } from "../../../cli/terminal/exit.js";
import type { AdviseFlags } from "./flags.js";

const DAY_MS = 86_400_000;

const EXITS: Readonly<Record<AdviceRecord["outcome"], number>> = {
  met: EXIT.fine,
  changed: EXIT.fine,
  missed: EXIT.failed,
  impossible: EXIT.failed,
  undecided: EXIT.undecided,
};

export async function runAdvise(
  paths: readonly string[],
  flags: AdviseFlags,
  context: Context,
): Promise<Result> {
  const { goal: goals = [], longestPause: pauseMs, trials, seed } = flags;
  const env = variablesOf(flags.env ?? []);
  const stalls = await stallsOf(flags, paths);
  const inputs = await Promise.all(paths.map(inputOf));
  const asksForRaft = hasRaftGoal(goals);
  const configuration = readConfiguration(inputs, { ...flags, env, asksForRaft });
  const machines = machinesOf(flags, configuration);
  const hasGoal = goals.length > 0 || pauseMs !== undefined || stalls !== undefined;
  if (flags.check === true && !hasGoal && machines.layout === undefined) {
    throw new InputError(
      "--check requires --goal, --longest-pause or --stalls, or the whole output of CLUSTER NODES with the real address of each node",
    );
  }
  const targets = recordTargets(
    "advise",
    `${configuration.preset}-${configuration.size?.nodes}`,
    flags,
  );
  const findings = await context.watch(({ progress, signal }) =>
    advise(
      { configuration, goals, pauseMs, stalls, machines, trials, seed },
      {
        searches: flags.check !== true,
        budgetMs: flags.budget,
        signal,
        onProgress: (text, step, steps) => progress.step(text, step, steps),
      },
    ),
  );
  // `true` sets the status to "complete". After an interrupt, `findings.status` overwrites it with "partial".
  const head = await recordHead("advise", true, context);
  const record: AdviceRecord = { ...head, command: commandOf(flags), ...findings };
  // Only the terminal shows these: the files read, the paths for applying the proposed diff, and the nodes' addresses.
  const files = configuration.files.map(({ path }) => pathLabel(path));
  const patch = patchPathsOf(configuration.files, record.change?.diff ?? []);
  const addresses = nodesOf(configuration);
  // With --check, a host whose loss stops a shard or the cluster counts as a missed goal.
  const isAtRisk = flags.check === true && (record.hosts?.risks.length ?? 0) > 0;
  return {
    ...recordResult(record, targets, () => adviceContent([record]), context.stdout),
    summary: () =>
      renderTerminal(adviceContent([record], { files, patch, addresses }), context.stdout),
    exit:
      record.status === "partial" ? EXIT.interrupted : EXITS[isAtRisk ? "missed" : record.outcome],
  };
}

/** Whether a goal uses a measure that only Raft has. For Consul, the advice is then about its servers' elections. */
function hasRaftGoal(goals: readonly string[]): boolean {
  const measureNamesOf = (id: string): string[] => Object.keys(findProtocol(id)!.measures!.named!);
  const raftOnly = measureNamesOf("raft-gossip").filter(
    (name) => !measureNamesOf("swim-lifeguard").includes(name),
  );
  return goals.some((goal) => goal.split(/\W+/).some((word) => raftOnly.includes(word)));
}

/** The placement of the nodes. The default is three zones, as in most cloud regions, or one if nodes share hosts. */
function machinesOf(
  { zones, hosts, placement }: AdviseFlags,
  configuration: Configuration,
): Machines {
  // The layout lists each Redis shard's master and replicas, with their hosts. It is undefined unless the input has
  // the whole output of the Redis command CLUSTER NODES.
  const layout = layoutOf(configuration);
  // Each entry of `lossesOf` describes the loss of one host, with the number of nodes on it.
  const sharesHosts = hosts !== undefined || lossesOf(layout ?? []).some(({ nodes }) => nodes > 1);
  const defaultZones = sharesHosts ? 1 : Math.min(3, configuration.size?.nodes ?? 3);
  return { zones: zones ?? defaultZones, hosts, placement, layout };
}

/** Reads the --stalls file: the process pauses that the user has measured over the period --stalls-over. */
async function stallsOf(
  { stalls: path, stallsOver }: AdviseFlags,
  paths: readonly string[],
): Promise<Stalls | undefined> {
  if (path === undefined && stallsOver === undefined) return undefined;
  if (path === undefined) throw new InputError("--stalls-over requires --stalls FILE");
  if (stallsOver === undefined) {
    throw new InputError(
      "--stalls requires the period that the file covers, such as --stalls-over 7d; for /metrics output, use the process's uptime",
    );
  }
  const limits = { bytesMax: STALLS_BYTES_MAX };
  if (path !== "-") return readStalls(pathLabel(path), readTextFile(path, limits), stallsOver);
  if (paths.includes("-"))
    throw new InputError("the configuration and --stalls cannot both be read from stdin");
  return readStalls("stdin", await readTextStream(process.stdin, limits), stallsOver);
}

async function inputOf(path: string): Promise<Input> {
  if (path !== "-") return path;
  return {
    name: "stdin",
    text: await readTextStream(process.stdin, { bytesMax: CONFIG_BYTES_MAX }),
  };
}

/** Parses the values of --env. They may be secrets, so the error does not repeat them. */
function variablesOf(given: readonly string[]): Map<string, string> {
  return new Map(
    given.map((text) => {
      // A leading dot is dropped, so that a name can be copied from a Helm template: ".Values.port=2379".
      const [, name, value] = /^\.?([\w.]+)=([^]*)$/.exec(text) ?? [];
      if (name === undefined) throw new InputError("--env must be NAME=VALUE");
      return [name, value!];
    }),
  );
}

/** The command line to store in the record, with placeholders instead of paths and possibly secret values. */
function commandOf(flags: AdviseFlags): string {
  const { nodes, system, pool, replicas, trials, seed, goal = [], longestPause, check } = flags;
  const valueByFlag = {
    nodes,
    system,
    pool,
    replicas,
    trials,
    seed: seed === 1 ? undefined : seed,
    "longest-pause": longestPause && `${longestPause / 1000}s`,
    stalls: flags.stalls && "FILE",
    "stalls-over": flags.stallsOver && periodText(flags.stallsOver),
    zones: flags.zones,
    hosts: flags.hosts,
    placement: flags.placement,
    env: flags.env && "NAME=VALUE",
    set: flags.set && "KEY=VALUE",
    ignore: flags.ignore && "FILE:LINE",
  };
  return commandText([
    "advise",
    "CONFIG",
    ...Object.entries(valueByFlag).flatMap(([name, value]) =>
      value === undefined ? [] : [`--${name}`, String(value)],
    ),
    ...goal.flatMap((text) => ["--goal", text]),
    ...(check === true ? ["--check"] : []),
  ]);
}

/** A period in whole days if possible ("7d"), or else in seconds ("90s"). */
function periodText(ms: number): string {
  return ms % DAY_MS === 0 ? `${ms / DAY_MS}d` : `${ms / 1000}s`;
}
