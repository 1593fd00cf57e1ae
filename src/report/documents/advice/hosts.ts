/**
 * Reports the hosts that are single points of failure in a Redis Cluster, and the failovers that would fix that.
 * Host addresses are shown only in the terminal.
 */
import type { AdviceRecord, HostRisk, Hosts } from "../../../records/advice/record.js";
import { listInWords } from "../../../shared/words.js";
import { text, type Block } from "../../content.js";
import { plural } from "../../format.js";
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

/** A sentence for each host that must not fail, the worst first. */
export function hostRiskTexts({ hosts }: AdviceRecord, names: Names): string[] {
  if (hosts === undefined) return [];
  const { risks, masters } = hosts;
  const texts = risks.slice(0, RISKS_MAX).map((risk) => {
    const address = addressAt(risk, names);
    const place = placeText(risk, names.nameOf);
    const host = address ? `host ${address.host} (${place})` : `the host of the node at ${place}`;
    const effects = [
      2 * risk.mastersUp <= masters &&
        `${risk.mastersUp} of ${plural(masters, "master")} would be left, which is not a majority`,
      risk.shardsLost > 0 && `${plural(risk.shardsLost, "shard")} would have no node left`,
    ];
    return `Do not lose ${host}: ${effects.filter(Boolean).join(", and ")}.`;
  });
  const more = risks.length - RISKS_MAX;
  return more > 0 ? [...texts, `The same holds for ${plural(more, "more host")}.`] : texts;
}

export function hostNotes({ hosts, read }: AdviceRecord): string[] {
  if (hosts === undefined) return [];
  const { count, risks, fix } = hosts;
  return [
    risks.length === 0 && `The cluster survives the loss of any one of its ${count} hosts.`,
    risks.length > 0 &&
      fix === undefined &&
      "No CLUSTER FAILOVER removes this risk. Bring back failed nodes, or add replicas on other hosts.",
    hosts.masters === read.nodes &&
      "The list shows only masters. If it was filtered, pass the complete output of CLUSTER NODES.",
    count === 1 &&
      "All nodes have the same address. Behind a proxy or NAT, they may be on several machines.",
    count === read.nodes &&
      "Each address counts as a host. If these are containers, several may share a machine.",
  ].filter((note) => note !== false);
}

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

/** Describes the cluster after the proposed failovers. */
function resultText({ risksLeft, loss }: NonNullable<Hosts["fix"]>): string {
  const left =
    risksLeft === 0
      ? "The cluster then survives the loss of any one host."
      : `That leaves ${plural(risksLeft, "host")} that must not fail.`;
  if (loss === undefined) return `${left} The cluster is too large to simulate this.`;
  const trials = `${loss.ms.count} of ${plural(loss.trials, "trial")}`;
  return `${left} In ${trials} that simulate losing such a host, ${loss.label} after ${timeText(loss.ms.mean)}.`;
}
