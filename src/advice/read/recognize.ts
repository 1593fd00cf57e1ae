/** Detects which system a configuration belongs to, based on its keys. */
import { InputError } from "../../shared/errors.js";
import { pathLabel } from "../../shared/text/file.js";
import { listInWords } from "../../shared/words.js";
import { findOutsideComments } from "./comments.js";
import { MASTER, REPLICA } from "./redis.js";
import { Text, type Entry, type SourceFile } from "./text.js";

const FAMILIES = ["consul", "redis", "etcd", "cassandra"] as const;
/** A supported system. Valkey belongs to "redis". */
export type Family = (typeof FAMILIES)[number];

/** How to get a running server's configuration in a form that hearsay can read. */
export const ASK: Readonly<Record<Family, string>> = {
  consul: "pass the files in the agent's -config-dir",
  redis: "pass the output of: redis-cli config get 'cluster-*'",
  etcd: "pass etcd's env file and the output of: ps -o args= -C etcd",
  cassandra: "pass the cassandra.yaml of a running node",
};

/** An embedded string is parsed as configuration only if it contains one of these words. */
export const MENTION =
  /\b(?:gossip_[lw]an|retry_join|bootstrap_expect|raft_(?:multiplier|prevote)|cluster-(?:enabled|node-timeout|message-gossip-perc|ping-interval|replica|slave)|cluster create|heartbeat-interval|election-timeout|initial-cluster|listen-client-urls|pre-vote|force-new-cluster|etcd-arg|cluster-init(?=:? *true)|ETCD_[A-Z_]{1,60}=|phi_convict_threshold|seed_provider|Dcassandra\.|(?:redis|valkey)-server |consul agent|etcd\s+(?:\\\s+)?--)|"encrypt"|^[ \t]*encrypt[ \t]*=/im;

/** Consul fields that contain free-form user text. */
export const FREE_FIELD = /^(?:node_meta|watches|checks?|services?\.(?:meta|tags|checks?))$/;
export const UNINTERPRETED = "Consul does not read this text as a setting";

/** Keys and flags of k3s and RKE2, which run an etcd of their own. */
const K3S =
  /^(?:cluster-init|tls-san|write-kubeconfig-mode)$|(?:^|\.)etcd-(?:arg\+?|expose-metrics|snapshot-(?:retention|schedule-cron))$/;

/**
 * For each system: the dotted key paths that are unique to it, and the names of its programs and images. For Redis,
 * `programs` also has common directives, which show a server but not a cluster.
 */
const MARKS: Readonly<Record<Family, { keys: RegExp; programs: RegExp }>> = {
  consul: {
    keys: /(?:^|\.)gossip_[lw]an(?:\.|$)|^(?:(?:retry|start)[_-]join(?:[_-]wan)?|bootstrap[_-]expect|(?:primary_)?datacenter|encrypt|client_addr|ui_config|auto_encrypt)$|raft_multiplier$/,
    programs: /^consul$/,
  },
  redis: {
    keys: new RegExp(
      `(?:^|\\.)(?:cluster-(?:enabled|node-timeout|config-file|(?:replica|slave)-no-failover|message-gossip-perc|announce-ip)|cluster_known_nodes|(?:REDIS|VALKEY)_NODES|(?:redis|valkey)_cluster_node_timeout|${MASTER}|${REPLICA})$`,
    ),
    programs:
      /^(?:redis|valkey)(?:-server|-cluster|-stack-server)?$|^(?:appendonly|requirepass|maxmemory|dbfilename)$/,
  },
  etcd: {
    keys: /(?:^|\.)(?:(?:ETCD_)?(?:heartbeat.interval|election.timeout|initial.cluster(?:.state|.token)?|(?:listen|advertise).(?:client|peer).urls)|ETCD_(?:NAME|DATA_DIR|PRE_VOTE|CONFIG_FILE))$/i,
    programs: /^(?:embedded )?etcd$/,
  },
  cassandra: {
    keys: /(?:^|\.)(?:(?:cassandra_)?phi_convict_threshold|seed_provider|endpoint_snitch|commitlog_sync|CASSANDRA_SEEDS)$/,
    programs: /^cassandra$/,
  },
};

/** Matches the body of an HCL block, with up to two levels of nested blocks. */
const NESTED = String.raw`(?:[^{}]|\{(?:[^{}]|\{[^{}]{0,999}\}){0,999}\}){0,2000}`;
/** Unsupported systems: a pattern for the start of a line, and the scenario that runs their model ("" if none). */
const UNSUPPORTED: readonly (readonly [name: string, line: string, scenario: string])[] = [
  ["Scylla", "(?:api_port|developer_mode|failure_detector_timeout_in_ms|api_ui_dir):", ""],
  ["Nomad", String.raw`(?:server|client)\s*\{${NESTED}\benabled\s*=`, "serf-lan"],
  ["Mimir", "(?:mimir|blocks_storage|store_gateway|multitenancy_enabled):", "mimir"],
  [
    "Tempo",
    String.raw`(?:tempo|metrics_generator):|storage:\s+trace:|receivers:\s+(?:otlp|jaeger|zipkin):`,
    "tempo",
  ],
  ["Loki", "(?:loki|auth_enabled|schema_config|chunk_store_config):", "loki"],
  ["Loki, Mimir or Tempo", "memberlist:", "ring-kv"],
  [
    "Alertmanager",
    String.raw`(?:[^#\s][^#\n]*)?--cluster\.(?:peer|listen-address|gossip-interval)|group_wait:`,
    "alertmanager-ha",
  ],
  [
    "CometBFT",
    String.raw`(?:timeout_propose|timeout_commit|moniker|persistent_peers)\s*=`,
    "cometbft",
  ],
  ["Quickwit", String.raw`"?(?:gossip_interval_ms|peer_seeds|metastore_uri)"?\s*[:=]`, "chitchat"],
];

/** Whether the entry is a "mark": a key that only this system has. */
export function isMark(family: Family, { origin, name }: Entry): boolean {
  if (origin === "program" || !MARKS[family].keys.test(name)) return false;
  // With underscores, these two keys in a file belong to other programs.
  return origin !== "file" || !/(?<!etcd.)(?:heartbeat_interval|election_timeout)$/.test(name);
}

/** Whether the entry names the system's program or image, or is a common directive of redis.conf. */
export function isProgram(family: Family, { origin, syntax, name }: Entry): boolean {
  return (origin === "program" || syntax === "directive") && MARKS[family].programs.test(name);
}

/** Finds evidence that etcd is embedded in k3s or RKE2. Returns undefined if an external etcd is used instead. */
export function embeddedIn(entries: readonly Entry[]): Entry | undefined {
  const isExternalEtcd = ({ origin, name, holds, syntax }: Entry): boolean => {
    if (name === "datastore-endpoint") return true;
    if (origin !== "program" || name !== "etcd") return false;
    const isStartedHere = holds === "command";
    const isImage = syntax === "yaml";
    return isStartedHere || isImage;
  };
  return entries.some(isExternalEtcd) ? undefined : entries.find(({ name }) => K3S.test(name));
}

/** Valkey shares its keys with Redis, so look for its name or a Valkey-only key. */
export function isValkey(files: readonly SourceFile[]): boolean {
  const name = /valkey|cluster-message-gossip-perc/gi;
  return files.some(
    (file) => /valkey[^\\/]*$/i.test(file.path) || !findOutsideComments(file, name).next().done,
  );
}

/** An unsupported system that was detected, and the error that says so. */
interface UnsupportedSystem {
  readonly name: string;
  readonly at: Text;
  readonly failure: InputError;
}

/** Detects an unsupported system by matching raw lines, which needs no TOML parser and works on malformed files. */
export function otherSystem(files: readonly SourceFile[]): UnsupportedSystem | undefined {
  for (const [name, line, scenario] of UNSUPPORTED) {
    for (const file of files) {
      const match = new RegExp(`^[ \\t]*(${line})`, "dm").exec(file.text);
      if (match === null) continue;
      return refusal(name, Text.of(file).group(match, 1), scenario);
    }
  }
  return undefined;
}

function refusal(name: string, at: Text, scenario: string): UnsupportedSystem {
  const instead =
    scenario === ""
      ? "it pings each node directly, and hearsay has no model of that"
      : `run its model with: hearsay run ${scenario}`;
  return { name, at, failure: at.failure(`advise does not support ${name}; ${instead}`) };
}

/**
 * Tells Nomad from Consul by its `server` and `client` blocks. Consul has no such blocks, except in its Helm chart,
 * whose keys are in camel case.
 */
function nomadAgent(entries: readonly Entry[]): UnsupportedSystem | undefined {
  const nomadKeys =
    /^(?:server|client)\.(?:bootstrap_expect|server_join|(?:retry|start)_join|raft_\w+|encrypt|servers|node_class)\b/;
  const isAgentFile = entries.some(({ name }) => /^(?:data_dir|datacenter|bind_addr)$/.test(name));
  const isInBlock = ({ name, syntax }: Entry): boolean =>
    /^(?:server|client)\./.test(name) && syntax === "json";
  const entry = entries.find(
    (each) => nomadKeys.test(each.name) || (isAgentFile && isInBlock(each)),
  );
  return entry && refusal("Nomad", entry.key, "serf-lan");
}

/** @throws InputError for an unknown system, an unsupported one, or two systems */
export function familyOf(files: readonly SourceFile[], entries: readonly Entry[]): Family {
  const firstEntryByFamily = (fits: typeof isMark): (readonly [Family, Text])[] =>
    FAMILIES.flatMap((family) => {
      const entry = entries.find((each) => fits(family, each));
      return entry === undefined ? [] : [[family, entry.key] as const];
    });
  const marked = firstEntryByFamily(isMark);
  const unsupported = otherSystem(files) ?? nomadAgent(entries);
  // Scylla shares most keys with Cassandra, and Nomad with Consul.
  const isLookalike = unsupported?.name === "Scylla" || unsupported?.name === "Nomad";
  if (unsupported !== undefined && (marked.length === 0 || isLookalike)) throw unsupported.failure;
  const startsProgram = (family: Family, entry: Entry): boolean =>
    isProgram(family, entry) || (family === "etcd" && entry.name === "cluster-init");
  // Unique keys are the best evidence. Program names count only if there are none.
  const found = marked.length > 0 ? marked : firstEntryByFamily(startsProgram);
  const systems = [
    ...found,
    ...(unsupported === undefined ? [] : [[unsupported.name, unsupported.at] as const]),
  ];
  if (systems.length === 1) return found[0]![0];
  if (systems.length === 0) {
    for (const file of files) {
      const [named] = findOutsideComments(file, new RegExp(MENTION, "gim"));
      if (named === undefined) continue;
      throw Text.of(file).failure(
        "a key is mentioned here in a form that hearsay does not read; name the system with --system, and specify the key with --set",
        named.index,
      );
    }
    throw new InputError(
      `${pathLabel(files[0]!.path)}:1:1: found no Consul, Redis, Valkey, etcd or Cassandra keys; ` +
        "for a file with only defaults, name the system with --system",
    );
  }
  const names = listInWords(systems.map(([name, at]) => `${name} (${at.place})`));
  const [, secondAt] = systems[1]!;
  throw secondAt.failure(`found keys for ${names}; choose one with --system`);
}

/** Whether a key is a variable of an Ansible role. Such names differ from the server's own keys. */
export function isAnsibleVariable(name: string): boolean {
  return /^(?:etcd|redis|valkey|consul|cassandra)_/.test(name);
}
