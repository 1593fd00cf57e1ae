/** The flags of `hearsay advise`, as its parser returns them. */
import type { RecordFlags } from "../../../cli/frame/command.js";

export const SYSTEMS = ["consul", "redis", "valkey", "etcd", "cassandra"] as const;
/** The part of Consul to advise on: its LAN or WAN gossip pool, or its servers' Raft elections. */
export const POOLS = ["lan", "wan", "raft"] as const;
/** Where a Redis replica runs: apart from its master, or together with it. */
export const PLACEMENTS = ["apart", "together"] as const;

export interface AdviseFlags extends RecordFlags {
  readonly nodes?: number;
  /** Goals such as "allKnow <= 12 s". */
  readonly goal?: readonly string[];
  /** The longest process pause that a node must survive, in ms. */
  readonly longestPause?: number;
  /** The path of a file of measured process pauses, or "-" for stdin. */
  readonly stalls?: string;
  /** The period that the `stalls` file covers, in ms. */
  readonly stallsOver?: number;
  readonly zones?: number;
  readonly hosts?: number;
  readonly placement?: (typeof PLACEMENTS)[number];
  readonly system?: (typeof SYSTEMS)[number];
  readonly pool?: (typeof POOLS)[number];
  /** Redis replicas per master. */
  readonly replicas?: number;
  /** Values for placeholders in the configuration, each as NAME=VALUE. */
  readonly env?: readonly string[];
  /** Overrides of configuration keys, each as KEY=VALUE. */
  readonly set?: readonly string[];
  /** Configuration lines to skip, each as FILE:LINE. */
  readonly ignore?: readonly string[];
  readonly trials?: number;
  readonly seed: number;
  /** The time limit of the search for better settings, in ms. */
  readonly budget: number;
  /** Set to only check the current settings, without searching for better ones. */
  readonly check?: true;
}
