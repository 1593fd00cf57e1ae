/** Finds settings of the network and of faults that had no effect on a trial, or only on a part of it. */
import { connectedKinds } from "../../protocols/protocol.js";
import { sum } from "../../shared/statistics/sum.js";
import type { TrialResult } from "../engine/trial-run.js";
import type { TrialSettings } from "../scenario/scenario.js";

/** The run gets a note when rates apply to less than this share of the counted bytes. */
const CARRIED_MIN = 0.8;

/** One sentence for each such setting. */
export function idleSettings(
  settings: TrialSettings,
  { departures, series }: TrialResult,
): string[] {
  const { protocol, network, clock, parameters } = settings;
  const { connections, bandwidth, partitions = [] } = network.environment ?? {};
  const ofConnections = [
    ...(connections === undefined || connections.state === "warm" ? [] : ["connections"]),
    ...((connections?.windowBytes ?? 0) === 0 ? [] : ["windowBytes"]),
    ...(bandwidth?.sharing === undefined ? [] : ["sharing"]),
  ];
  const notes = ((departures?.connected ?? 0) > 0 ? [] : ofConnections).map(
    (name) => `environment.${name} has no effect: no message went over a connection`,
  );
  if (
    departures?.datagrams === 0 &&
    partitions.some(({ isOfDatagrams }) => isOfDatagrams === true)
  ) {
    notes.push("the cut of datagrams has no effect: all messages went over connections");
  }
  if (
    network.lossRatio > 0 &&
    clock.kind === "round" &&
    connectedKinds(protocol, parameters) === true &&
    sum(series.lost) === 0
  ) {
    notes.push(
      "the loss has no effect: connections resend within the round; an event clock shows the delay",
    );
  }
  if (bandwidth === undefined || departures === undefined) return notes;
  const { rumor, control } = protocol.wireBytes(parameters);
  const counted = rumor * sum(series.sent) + control * sum(series.requests) + sum(series.bytes);
  if (departures.bytes < CARRIED_MIN * (1 - network.lossRatio) * counted) {
    const percent = Math.round((100 * departures.bytes) / counted);
    notes.push(
      `the rates of links apply to only ${percent} % of the bytes: the model counts the others without sending them`,
    );
  }
  return notes;
}
