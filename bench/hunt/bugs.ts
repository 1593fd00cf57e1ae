/**
 * The bugs with which the hunt is measured: twelve switches in the nodes of this folder, and two bugs of libraries.
 * The twelve were chosen before the first hunt. Do not make one easier to find: improve the search instead.
 */

export interface Bug {
  /** From the top of the repository. */
  readonly file: string;
  /** For one of the twelve: `--set NAME=1` turns it on. */
  readonly name: string;
  /** The property that the schedule violates. A hunt may violate another one. */
  readonly law: string;
  /** Flags of `run` that were written by hand, after `PROOF_FLAGS`. Without the switch they violate no property. */
  readonly schedule: string;
}

export const PROOF_FLAGS = "--seed 1 --latency 10ms";

export const RAFT = "bench/hunt/raft.node.ts";
export const SWIM = "bench/hunt/swim.node.ts";
export const CRDT = "bench/hunt/crdt.node.ts";

export const BUGS: readonly Bug[] = [
  // A vote is not on the disk. Ongaro's dissertation (2014), "Persisted state and server restarts".
  // Node 1 votes for node 2, restarts, and votes for node 0 in the same term.
  {
    file: RAFT,
    name: "voteNotStored",
    law: "a term has one leader",
    schedule:
      "--nodes 3 --partition 0@1ms..2450ms --crash 1@2350ms..2450ms --partition 2@2350ms..5s",
  },
  // A candidate counts answers, not voters. ktoso/akka-raft#45 and xnnyygn/xraft#27.
  // Two of five nodes elect a leader of their own.
  {
    file: RAFT,
    name: "voteCountedTwice",
    law: "a term has one leader",
    schedule: "--nodes 5 --partition 0..1@1ms..5s --duplicate 90%@1ms..5s",
  },
  // A leader commits an entry of an earlier term once a majority has it. The dissertation, "Committing entries from
  // previous terms". Nodes 0 and 1 lead in turn, and each is cut off before an entry of its own term has left.
  {
    file: RAFT,
    name: "earlierTermCommitted",
    law: "a leader has all committed commands",
    schedule: "--nodes 3 --partition 0@3s..4200ms --partition 1@4200ms..6s --partition 0@6s..12s",
  },
  // A follower drops all after the entries of a message, also without a conflict. Gjengset, Students' Guide to Raft.
  // One heartbeat arrives after later ones.
  {
    file: RAFT,
    name: "oldAppendTruncates",
    law: "a majority stores each committed command",
    schedule: "--nodes 3 --slow 0:500ms@3550ms..3650ms",
  },
  // A leader serves reads on a lease that counts its own ticks. etcd's raft.go warns of this at ReadOnlyLeaseBased.
  // The ticks stand still while the others elect a leader.
  {
    file: RAFT,
    name: "leaseInTicks",
    law: "a read returns all that was committed before it",
    schedule: "--nodes 3 --pause 0@5s..10s",
  },
  // After a restart a node has its old incarnation, and does not compare the metadata. memberlist does, in aliveNode.
  // The restart is so quick that no node suspects it.
  {
    file: SWIM,
    name: "incarnationReused",
    law: "all have the metadata of those that they hold alive",
    schedule: "--nodes 3 --crash 1@5100ms..5200ms",
  },
  // No node sends to one that it holds dead. hashicorp/memberlist#222 and uber-node/ringpop-node#42.
  // Each side of a partition gives the other one up.
  {
    file: SWIM,
    name: "deadNotContacted",
    law: "all know who is up",
    schedule: "--nodes 3 --partition 0@5s..20s",
  },
  // The timer of a refuted suspicion ends the next one. memberlist prevents it with changeTime, in suspectNode.
  // Node 0 is deaf twice, and refutes in between.
  {
    file: SWIM,
    name: "oldTimerKills",
    law: "a suspect has the whole timeout to refute",
    schedule: "--nodes 3 --cut 0:in@5s..7500ms --cut 0:in@8s..12s",
  },
  // A node that has lost its disk counts from 1 again, as the same actor. basho/riak_kv#679.
  // Node 1 edits before a repair brings its old edits back.
  {
    file: CRDT,
    name: "dotReused",
    law: "all have the same final state",
    schedule: "--nodes 3 --wipe 1@15s..16s --partition 1@16s..30s",
  },
  // A write has the time of the wall clock, even if its node has seen a later one. Kingsbury, The trouble with timestamps.
  {
    file: CRDT,
    name: "wallClockStamp",
    law: "a node reads its own write",
    schedule: "--nodes 3 --skew 1:-5s@3s..6s",
  },
  // A version vector jumps over a lost edit, so no repair brings it. ALGORITHM.md of quickwit-oss/chitchat has the rule.
  {
    file: CRDT,
    name: "gapSkipped",
    law: "all have the same final state",
    schedule: "--nodes 3 --lossy 50%@2s..20s",
  },
  // A remove that arrives before its add is forgotten. alex-shapiro/ditto#98.
  // Node 2 misses an add, and its next two requests for a repair are lost.
  {
    file: CRDT,
    name: "removeBeforeAdd",
    law: "all have the same final state",
    schedule:
      "--nodes 3 --cut 2:in@16050ms..16150ms --cut 2:out@16350ms..16450ms --cut 2:out@18350ms..18450ms",
  },
];

/** They need the packages of docs/nodes. */
export const LIBRARY_BUGS: readonly Bug[] = [
  {
    file: "docs/nodes/chain.node.ts",
    name: "gossipsub",
    law: "every node hears every other",
    schedule: "--nodes 2 --crash 1@4200ms..5200ms",
  },
  {
    file: "docs/nodes/liferaft.node.ts",
    name: "liferaft",
    law: "an index has one committed command",
    schedule: "--nodes 3 --partition 0@5s..9s",
  },
];

/** A bug that a library has fixed. `--set fixed=1` selects the version with the fix. */
export interface FixedBug {
  /** Its node is docs/library-bugs/NAME.node.ts. */
  readonly name: string;
  /** In the package.json of that folder, its versions are ALIAS-bug and ALIAS-fixed. The default is `name`. */
  readonly alias?: string;
  /** Matches the violated property, or the error that kills a node. Any other failure is not this bug. */
  readonly symptom: RegExp;
}

export const FIXED_FOLDER = "docs/library-bugs";

/** The faults and verdicts of the hunt were built with the first five in mind. The others were chosen afterwards. */
export const FIXED_BUGS: readonly FixedBug[] = [
  { name: "aedes", symptom: /every publish completes/ },
  { name: "mqtt-keepalive", alias: "mqtt-5", symptom: /all are connected/ },
  { name: "sharedb", symptom: /all have the same count/ },
  { name: "socket-io", alias: "socket.io-client", symptom: /every request is answered/ },
  { name: "write-file-atomic", symptom: /SyntaxError.*JSON/ },
  { name: "eventsource", symptom: /no event arrives twice/ },
  { name: "graphql-ws", symptom: /every subscriber hears/ },
  { name: "mqtt-subscribe", alias: "mqtt-2", symptom: /every subscription works/ },
  { name: "ndjson", symptom: /records arrive unchanged/ },
  { name: "nedb", symptom: /old records survive/ },
];
