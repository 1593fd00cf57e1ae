/**
 * Builds the environment from a user's settings (a "spec"): duplicates, partitions, outages, sleep, churn and the
 * transport's limits, such as bandwidth. Times are rounds or, on an event clock, spans with a unit; see duration.ts.
 *
 * A `SettingsReader` returns a setting's checked value or its default. Its `field` names a setting in an error message.
 */
import { basename } from "node:path";
import { InputError } from "../../shared/errors.js";
import { fieldIn, SettingsReader } from "../settings/read.js";
import type { ValuesOf } from "../settings/setting.js";
import { CHURN, ENVIRONMENT } from "../settings/environment.js";
import { effectOf } from "../settings/faults.js";
import { withBatches } from "./batches.js";
import { readChurnTrace } from "./churn-trace.js";
import { dutyCycle } from "./duty-cycle.js";
import { durationText, parseDuration } from "./duration.js";
import {
  outageOf,
  partitionsOf,
  type OutageSpec,
  type PartitionSpec,
  type Surroundings,
} from "./faults.js";
import type { Churn, Duration, Energy, Environment, Outage } from "./network.js";
import { transportOf, type TransportSpec } from "./transport.js";
import { outageText, partitionText } from "./fault-text.js";

/** Settings of a user (src/simulator/settings/environment.ts, docs/simulate/faults-and-links.md). */
export interface EnvironmentSpec extends TransportSpec {
  readonly partitions?: readonly PartitionSpec[] | undefined;
  readonly outages?: readonly OutageSpec[] | undefined;
  readonly churn?: ChurnSpec | undefined;
}

type ChurnSpec = ValuesOf<typeof CHURN>;

/** The settings that are in effect, as the run's record shows them. */
type Description = Record<string, string | number>;

export interface DescribedEnvironment {
  readonly environment: Environment;
  readonly description: Readonly<Description>;
}

/**
 * @param surroundings the network and clock for which the environment is built
 * @throws InputError "environment.FIELD must be …, got …"
 */
export function buildEnvironment(
  spec: EnvironmentSpec,
  surroundings: Surroundings,
): DescribedEnvironment {
  const reader = new SettingsReader(ENVIRONMENT, spec, fieldIn("environment", surroundings));
  const duplicates = duplicatesOf(spec, reader);
  const partitions = (spec.partitions ?? []).flatMap((partition, index) =>
    partitionsOf(
      partition,
      fieldIn(`environment.partitions[${index}]`, surroundings),
      surroundings,
    ),
  );
  const userOutages = (spec.outages ?? []).map((outage, index) =>
    outageOf(outage, fieldIn(`environment.outages[${index}]`, surroundings), surroundings),
  );
  const sleep = sleepAndEnergyOf(spec, reader, surroundings);
  // `withBatches` splits rolling restarts into one outage for each batch of nodes, and appends the pauses of sleep.
  const outages = withBatches(userOutages, sleep.outages, reader.field);
  const churn = spec.churn === undefined ? undefined : churnOf(spec.churn, surroundings);
  const { description: transportDescription, ...transport } = transportOf(spec, surroundings);

  const description: Description = { ...duplicates.description };
  if (partitions.length > 0) description["partitions"] = partitions.map(partitionText).join("; ");
  if (userOutages.length > 0)
    description["outages"] = userOutages.map((each) => outageText(each, surroundings)).join("; ");
  if (churn !== undefined) description["churn"] = churnText(churn, spec.churn!);
  const restartsTogether = reader.choice("restarts") === "together";
  if (restartsTogether) description["restarts"] = "together";
  return {
    environment: {
      ...duplicates.settings,
      ...(restartsTogether && { restartsTogether }),
      partitions,
      outages,
      ...(churn === undefined ? {} : { churn }),
      ...transport,
      ...(sleep.energy === undefined ? {} : { energy: sleep.energy }),
    },
    description: { ...description, ...transportDescription, ...sleep.description },
  };
}

type Reader = SettingsReader<typeof ENVIRONMENT>;

/** The network duplicates messages with the probability `duplicateRatio`, and also during "duplicate" outages. */
function duplicatesOf(
  spec: EnvironmentSpec,
  reader: Reader,
): { settings: Pick<Environment, "duplicateRatio" | "duplicatesAll">; description: Description } {
  const duplicateRatio = reader.number("duplicateRatio");
  // By default only datagrams are duplicated. "all" includes the messages on connections.
  const duplicatesAll = reader.choice("duplicated") === "all";
  const hasDuplicateFaults = spec.outages?.some((each) => effectOf(each) === "duplicate") === true;
  if (spec.duplicated !== undefined && spec.duplicateRatio === undefined && !hasDuplicateFaults) {
    throw new InputError(`${reader.field("duplicated")} has no effect without duplicateRatio`);
  }
  const hasDuplicates = duplicateRatio > 0 || hasDuplicateFaults;
  const description: Description = {};
  if (duplicateRatio > 0) description["duplicateRatio"] = duplicateRatio;
  if (hasDuplicates && duplicatesAll) description["duplicated"] = "all";
  return {
    settings: duplicatesAll ? { duplicateRatio, duplicatesAll } : { duplicateRatio },
    description,
  };
}

/**
 * Nodes may sleep: they wake up once in each period `wakeEvery`, and stay awake for `awakeShare` of it. Their sleep
 * becomes outages that pause them. Energy use is modelled if `awakeMilliwatts` is set, with or without sleep.
 */
function sleepAndEnergyOf(
  spec: EnvironmentSpec,
  reader: Reader,
  { nodes, clock }: Surroundings,
): { outages: Outage[]; energy: Energy | undefined; description: Description } {
  const { wakeEvery, awakeMilliwatts, sendMicrojoules } = spec;
  const awakeShare = reader.number("awakeShare");
  const sleeps = awakeShare < 1;
  const hasWakePeriod = wakeEvery !== undefined;
  if (sleeps !== hasWakePeriod) {
    throw new InputError(
      `${reader.field("awakeShare")} must be below 1 when environment.wakeEvery is set, and must be 1 otherwise`,
    );
  }
  if (awakeMilliwatts === undefined && sendMicrojoules !== undefined) {
    throw new InputError(
      `${reader.field("sendMicrojoules")} has no effect without awakeMilliwatts`,
    );
  }
  if (clock === "round" && (sleeps || awakeMilliwatts !== undefined)) {
    const name = sleeps ? "awakeShare" : "awakeMilliwatts";
    throw new InputError(
      `${reader.field(name)} requires an event clock: set network.latency to switch to one`,
    );
  }

  const description: Description = {};
  let outages: Outage[] = [];
  if (hasWakePeriod) {
    const wakePeriod = parseDuration(reader.field("wakeEvery"), wakeEvery, clock);
    outages = dutyCycle(nodes, awakeShare, wakePeriod);
    description["awakeShare"] = awakeShare;
    description["wakeEvery"] = durationText(wakePeriod);
  }
  if (awakeMilliwatts === undefined) return { outages, energy: undefined, description };
  const costs = {
    awakeMilliwatts: reader.number("awakeMilliwatts"),
    sendMicrojoules: reader.number("sendMicrojoules"),
  };
  return { outages, energy: { awakeShare, ...costs }, description: { ...description, ...costs } };
}

/** Churn: nodes leave and return. The `law` of their times up is a distribution, or a recorded trace of real hosts. */
function churnOf(spec: ChurnSpec, surroundings: Surroundings): Churn {
  const reader = new SettingsReader(CHURN, spec, fieldIn("environment.churn", surroundings));
  const law = reader.choice("law");
  // Whether a node that returns has forgotten everything.
  const stateLost = reader.choice("state") === "lost";
  const requiredDuration = (name: "session" | "downtime" | "hour"): Duration => {
    const value = spec[name];
    if (value === undefined)
      throw new InputError(`${reader.field(name)} is required for ${law} churn`);
    return parseDuration(reader.field(name), value, surroundings.clock);
  };
  reader.refuseUnused();
  if (law === "trace") {
    if (spec.file === undefined) {
      throw new InputError(`${reader.field("file")} is required for trace churn`);
    }
    const { offsets, timesMs, lengthMs } = readChurnTrace(spec.file);
    // `hour` is the simulated time that one hour of the trace takes.
    return { kind: "trace", offsets, timesMs, lengthMs, hour: requiredDuration("hour"), stateLost };
  }
  // The Weibull distribution with shape 1 is the exponential one. Without a downtime, nodes never return.
  const shape = law === "exponential" ? 1 : reader.number("shape");
  const down = spec.downtime === undefined ? null : requiredDuration("downtime");
  return { kind: "sessions", up: requiredDuration("session"), down, shape, stateLost };
}

function churnText(churn: Churn, spec: ChurnSpec): string {
  const state = `state ${churn.stateLost ? "lost" : "kept"}`;
  if (churn.kind === "trace") {
    return `trace ${basename(spec.file ?? "")}, an hour in ${durationText(churn.hour)}, ${state}`;
  }
  const distribution = churn.shape === 1 ? "exponential" : `Weibull ${churn.shape}`;
  const down = churn.down === null ? "for ever" : durationText(churn.down);
  return `${distribution}, up ${durationText(churn.up)}, down ${down}, ${state}`;
}
