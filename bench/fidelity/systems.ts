/** The systems that can be compared, each with its measurement. */
import { adviceProofs } from "./advice.js";
import { comparedCase, meansOf } from "./compare.js";
import { etcd } from "./etcd.js";
import { findProgram, Fleet } from "./fleet.js";
import { memberlist } from "./memberlist.js";
import { modelCluster, modelDetection, modelEvents } from "./models.js";
import { bittorrentDht, gossipsub } from "./npm-nodes.js";
import { measurePings, measureSilence, REDIS_LINES, startCluster } from "./redis.js";
import { measureEvents, measureKills, SERF_LINES, startAgents } from "./serf.js";
import { stallProofs } from "./stalls.js";
import { missingFrom, versionOf, type FidelitySystem } from "./system.js";
import { tcp } from "./tcp.js";

const MODEL_SEEDS = 200;
const AGENTS = 50;
const SERVERS = 60;
const NODE_TIMEOUT_MS = 5000;
const PING_SECONDS = 30;
const SILENCES = 6;
const KILLS = 10;
const EVENTS = 8;

const serf: FidelitySystem = {
  id: "serf",
  prepare: () => missingFrom("serf", ["serf"]),
  describe: () => `Serf ${versionOf("serf", ["version"])}`,
  async measure(signal, firstIndex, onStep) {
    const program = findProgram("serf")!;
    const start = performance.now();
    using fleet = new Fleet(SERF_LINES, signal);
    onStep(`starting ${AGENTS} agents`);
    await startAgents(fleet, program, AGENTS);
    onStep(`${EVENTS} user events`);
    const events = await measureEvents(fleet, program, EVENTS);
    onStep(`${KILLS} agents killed`);
    const kills = await measureKills(fleet, program, KILLS);
    const elapsedMs = performance.now() - start;
    const shared = { source: "serf", parameters: { agents: AGENTS, profile: "lan" }, elapsedMs };
    onStep(`the model, ${MODEL_SEEDS} seeds`);
    const detection = meansOf(await modelDetection(AGENTS, MODEL_SEEDS));
    const spread = meansOf(await modelEvents(AGENTS, MODEL_SEEDS));
    return [
      comparedCase({ ...shared, label: "killed agent", real: kills, model: detection }, firstIndex),
      comparedCase({ ...shared, label: "user event", real: events, model: spread }, firstIndex + 1),
    ];
  },
};

const redis: FidelitySystem = {
  id: "redis",
  prepare: () => missingFrom("redis-server", ["redis-server", "redis-cli"]),
  describe: () => versionOf("redis-server", ["--version"]),
  async measure(signal, firstIndex, onStep) {
    const start = performance.now();
    using fleet = new Fleet(REDIS_LINES, signal);
    const nodeTimeoutMs = NODE_TIMEOUT_MS;
    const cluster = { fleet, cli: findProgram("redis-cli")!, nodes: SERVERS, nodeTimeoutMs };
    onStep(`starting ${SERVERS} servers`);
    await startCluster(cluster, findProgram("redis-server")!);
    onStep(`counting pings for ${PING_SECONDS} s`);
    const pings = await measurePings(cluster, PING_SECONDS);
    onStep(`${SILENCES} masters fall silent`);
    const silence = await measureSilence(cluster, SILENCES);
    const elapsedMs = performance.now() - start;
    const parameters = { servers: SERVERS, nodeTimeoutMs };
    onStep(`the model, ${MODEL_SEEDS} seeds`);
    const model = meansOf(await modelCluster(SERVERS, nodeTimeoutMs, MODEL_SEEDS));
    const shared = { source: "redis", parameters, elapsedMs, model };
    return [
      comparedCase({ ...shared, label: "at rest", real: pings }, firstIndex),
      comparedCase({ ...shared, label: "silent master", real: silence }, firstIndex + 1),
    ];
  },
};

export const systems: readonly FidelitySystem[] = [
  serf,
  memberlist,
  redis,
  gossipsub,
  bittorrentDht,
  etcd,
  tcp,
  ...adviceProofs,
  ...stallProofs,
];
