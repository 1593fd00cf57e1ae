/**
 * Premises are settings that the models do not simulate, and whose non-default values can invalidate the results.
 * Sources: src/config.c in Redis and Valkey, server/embed/config.go in etcd, agent/config/default.go in Consul, and
 * CassandraRelevantProperties.java and FailureDetector.java in Cassandra.
 */
import type { Family } from "./recognize.js";
import type { Wanted } from "./resolver.js";
import type { Form } from "./values.js";

export interface Premise extends Wanted {
  /** Whether the model is valid for this value. If omitted, only the key's default is valid. */
  readonly holds?: (value: number) => boolean;
  /** The effect of an unsupported value, as a clause for the error message. */
  readonly effect: string;
  /** Set if the key's name is too common for the raw text search in guard.ts. */
  readonly isCommon?: true;
}

const premise = (key: string, form: Form, byDefault: number, effect: string): Premise => ({
  key,
  form,
  byDefault,
  effect,
  // It is acceptable for only some servers to set the key.
  isPartial: true,
});

const DETECTOR = "the failure detector differs from the model's";

export const PREMISES: Readonly<Record<Family, readonly Premise[]>> = {
  redis: [
    {
      ...premise("cluster-enabled", "switch", 1, "this server is not in a cluster"),
      isCommon: true,
    },
    premise(
      "cluster-replica-no-failover",
      "switch",
      0,
      "no replica replaces a master that crashed",
    ),
    {
      // A replica retries after four timeouts, unless its data is older than this many timeouts. 0 means no limit.
      ...premise(
        "cluster-replica-validity-factor",
        "whole",
        10,
        "a replica that lost its election may never try again",
      ),
      holds: (factor) => factor === 0 || factor >= 5,
    },
    premise(
      "cluster-ping-interval",
      "whole",
      0,
      "nodes ping at a different interval than in the model",
    ),
    {
      ...premise("hz", "whole", 10, "the cluster's timers run less often than in the model"),
      holds: (hz) => hz >= 10,
      isCommon: true,
    },
  ],
  etcd: [
    premise(
      "force-new-cluster",
      "switch",
      0,
      "the member starts a cluster of its own, without the others",
    ),
  ],
  consul: [
    {
      ...premise("dev", "switch", 0, "the agent uses the short timers of development mode"),
      names: /^dev$/,
      isCommon: true,
    },
  ],
  cassandra: [
    premise("fd_initial_value_ms", "whole", 2000, DETECTOR),
    premise("fd_max_interval_ms", "whole", 2000, DETECTOR),
    premise("max_local_pause_in_ms", "whole", 5000, DETECTOR),
  ],
};
