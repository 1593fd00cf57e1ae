/**
 * Builds the environment from settings: duplicates, partitions, outages, churn and bandwidth. It checks them and adds
 * defaults. Times are rounds or, on an event clock, spans with a unit; see duration.ts.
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
  outageText,
  partitionOf,
  partitionText,
  type OutageSpec,
  type PartitionSpec,
  type Surroundings,
} from "./faults.js";
import type { Churn, Duration, Energy, Environment, Outage } from "./network.js";
import { transportOf, type TransportSpec } from "./transport.js";

/** Settings of a user (src/simulator/settings/environment.ts, docs/faults-and-links.md). */
export interface EnvironmentSpec extends TransportSpec {
  readonly partitions?: readonly PartitionSpec[] | undefined;
  readonly outages?: readonly OutageSpec[] | undefined;
  readonly churn?: ChurnSpec | undefined;
}

type ChurnSpec = ValuesOf<typeof CHURN>;

export interface DescribedEnvironment {
  readonly environment: Environment;
  readonly description: Readonly<Record<string, string | number>>;
}

/** @throws InputError "environment.FIELD must be …, got …" */
export function buildEnvironment(
  spec: EnvironmentSpec,
  surroundings: Surroundings,
): DescribedEnvironment {
  const reader = new SettingsReader(ENVIRONMENT, spec, fieldIn("environment", surroundings));
  const duplicateRatio = reader.number("duplicateRatio");
  const duplicatesAll = reader.choice("duplicated") === "all";
  const hasDuplicateFaults = spec.outages?.some((each) => effectOf(each) === "duplicate") === true;
  if (spec.duplicated !== undefined && spec.duplicateRatio === undefined && !hasDuplicateFaults) {
    throw new InputError(`${reader.field("duplicated")} has no effect without duplicateRatio`);
  }
  const partitions = (spec.partitions ?? []).map((partition, index) =>
    partitionOf(partition, fieldIn(`environment.partitions[${index}]`, surroundings), surroundings),
  );
  const userOutages = (spec.outages ?? []).map((outage, index) =>
    outageOf(outage, fieldIn(`environment.outages[${index}]`, surroundings), surroundings),
  );
  const sleep = sleepOf(spec, surroundings);
  const outages = withBatches(userOutages, sleep.outages, reader.field);
  const churn = spec.churn === undefined ? undefined : churnOf(spec.churn, surroundings);
  const { description: transportDescription, ...transport } = transportOf(spec, surroundings);
  const hasDuplicates = duplicateRatio > 0 || hasDuplicateFaults;
  return {
    environment: {
      duplicateRatio,
      ...(duplicatesAll && { duplicatesAll }),
      partitions,
      outages,
      ...(churn === undefined ? {} : { churn }),
      ...transport,
      ...(sleep.energy === undefined ? {} : { energy: sleep.energy }),
    },
    description: {
      ...(duplicateRatio > 0 ? { duplicateRatio } : {}),
      ...(hasDuplicates && duplicatesAll ? { duplicated: "all" } : {}),
      ...(partitions.length > 0 ? { partitions: partitions.map(partitionText).join("; ") } : {}),
      ...(userOutages.length > 0
        ? { outages: userOutages.map((each) => outageText(each, surroundings)).join("; ") }
        : {}),
      ...(churn === undefined ? {} : { churn: churnText(churn, spec.churn!) }),
      ...transportDescription,
      ...sleep.description,
    },
  };
}

/** Duty cycles and the energy that they save. */
function sleepOf(
  spec: EnvironmentSpec,
  surroundings: Surroundings,
): { outages: Outage[]; energy?: Energy; description: Record<string, string | number> } {
  const { nodes, clock } = surroundings;
  const { wakeEvery, awakeMilliwatts, sendMicrojoules } = spec;
  const reader = new SettingsReader(ENVIRONMENT, spec, fieldIn("environment", surroundings));
  const awakeShare = reader.number("awakeShare");
  const sleeps = awakeShare < 1;
  const hasWakePeriod = wakeEvery !== undefined;
  if (sleeps !== hasWakePeriod) {
    throw new InputError(
      `${reader.field("awakeShare")} must be below 1 if, and only if, environment.wakeEvery is set`,
    );
  }
  if (awakeMilliwatts === undefined && sendMicrojoules !== undefined) {
    throw new InputError(
      `${reader.field("sendMicrojoules")} has no effect without awakeMilliwatts`,
    );
  }
  if (clock === "round" && (sleeps || awakeMilliwatts !== undefined)) {
    const name = sleeps ? "awakeShare" : "awakeMilliwatts";
    throw new InputError(`${reader.field(name)} requires an event clock: set network.latency`);
  }
  const wakePeriod = sleeps
    ? parseDuration(reader.field("wakeEvery"), wakeEvery!, clock)
    : undefined;
  const energy =
    awakeMilliwatts === undefined
      ? undefined
      : {
          awakeShare,
          awakeMilliwatts: reader.number("awakeMilliwatts"),
          sendMicrojoules: reader.number("sendMicrojoules"),
        };
  return {
    outages: wakePeriod === undefined ? [] : dutyCycle(nodes, awakeShare, wakePeriod),
    ...(energy === undefined ? {} : { energy }),
    description: {
      ...(wakePeriod === undefined ? {} : { awakeShare, wakeEvery: durationText(wakePeriod) }),
      ...(energy === undefined
        ? {}
        : { awakeMilliwatts: energy.awakeMilliwatts, sendMicrojoules: energy.sendMicrojoules }),
    },
  };
}

function churnOf(spec: ChurnSpec, surroundings: Surroundings): Churn {
  const reader = new SettingsReader(CHURN, spec, fieldIn("environment.churn", surroundings));
  const law = reader.choice("law");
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
