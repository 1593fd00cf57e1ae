/** `hearsay advise`: flags and help. The work is in advise.ts. */
import { Option } from "commander";
import { checkChoice, shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { quantityIn } from "../../../shared/units.js";
import { RECORD_FLAGS, type CommandDefinition } from "../../../cli/frame/command.js";
import { appendFlag, numberFlag, seedFlag, timeFlag } from "../../../cli/frame/flags.js";
import { PLACEMENTS, POOLS, SYSTEMS, type AdviseFlags } from "./flags.js";

const HELP = `
CONFIG is a configuration file or folder for Consul, Redis, Valkey, etcd or
Cassandra. It can also be a Kubernetes or Compose file, a systemd unit, an env
file, redis-cli output, or "-" for stdin. hearsay never modifies your files,
and never prints or stores their secrets.

A goal can use allKnow, promotedFirst (Redis), leaderlessMs (etcd, Consul's
servers), needlessPerWeek (with --stalls), or any other measure of hearsay run.

Exit codes:
  0  your settings meet the goals, or the proposed change does
  1  no valid values meet them; with --check: your settings miss a goal,
     or the loss of one host in CLUSTER NODES stops a shard or the cluster
  3  undecided: use more --trials or a longer --budget

Examples:
  hearsay advise /etc/consul.d --nodes 800 --goal "allKnow <= 12 s" \\
    --longest-pause 8s
  hearsay advise redis.conf --nodes 12 --goal "promotedFirst <= 10 s" --check
  (redis-cli config get 'cluster-*'; redis-cli cluster nodes) |
    hearsay advise - --check
  hearsay advise etcd.yaml --nodes 3 --stalls metrics.txt --stalls-over 7d
`;

function pauseFlag(text: string): number {
  const ms = quantityIn("ms", text) ?? 0;
  if (ms >= 1 && ms <= 3_600_000) return Math.round(ms);
  throw new InputError(
    `--longest-pause must be a time from 1ms to 1h, e.g. 8s, got ${shown(text)}`,
  );
}

function stallsOverFlag(text: string): number {
  const ms = quantityIn("ms", text) ?? 0;
  if (ms >= 1000 && ms <= 3650 * 86_400_000) return ms;
  throw new InputError(
    `--stalls-over must be a time from 1s to 3650d, e.g. 12h or 7d, got ${shown(text)}`,
  );
}

const integerFlag = (flag: string, min: number, max: number): ((text: string) => number) =>
  numberFlag(flag, { min, max, integer: true });

export const adviseCommand: CommandDefinition = {
  name: "advise",
  summary: "read your cluster's configuration, and propose a change",
  description:
    "Read a cluster's configuration. Report the crash detection time, the risk of false alarms from pauses, the effect of losing a zone, and the smallest change that meets your goals.",
  flags: (command) =>
    command
      .argument("<config...>", "files or folders; later ones override earlier ones")
      .option(
        "--nodes <count>",
        "cluster size, if the files do not specify it",
        integerFlag("--nodes", 1, 1e9),
      )
      .option("--goal <text>", 'a goal, e.g. "allKnow <= 12 s"; repeatable', appendFlag)
      .option(
        "--longest-pause <time>",
        "longest pause that a node must survive, e.g. 8s",
        pauseFlag,
      )
      .option(
        "--stalls <file>",
        "measured stalls: a column of durations, or a Prometheus histogram",
      )
      .option(
        "--stalls-over <time>",
        "period covered by the --stalls file, e.g. 7d",
        stallsOverFlag,
      )
      .option("--zones <count>", "number of zones (default: 3)", integerFlag("--zones", 1, 1e9))
      .option(
        "--hosts <count>",
        "number of hosts, if nodes share them",
        integerFlag("--hosts", 1, 1e9),
      )
      .option(
        "--placement <name>",
        "Redis: place replicas apart from their master (default), or together",
        (text) => checkChoice("--placement", text.toLowerCase(), PLACEMENTS),
      )
      .option("--check", "only check your settings; exit 1 if they miss a goal")
      .option("--system <name>", SYSTEMS.join(", "), (text) =>
        checkChoice("--system", text.toLowerCase(), SYSTEMS),
      )
      .option("--pool <name>", "Consul: lan, wan, or raft for the servers' elections", (text) =>
        checkChoice("--pool", text.toLowerCase(), POOLS),
      )
      .option("--replicas <count>", "Redis: replicas per master", integerFlag("--replicas", 0, 15))
      .option("--env <name=value>", "fill in a placeholder; repeatable", appendFlag)
      .option("--set <key=value>", "override a configuration key; repeatable", appendFlag)
      .option(
        "--ignore <file:line>",
        "skip a line that does not affect the cluster; repeatable",
        appendFlag,
      )
      .option(
        "--trials <count>",
        "number of crash trials; other trials scale with it (default: 30, fewer in large clusters)",
        integerFlag("--trials", 2, 1000),
      )
      .option("--seed <number>", "seed of the first trial", seedFlag, 1)
      .addOption(
        new Option("--budget <time>", "time limit for the search")
          .argParser(timeFlag("--budget"))
          .default(300_000, "5m"),
      ),
  common: RECORD_FLAGS,
  help: HELP,
  run: async (context, paths: readonly string[], flags: AdviseFlags) =>
    (await import("./advise.js")).runAdvise(paths, flags, context),
};
