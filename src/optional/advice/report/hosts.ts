/**
 * Reports the critical hosts of a Redis Cluster: those whose loss would take down a shard or the majority of the
 * masters. A record lists them in `hosts.risks`, and `hosts.fix` proposes replicas to promote to masters.
 *
 * A record stores no addresses. It identifies a node by its line in the user's saved output of CLUSTER NODES, and a
 * host by one of its nodes. Only the terminal report is given the addresses.
 */
import type { AdviceRecord, HostRisk, Hosts } from "../records/record.js";
import { listInWords } from "../../../shared/words.js";
import { text, type Block } from "../../../report/content.js";
import { plural } from "../../../report/format.js";
import { placeText, timeText, type FileName } from "./words.js";

type SourceLine = Pick<HostRisk, "file" | "line">;

export interface Address {
  /** The line of the node in CLUSTER NODES. */
  readonly at: SourceLine;
  readonly host: string;
  readonly port: string;
}

/** What a report needs to name files and hosts. */
export interface Names {
  readonly nameOf: FileName;
  readonly addresses?: readonly Address[] | undefined;
}

/** At most this many critical hosts are described. The rest are only counted. */
const RISKS_MAX = 3;

/** The address of the node on a source line. Undefined if several nodes share the line, as in a JSON string. */
function addressAt({ file, line }: SourceLine, { addresses = [] }: Names): Address | undefined {
  const found = addresses.filter(({ at }) => at.file === file && at.line === line);
  return found.length === 1 ? found[0] : undefined;
}

/** A sentence for each critical host, the worst first. */
export function hostRiskTexts({ hosts }: AdviceRecord, names: Names): string[] {
  if (hosts === undefined) return [];
  const { risks, masters } = hosts;
  const texts = risks.slice(0, RISKS_MAX).map((risk) => criticalHostText(risk, masters, names));
  const more = risks.length - RISKS_MAX;
  return more > 0 ? [...texts, `The same holds for ${plural(more, "more host")}.`] : texts;
}

function criticalHostText(risk: HostRisk, masterCount: number, names: Names): string {
  const address = addressAt(risk, names);
  const place = placeText(risk, names.nameOf);
  const host = address ? `host ${address.host} (${place})` : `the host of the node at ${place}`;
  const { mastersUp: mastersLeft, shardsLost } = risk;
  const effects: string[] = [];
  if (2 * mastersLeft <= masterCount) {
    effects.push(
      `${mastersLeft} of ${plural(masterCount, "master")} would be left, which is not a majority`,
    );
  }
  if (shardsLost > 0) effects.push(`${plural(shardsLost, "shard")} would have no node left`);
  return `Do not lose ${host}: ${effects.join(", and ")}.`;
}

/** The verdict if there is nothing to fix or no way to fix it, and warnings that the list of nodes may mislead. */
export function hostNotes({ hosts, read }: AdviceRecord): string[] {
  if (hosts === undefined) return [];
  const { count: hostCount, masters: masterCount, risks, fix } = hosts;
  const nodeCount = read.nodes;
  const notes: string[] = [];
  if (risks.length === 0) {
    notes.push(`The cluster survives the loss of any one of its ${hostCount} hosts.`);
  } else if (fix === undefined) {
    notes.push(
      "CLUSTER FAILOVER cannot remove this risk. Bring back failed nodes, or add replicas on other hosts.",
    );
  }
  if (masterCount === nodeCount) {
    notes.push(
      "The list shows only masters. If it was filtered, pass the complete output of CLUSTER NODES.",
    );
  }
  if (hostCount === 1) {
    notes.push(
      "All nodes have the same address. Behind a proxy or NAT, they may be on several machines.",
    );
  }
  if (hostCount === nodeCount) {
    notes.push(
      "Each address counts as a host. If these are containers, several may share a machine.",
    );
  }
  return notes;
}

/** How to promote the proposed replicas: as commands if all their addresses are known, otherwise in words. */
export function failoverBlocks({ hosts }: AdviceRecord, names: Names): Block[] {
  if (hosts?.fix === undefined) return [];
  const { replicas } = hosts.fix;
  const addresses = replicas.flatMap((place) => addressAt(place, names) ?? []);
  const result = text(resultText(hosts.fix));
  if (addresses.length < replicas.length) {
    const places = listInWords(replicas.map((place) => placeText(place, names.nameOf)));
    const who = replicas.length === 1 ? "the replica" : "the replicas";
    return [text(`Run CLUSTER FAILOVER on ${who} at ${places}.`, "lead"), result];
  }
  return [
    text(`To spread the masters, run${replicas.length > 1 ? ", one at a time" : ""}:`, "lead"),
    ...addresses.map(({ host, port }) =>
      text(`redis-cli -h ${host} -p ${port} CLUSTER FAILOVER`, "command"),
    ),
    result,
  ];
}

/**
 * Describes the cluster after the proposed failovers. `risksLeft` hosts are still critical, and `loss` holds the trials
 * in which a formerly critical host fails.
 */
function resultText({ risksLeft, loss }: NonNullable<Hosts["fix"]>): string {
  const left =
    risksLeft === 0
      ? "The cluster then survives the loss of any one host."
      : `The cluster then still has ${plural(risksLeft, "host")} that must not fail.`;
  if (loss === undefined)
    return `${left} The cluster is too large for hearsay to simulate the loss of a host.`;
  // The label names the recovery, such as "a new master works". `ms` summarises the trials in which it happened.
  const { label: recovery, ms } = loss;
  const trials = `${ms.count} of ${plural(loss.trials, "trial")}`;
  return `${left} In ${trials} that simulate losing such a host, ${recovery} after ${timeText(ms.mean)}.`;
}
