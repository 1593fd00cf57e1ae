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
  /**
   * hearsay searches the raw text of the files for each key, and stops at a mention that it did not parse. This flag
   * exempts a key that also occurs in much unrelated text, such as "dev".
   */
  readonly isCommon?: true;
}

/**
 * @param form the type of the value: "whole" is a whole number, and "switch" is `ON` or `OFF`
 * @param byDefault the value to assume if the configuration does not set the key
 */
const premise = (key: string, form: Form, byDefault: number, effect: string): Premise => ({
  key,
  form,
  byDefault,
  effect,
  // It is acceptable for only some servers to set the key.
  isPartial: true,
});

const ON = 1;
const OFF = 0;

const DETECTOR = "the failure detector differs from the model's";

export const PREMISES: Readonly<Record<Family, readonly Premise[]>> = {
  redis: [
    {
      ...premise("cluster-enabled", "switch", ON, "this server is not in a cluster"),
      isCommon: true,
    },
    premise(
      "cluster-replica-no-failover",
      "switch",
      OFF,
      "no replica replaces a master that crashed",
    ),
    {
      // A replica stands for election only while its data is at most `factor` node timeouts old; 0 means no limit.
      // It retries a lost election after four timeouts, so a retry needs a factor of at least 5.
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
      OFF,
      "the member starts a cluster of its own, without the others",
    ),
  ],
  consul: [
    {
      ...premise("dev", "switch", OFF, "the agent uses the short timers of development mode"),
      // Only the top-level name counts, and not a nested key such as "profiles.dev".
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
