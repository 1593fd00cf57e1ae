/**
 * Simulates the outage of a whole zone or host, which the advice record calls a `Loss`. The placement of the nodes is
 * either assumed, from a number of zones and hosts, or real. A real `Layout` is read from a Redis Cluster and has one
 * list of nodes per shard: the master, then its replicas.
 */
import type { Hosts, Loss } from "../records/record.js";
import { causesOf } from "../../../simulator/metrics/causes.js";
import { OUTAGES_MAX } from "../../../simulator/network/batches.js";
import { hostRange } from "../../../simulator/network/zones.js";
import { measured } from "../../../runs/goals.js";
import { balanceMasters, lossesOf, type Layout } from "./layout.js";
import type { Profile } from "./profiles.js";
import { summaryOf, timeText, type Setup, type Trials } from "./trials.js";

/** How the nodes are placed. Node ids are consecutive within each zone and host. */
export interface Machines {
  readonly zones: number;
  /** Default: one host per node. */
  readonly hosts?: number | undefined;
  /** Whether a Redis master and its replicas are kept apart or together. */
  readonly placement?: "apart" | "together" | undefined;
  /** The real hosts. The fields above describe an assumed layout. */
  readonly layout?: Layout | undefined;
}

/** Up to this cluster size every zone is tried, because one extra master in a zone can cost the majority. */
const UNEVEN_NODES_MAX = 24;

interface Options {
  /** What `advise` knows about the system, such as etcd or Redis. */
  readonly profile: Profile;
  readonly machines: Machines | undefined;
  /** The simulated time at which an outage begins. */
  readonly startMs: number;
  /** The number of trials per outage. It is 0 if even one would take too long. */
  readonly trialCount: number;
}

export class Outages {
  readonly #trials: Trials;
  readonly #options: Options;

  constructor(trials: Trials, options: Options) {
    this.#trials = trials;
    this.#options = options;
  }

  /** Simulates each outage that applies: that of the worst real host, of an assumed zone and of an assumed host. */
  async simulateAll(): Promise<Loss[]> {
    const { zones = 1, hosts = 1, layout } = this.#options.machines ?? {};
    if (this.#options.trialCount === 0) return [];
    const real = layout === undefined ? undefined : await this.#loseRealHost(layout);
    // A loss is that of one unit out `of` several. An assumed host adds nothing if there are as many real ones.
    const isHostCountCovered = hosts === real?.of;
    const assumed: Promise<Loss>[] = [];
    if (zones > 1) assumed.push(this.#loseAssumed("zone", zones));
    if (hosts > 1 && !isHostCountCovered) assumed.push(this.#loseAssumed("host", hosts));
    const assumedLosses = await Promise.all(assumed);
    return real === undefined ? assumedLosses : [real, ...assumedLosses];
  }

  /**
   * Lists the real hosts whose outage is fatal, because it takes down a whole shard or the majority of the masters.
   * Also proposes a `fix`, if promoting some replicas to masters would make such a host safe to lose.
   */
  async fatalHosts(): Promise<{ hosts?: Hosts }> {
    const { layout } = this.#options.machines ?? {};
    if (layout === undefined) return {};
    const rebalanced = balanceMasters(layout);
    const lossPerHost = lossesOf(layout);
    const stillFatal = lossesOf(rebalanced).filter(({ isFatal }) => isFatal);
    const fatal = lossPerHost.filter(({ isFatal }) => isFatal);
    // A risk says how many masters stay up without the host, and how many shards are lost.
    const risks = fatal.map(({ risk }) => risk);
    const hosts = { count: lossPerHost.length, masters: layout.length, risks };

    const fixed = fatal.find(({ host }) => stillFatal.every((each) => each.host !== host));
    if (fixed === undefined) return { hosts };
    // Offer the fix unless the simulation refutes it. `ms` summarises the times of the trials that recovered.
    const loss = await this.#loseRealHost(rebalanced, fixed.host);
    const recoveredTrials = loss?.ms.count;
    if (recoveredTrials === 0) return { hosts };
    const newMasters = rebalanced.map((shard) => shard[0]!);
    const promoted = newMasters.filter((master, shard) => master !== layout[shard]![0]);
    // The record identifies a node by `at`, its file and line in the user's input.
    const replicas = promoted.map(({ at }) => at);
    return { hosts: { ...hosts, fix: { replicas, risksLeft: stillFatal.length, loss } } };
  }

  /**
   * Simulates the outage of a real host. The model's shards are equal in size, so each shard that loses its master also
   * loses enough replicas to leave as many as would really survive.
   * @param lostHost default: the host whose outage is worst
   * @returns undefined if the simulation would take too long, or needs more crashes than the simulator supports
   */
  async #loseRealHost(layout: Layout, lostHost?: string): Promise<Loss | undefined> {
    const worstFirst = lossesOf(layout);
    const { nodes: nodesOnHost, spare: survivorsPerHitShard } =
      worstFirst.find(({ host }) => host === lostHost) ?? worstFirst[0]!;
    if (this.#options.trialCount === 0 || survivorsPerHitShard.length > OUTAGES_MAX)
      return undefined;
    const replicas = Math.max(...survivorsPerHitShard, this.#trials.cluster.parameters.replicas!);
    const shardSize = 1 + replicas;
    // A shard's nodes have consecutive ids, starting with the master. All but the last `survivors` crash.
    const crash = survivorsPerHitShard.map((survivors, shard) => {
      const master = shard * shardSize;
      const lastCrashed = master + replicas - survivors;
      return `${master}..${lastCrashed}@${timeText(this.#options.startMs)}`;
    });
    const setup = { nodes: shardSize * layout.length, set: { replicas }, crash };
    const results = await this.#simulate(setup);
    // `of` is the number of hosts, and `isRead` says that the layout was read rather than assumed.
    return { unit: "host", of: worstFirst.length, nodes: nodesOnHost, isRead: true, ...results };
  }

  /**
   * Simulates the outage of one of `unitCount` assumed zones or hosts. Normally this is the first, which is the largest
   * and contains the leader. In a small cluster another may contain more masters, so all are tried.
   */
  async #loseAssumed(unit: Loss["unit"], unitCount: number): Promise<Loss> {
    const { profile, machines, startMs } = this.#options;
    const { zones = 1, hosts, placement } = machines ?? {};
    const { nodes } = this.#trials.cluster;
    const placementSetup = {
      dcs: zones,
      ...(hosts && { hosts }),
      ...(placement && { set: { placement } }),
    };
    // The simulator models a zone as a data centre, and a host as one of its racks. With one rack, that is the zone.
    const topology = { dcs: zones, racks: unit === "zone" ? 1 : unitCount / zones };
    const mayDifferInMasters = profile.placesRoles === true && nodes <= UNEVEN_NODES_MAX;
    const choices = Array.from({ length: mayDifferInMasters ? unitCount : 1 }, (_, index) => {
      const [first, end] = hostRange(nodes, topology, index);
      const crash = `${unit}:${index}@${timeText(startMs)}`;
      return { size: end - first, setup: { ...placementSetup, crash } };
    }).filter(({ size }) => size > 0);
    // Probe each choice with one trial, and prefer one from which the cluster does not recover.
    const staysDown = await Promise.all(
      choices.map(({ setup }) => this.#staysDown(setup, /* trial */ 0)),
    );
    const { size, setup } = choices.find((_, index) => staysDown[index]) ?? choices[0]!;
    return { unit, of: unitCount, nodes: size, ...(await this.#simulate(setup)) };
  }

  /** Runs the trials of one outage, and summarises the time to recover. */
  async #simulate(setup: Setup): Promise<Omit<Loss, "unit" | "of" | "nodes">> {
    const { profile, trialCount } = this.#options;
    const trials = await this.#trials.first(setup, trialCount);
    // A system without its own measure of recovery uses its main measure for a crash.
    const [measure, label] = profile.recovery ?? Object.entries(profile.times)[0]!;
    const recoveryTimes = trials.map(async (trial, index) =>
      (await this.#staysDown(setup, index)) ? null : measured(trial, measure),
    );
    return {
      measure,
      label,
      trials: trials.length,
      ms: summaryOf(trials, measure, await Promise.all(recoveryTimes)),
      causes: causesOf(await this.#trials.scenario(setup), trials),
      command: this.#trials.command(setup, trials.length),
    };
  }

  /** Whether some failover never happened. If so, the cluster did not recover, however fast the others were. */
  async #staysDown(setup: Setup, trial: number): Promise<boolean> {
    const record = await this.#trials.one(setup, trial);
    // A cause explains a failover that was late or missing. Its `lateMs` is null for a missing one.
    const [cause] = causesOf(await this.#trials.scenario(setup), [record]);
    return cause?.lateMs === null;
  }
}
