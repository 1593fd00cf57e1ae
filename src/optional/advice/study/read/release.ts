/**
 * Finds out which release of etcd or Consul the input uses, because the defaults depend on it. Most of the differences
 * concern pre-vote, a Raft feature with which a node polls its peers before it starts an election.
 */
import { findOutsideComments } from "./comments.js";
import { embeddedIn, type Family } from "./recognize.js";
import { setText } from "./resolver.js";
import type { Values } from "./rules.js";
import { Text, type Entry, type Note, type SourceFile } from "./text.js";
import type { Variables } from "./values.js";

/** The names of variables and fields whose value is an etcd version. */
const ETCD_VERSION = /etcd[._-]?(?:image[._])?(?:ver|version|tag)$|^spec\.version$/i;

/** The defaults of k3s and RKE2, from `cluster` in k3s's pkg/etcd/etcd.go. */
const EMBEDDED_DEFAULTS = { heartbeatInterval: 500, electionTimeoutMin: 5000 };
/** The first minor version of etcd 3 with pre-votes by default. */
const PRE_VOTE_MINOR = 5;
/** The first minor version of etcd 3 that refuses to start if a key is set by both a flag and a variable. */
const REFUSES_BOTH_MINOR = 4;
/** Stands for etcd 2, and sorts before every minor version of etcd 3. */
const BEFORE_ETCD_3 = -1;
/** Consul added pre-vote and this key in 1.20 (hashicorp/consul, pull request 21758). */
const CONSUL_PRE_VOTE_DISABLED = "raft_prevote_disabled";
const CONSUL_PRE_VOTE_MINOR = 20;

interface Input {
  readonly family: Family;
  /** Whether Consul's Raft is simulated, and not its gossip. */
  readonly isConsulRaft: boolean;
  readonly files: readonly SourceFile[];
  /** The names and values that the parsers found in the files. */
  readonly entries: readonly Entry[];
  readonly variables: Variables;
}

interface EtcdVersion {
  /** The x of 3.x, or `BEFORE_ETCD_3`. */
  readonly minor: number;
  /** Where the input mentions the version. */
  readonly at: Text;
}

export class Release {
  readonly #isEtcd: boolean;
  /** Oldest first. */
  readonly #etcdVersions: readonly EtcdVersion[];
  /** An entry that shows that etcd runs inside k3s or RKE2, if it does. */
  readonly #embeddingEntry: Entry | undefined;
  /** Where the input mentions a Consul release without pre-vote, if it mentions no newer one. */
  readonly #oldConsulMention: Text | undefined;

  constructor(input: Input) {
    this.#isEtcd = input.family === "etcd";
    this.#etcdVersions = this.#isEtcd ? etcdVersions(input) : [];
    this.#embeddingEntry = this.#isEtcd ? embeddedIn(input.entries) : undefined;
    this.#oldConsulMention = input.isConsulRaft ? consulWithoutPreVotes(input.files) : undefined;
  }

  /** Whether this is the etcd embedded in the Kubernetes distribution k3s or RKE2. */
  get isEmbedded(): boolean {
    return this.#embeddingEntry !== undefined;
  }

  /** Whether the system refuses to start if a key is set by both a flag and a variable. */
  get refusesFlagWithVariable(): boolean {
    return this.#isEtcd && !this.#mentionsEtcdBefore(REFUSES_BOTH_MINOR);
  }

  /** The model parameters whose defaults differ in this release. A switch is 0 for off, and 1 for on. */
  get parameterDefaults(): Values {
    return {
      ...(this.#mentionsEtcdBefore(PRE_VOTE_MINOR) && { preVote: 0 }),
      ...(this.isEmbedded && EMBEDDED_DEFAULTS),
    };
  }

  /** The default of a configuration key in this release, or undefined if it is the usual one. */
  keyDefault(key: string): number | undefined {
    return this.#oldConsulMention !== undefined && key === CONSUL_PRE_VOTE_DISABLED ? 1 : undefined;
  }

  /**
   * Tells the user which release's defaults are assumed.
   * @param unset the keys that get their defaults
   * @param stated the values of --set, by key
   * @throws InputError when the input names releases with different defaults
   */
  notes(unset: readonly string[], stated: ReadonlyMap<string, string>): Note[] {
    const notes = this.#etcdNotes(unset);
    const at = this.#oldConsulMention;
    if (at !== undefined && !stated.has(CONSUL_PRE_VOTE_DISABLED)) {
      notes.push({ text: "This Consul release does not support pre-vote.", at });
    }
    return notes;
  }

  #etcdNotes(unset: readonly string[]): Note[] {
    if (this.#embeddingEntry !== undefined) {
      const text = "The defaults are those of k3s and RKE2, with etcd 3.5 or later.";
      return unset.length === 0 ? [] : [{ text, at: this.#embeddingEntry.key }];
    }
    if (!unset.includes("pre-vote")) return [];
    const oldest = this.#etcdVersions[0];
    if (oldest === undefined) {
      const text =
        "hearsay assumes etcd 3.5 or later. For an older release, add --set pre-vote=false.";
      return [{ text }];
    }
    if (oldest.minor >= PRE_VOTE_MINOR) return [];
    const newest = this.#etcdVersions.at(-1)!;
    if (newest.minor < PRE_VOTE_MINOR)
      return [{ text: "pre-vote is off by default in this release.", at: oldest.at }];
    throw oldest.at.failure(
      `pre-vote is off by default in this release, but enabled in the release at ${newest.at.place}; specify it with ${setText("pre-vote")}`,
    );
  }

  #mentionsEtcdBefore(minor: number): boolean {
    return this.#etcdVersions.some((version) => version.minor < minor);
  }
}

/** The etcd versions mentioned in images, downloads or variables, oldest first. */
function etcdVersions({ files, entries, variables }: Input): EtcdVersion[] {
  // Such as etcd:v3.4 or etcd-v3.4.
  const inRawText = files.flatMap((file) =>
    [...findOutsideComments(file, /etcd(?:[\w-]{0,40}:v?|-v)[23]\.\d+\b/g)].map(
      ({ 0: text, index }) => ({ text, at: Text.of(file).slice(index, index + text.length) }),
    ),
  );
  // The value of an image or a version field may be a placeholder, such as etcd:${TAG}, which `variables` fills in.
  const inEntries = entries
    .filter(({ origin, name }) =>
      origin === "program" ? name === "etcd" : ETCD_VERSION.test(name),
    )
    .map((entry) => ({ text: variables.fill(entry)?.text ?? "", at: entry.value }));
  return [...inRawText, ...inEntries]
    .flatMap(({ text, at }) => {
      const [, major, minor] = /(?:^|[:v])([23])\.(\d+)\b/.exec(text) ?? [];
      if (major === undefined) return [];
      return [{ minor: major === "3" ? Number(minor) : BEFORE_ETCD_3, at }];
    })
    .sort((a, b) => a.minor - b.minor);
}

/** The first mention of a Consul image or download, if all of them predate pre-vote. */
function consulWithoutPreVotes(files: readonly SourceFile[]): Text | undefined {
  const mentions = files.flatMap((file) =>
    [...findOutsideComments(file, /\bconsul(?::latest|[:_]1\.(\d+))\b/g)].map(
      ({ 0: text, 1: minor, index }) => ({
        // consul:latest has no minor version.
        isOld: minor !== undefined && Number(minor) < CONSUL_PRE_VOTE_MINOR,
        at: Text.of(file).slice(index, index + text.length),
      }),
    ),
  );
  return mentions.every(({ isOld }) => isOld) ? mentions[0]?.at : undefined;
}
