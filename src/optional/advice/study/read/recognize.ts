/** Detects which system a configuration belongs to, from its entries. */
import { InputError } from "../../../../shared/errors.js";
import { pathLabel } from "../../../../shared/text/file.js";
import { listInWords } from "../../../../shared/words.js";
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

/** Keys and commands of the supported systems. */
const TELLTALE_WORDS = [
  // Consul
  "gossip_[lw]an|retry_join|bootstrap_expect|raft_(?:multiplier|prevote)",
  // Redis
  "cluster-(?:enabled|node-timeout|message-gossip-perc|ping-interval|replica|slave)|cluster create",
  // etcd, also as a part of k3s
  "heartbeat-interval|election-timeout|initial-cluster|listen-client-urls|pre-vote|force-new-cluster",
  "etcd-arg|cluster-init(?=:? *true)|ETCD_[A-Z_]{1,60}=",
  // Cassandra
  String.raw`phi_convict_threshold|seed_provider|Dcassandra\.`,
  // Commands that start a server
  String.raw`(?:redis|valkey)-server |consul agent|etcd\s+(?:\\\s+)?--`,
].join("|");
/** Consul's key "encrypt" is an ordinary word, so it counts only in the form of a JSON or HCL key. */
const ENCRYPT_KEY = String.raw`"encrypt"|^[ \t]*encrypt[ \t]*=`;
/** Matches text that may hold a configuration. A string inside a manifest, for example, is parsed if it matches. */
export const MENTION = new RegExp(String.raw`\b(?:${TELLTALE_WORDS})|${ENCRYPT_KEY}`, "im");

/** Consul fields that contain free-form user text. */
export const FREE_FIELD = /^(?:node_meta|watches|checks?|services?\.(?:meta|tags|checks?))$/;
/** Tells the user why a key that is mentioned in such a field has no effect. */
export const UNINTERPRETED = "Consul does not read this text as a setting";

/** Keys and flags of k3s and RKE2, which run an etcd of their own. */
const K3S =
  /^(?:cluster-init|tls-san|write-kubeconfig-mode)$|(?:^|\.)etcd-(?:arg\+?|expose-metrics|snapshot-(?:retention|schedule-cron))$/;

/**
 * The signs of each system. `marks` matches the dotted key paths that only this system has. In these patterns,
 * `(?:^|\.)` allows parent keys, as in server.gossip_lan, whereas `^` alone requires a key at the top level.
 * `programs` is weaker evidence: the names of its programs and images, and for Redis also common redis.conf keys.
 */
const SIGNS: Readonly<Record<Family, { marks: RegExp; programs: RegExp }>> = {
  consul: {
    marks:
      /(?:^|\.)gossip_[lw]an(?:\.|$)|^(?:(?:retry|start)[_-]join(?:[_-]wan)?|bootstrap[_-]expect|(?:primary_)?datacenter|encrypt|client_addr|ui_config|auto_encrypt)$|raft_multiplier$/,
    programs: /^consul$/,
  },
  redis: {
    marks: new RegExp(
      `(?:^|\\.)(?:cluster-(?:enabled|node-timeout|config-file|(?:replica|slave)-no-failover|message-gossip-perc|announce-ip)|cluster_known_nodes|(?:REDIS|VALKEY)_NODES|(?:redis|valkey)_cluster_node_timeout|${MASTER}|${REPLICA})$`,
    ),
    programs:
      /^(?:redis|valkey)(?:-server|-cluster|-stack-server)?$|^(?:appendonly|requirepass|maxmemory|dbfilename)$/,
  },
  etcd: {
    // A bare "." stands for any separator, so that both election-timeout and ETCD_ELECTION_TIMEOUT match.
    marks:
      /(?:^|\.)(?:(?:ETCD_)?(?:heartbeat.interval|election.timeout|initial.cluster(?:.state|.token)?|(?:listen|advertise).(?:client|peer).urls)|ETCD_(?:NAME|DATA_DIR|PRE_VOTE|CONFIG_FILE))$/i,
    // "embedded etcd" is the parser's name for the etcd that k3s or RKE2 starts.
    programs: /^(?:embedded )?etcd$/,
  },
  cassandra: {
    marks:
      /(?:^|\.)(?:(?:cassandra_)?phi_convict_threshold|seed_provider|endpoint_snitch|commitlog_sync|CASSANDRA_SEEDS)$/,
    programs: /^cassandra$/,
  },
};

/** Matches the body of an HCL block, with up to two levels of nested blocks. */
const NESTED = String.raw`(?:[^{}]|\{(?:[^{}]|\{[^{}]{0,999}\}){0,999}\}){0,2000}`;

interface UnsupportedPattern {
  readonly name: string;
  /** A regular expression for the start of a line that is typical of the system's configuration. */
  readonly line: string;
  /** The built-in scenario that runs the system's model. Only Scylla has none. */
  readonly scenario?: string;
}

const UNSUPPORTED: readonly UnsupportedPattern[] = [
  {
    name: "Scylla",
    line: "(?:api_port|developer_mode|failure_detector_timeout_in_ms|api_ui_dir):",
  },
  {
    name: "Nomad",
    line: String.raw`(?:server|client)\s*\{${NESTED}\benabled\s*=`,
    scenario: "serf-lan",
  },
  {
    name: "Mimir",
    line: "(?:mimir|blocks_storage|store_gateway|multitenancy_enabled):",
    scenario: "mimir",
  },
  {
    name: "Tempo",
    line: String.raw`(?:tempo|metrics_generator):|storage:\s+trace:|receivers:\s+(?:otlp|jaeger|zipkin):`,
    scenario: "tempo",
  },
  {
    name: "Loki",
    line: "(?:loki|auth_enabled|schema_config|chunk_store_config):",
    scenario: "loki",
  },
  { name: "Loki, Mimir or Tempo", line: "memberlist:", scenario: "ring-kv" },
  {
    name: "Alertmanager",
    line: String.raw`(?:[^#\s][^#\n]*)?--cluster\.(?:peer|listen-address|gossip-interval)|group_wait:`,
    scenario: "alertmanager-ha",
  },
  {
    name: "CometBFT",
    line: String.raw`(?:timeout_propose|timeout_commit|moniker|persistent_peers)\s*=`,
    scenario: "cometbft",
  },
  {
    name: "Quickwit",
    line: String.raw`"?(?:gossip_interval_ms|peer_seeds|metastore_uri)"?\s*[:=]`,
    scenario: "chitchat",
  },
];

/** Whether the entry is a "mark": a key that only this system has. */
export function isMark(family: Family, { origin, name }: Entry): boolean {
  if (origin === "program" || !SIGNS[family].marks.test(name)) return false;
  // etcd's own file spells these two keys with dashes. With underscores and no "etcd" in front, they are not etcd's.
  const isOtherProgramsKey =
    origin === "file" && /(?<!etcd.)(?:heartbeat_interval|election_timeout)$/.test(name);
  return !isOtherProgramsKey;
}

/** Whether the entry names the system's program or image, or is a common line ("directive") of redis.conf. */
export function isProgram(family: Family, { origin, syntax, name }: Entry): boolean {
  return (origin === "program" || syntax === "directive") && SIGNS[family].programs.test(name);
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

/** A system that was detected, and the text that revealed it. */
interface Detected<Name = string> {
  readonly name: Name;
  readonly at: Text;
}

/** An unsupported system that was detected, and the error that says so. */
interface UnsupportedSystem extends Detected {
  readonly failure: InputError;
}

/** Detects an unsupported system by matching raw lines, which needs no TOML parser and works on malformed files. */
export function otherSystem(files: readonly SourceFile[]): UnsupportedSystem | undefined {
  for (const { name, line, scenario } of UNSUPPORTED) {
    for (const file of files) {
      const match = new RegExp(`^[ \\t]*(${line})`, "dm").exec(file.text);
      if (match === null) continue;
      return refusal(name, Text.of(file).group(match, 1), scenario);
    }
  }
  return undefined;
}

function refusal(name: string, at: Text, scenario: string | undefined): UnsupportedSystem {
  const instead =
    scenario === undefined
      ? "its nodes ping each other directly, which hearsay does not model"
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
  const byMarks = familiesWith(entries, isMark);
  const unsupported = otherSystem(files) ?? nomadAgent(entries);
  if (unsupported !== undefined) {
    // Scylla shares most keys with Cassandra, and Nomad with Consul, so marks prove nothing in their files.
    const isLookalike = unsupported.name === "Scylla" || unsupported.name === "Nomad";
    if (byMarks.length === 0 || isLookalike) throw unsupported.failure;
  }
  // Marks are the best evidence. Program names count only if there are none.
  const families = byMarks.length > 0 ? byMarks : familiesWith(entries, showsProgram);
  const systems: Detected[] = unsupported === undefined ? families : [...families, unsupported];
  if (systems.length === 0) throw noSystemError(files);
  // A single system is a supported one, because an unsupported one without marks beside it was refused above.
  if (systems.length === 1) return families[0]!.name;
  const names = listInWords(systems.map(({ name, at }) => `${name} (${at.place})`));
  throw systems[1]!.at.failure(`found keys for ${names}; choose one with --system`);
}

/** The families for which some entry is evidence, each with the first such entry. */
function familiesWith(
  entries: readonly Entry[],
  isEvidence: (family: Family, entry: Entry) => boolean,
): Detected<Family>[] {
  return FAMILIES.flatMap((family) => {
    const entry = entries.find((each) => isEvidence(family, each));
    return entry === undefined ? [] : [{ name: family, at: entry.key }];
  });
}

/** Like `isProgram`, but also accepts cluster-init, which makes k3s start its own etcd. */
function showsProgram(family: Family, entry: Entry): boolean {
  return isProgram(family, entry) || (family === "etcd" && entry.name === "cluster-init");
}

/** The error for an input in which no entry belongs to any system. */
function noSystemError(files: readonly SourceFile[]): InputError {
  for (const file of files) {
    const [mention] = findOutsideComments(file, new RegExp(MENTION, "gim"));
    if (mention === undefined) continue;
    return Text.of(file).failure(
      "a key is mentioned here in a form that hearsay does not read; name the system with --system, and specify the key with --set",
      mention.index,
    );
  }
  return new InputError(
    `${pathLabel(files[0]!.path)}:1:1: found no Consul, Redis, Valkey, etcd or Cassandra keys; ` +
      "if you use the default settings, name the system with --system",
  );
}

/** Whether a key is a variable of an Ansible role. Such names differ from the server's own keys. */
export function isAnsibleVariable(name: string): boolean {
  return /^(?:etcd|redis|valkey|consul|cassandra)_/.test(name);
}
