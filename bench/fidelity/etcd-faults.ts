/** Three members of etcd in a lab, under loss and with a follower that is cut off, beside Raft with etcd's settings. */
import { loadavg } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { ValidatedCase } from "../../src/records/validate/record.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { sum } from "../../src/shared/statistics/sum.js";
import { labCase, meansOf, type Means } from "./compare.js";
import { ETCD_LINES } from "./etcd.js";
import { findProgram, Fleet } from "./fleet.js";
import { hostAddress, Lab, LAB_LINES, labRefusal } from "./lab.js";
import { modelWrites, type Writes } from "./models.js";
import type { Samples } from "./samples.js";
import { missingFrom, versionOf, type FidelitySystem } from "./system.js";

const USUAL = { latencyMs: 10, entries: 1200, everyMs: 100, lossRatio: 0 };
const CUT_TIMES = [10_000, 30_000, 50_000, 70_000, 90_000];
const WRITES: readonly Writes[] = [
  ...[0, 0.05, 0.1].map((lossRatio) => ({ ...USUAL, lossRatio })),
  // etcd's streams break after 5 s.
  ...[2000, 8000].map((ms) => ({ ...USUAL, cuts: { ms, from: CUT_TIMES } })),
];

const CLIENT = join(packageRoot, "bench/fidelity/hosts/etcd-client.ts");
const CLIENT_URL = "http://127.0.0.1:2379";
const LINES = new RegExp(`${LAB_LINES.source}|${ETCD_LINES.source}|^client `);
const MEMBERS = [0, 1, 2];
const PATIENCE_MS = 120_000;
const MODEL_SEEDS = 60;
/** Entries are measured in this many consecutive groups, whose means are almost independent. */
const GROUPS = 6;

function flagsOf(fleet: Fleet, member: number): string[] {
  const peerUrl = (each: number): string => `http://${hostAddress(each)}:2380`;
  const settings = {
    name: `member-${member}`,
    "data-dir": join(fleet.folder, `member-${member}`),
    "listen-client-urls": CLIENT_URL,
    "advertise-client-urls": CLIENT_URL,
    "listen-peer-urls": peerUrl(member),
    "initial-advertise-peer-urls": peerUrl(member),
    "initial-cluster": MEMBERS.map((each) => `member-${each}=${peerUrl(each)}`).join(),
    "pre-vote": true,
    logger: "zap",
  };
  return Object.entries(settings).map(([name, value]) => `--${name}=${value}`);
}

async function measureWrites(writes: Writes, signal: AbortSignal): Promise<Samples> {
  const { latencyMs, entries, everyMs, lossRatio, cuts } = writes;
  using fleet = new Fleet(LINES, signal);
  const having = (text: string) => fleet.lines.filter((line) => line.text.includes(text));
  const printed = (text: string, count: number): Promise<void> =>
    fleet.until(
      `${count} lines with "${text}"`,
      PATIENCE_MS + entries * everyMs,
      () => having(text).length >= count,
    );
  const lab = await Lab.open(fleet, MEMBERS.length, latencyMs);
  for (const member of MEMBERS)
    lab.start(member, `member-${member}`, findProgram("etcd")!, flagsOf(fleet, member));
  await printed("elected leader", MEMBERS.length);
  await pause(3000);
  for (const member of MEMBERS)
    lab.start(member, `watcher-${member}`, process.execPath, [CLIENT, "watch", CLIENT_URL]);
  await printed("client watching", MEMBERS.length);
  const leader = Number(having("became leader").at(-1)!.member.slice("member-".length));
  for (const member of lossRatio > 0 ? MEMBERS : [])
    await lab.lose(member, "ip protocol tcp", lossRatio);
  lab.start(leader, "writer", process.execPath, [
    CLIENT,
    "put",
    CLIENT_URL,
    String(entries),
    String(everyMs),
  ]);
  await printed("client putting", 1);
  const start = performance.now();
  for (const from of cuts?.from ?? []) {
    await pause(start + from - performance.now(), undefined, { signal });
    await cutOff(lab, (leader + 1) % MEMBERS.length, cuts!.ms);
  }
  await printed("client put ", entries);
  await printed("client watch ", entries * MEMBERS.length);
  const meansFrom = (text: string): number[] =>
    groupMeans(having(text).map((line) => Number(line.text.slice(text.length))));
  return { decision_ms: meansFrom("client put "), learned_ms: meansFrom("client watch ") };
}

async function cutOff(lab: Lab, member: number, ms: number): Promise<void> {
  const others = MEMBERS.filter((each) => each !== member);
  await Promise.all([
    lab.cutPeers(member, others, ms),
    ...others.map((each) => lab.cutPeers(each, [member], ms)),
  ]);
}

function groupMeans(values: readonly number[]): number[] {
  const size = values.length / GROUPS;
  return Array.from(
    { length: GROUPS },
    (_, group) => sum(values.slice(group * size, (group + 1) * size)) / size,
  );
}

export const etcdFaults: FidelitySystem = {
  id: "etcd-faults",
  prepare: () => missingFrom("etcd-server", ["etcd"]) ?? labRefusal(),
  describe: () => versionOf("etcd", ["--version"]),
  async measure(signal, firstIndex, onStep) {
    const cases: ValidatedCase[] = [];
    // The first case has no faults.
    let calm: Record<"real" | "model", Means> | undefined;
    for (const writes of WRITES) {
      const { lossRatio, cuts, entries, latencyMs } = writes;
      const label =
        cuts === undefined
          ? `${100 * lossRatio} % loss`
          : `a follower cut off for ${cuts.ms / 1000} s`;
      const start = performance.now();
      onStep(`${entries} writes, ${label}`);
      const real = await measureWrites(writes, signal);
      const parameters = { members: MEMBERS.length, latencyMs, entries, load: loadavg()[0] };
      const shared = {
        source: "etcd-faults",
        label,
        parameters,
        elapsedMs: performance.now() - start,
      };
      const model = meansOf(await modelWrites(writes, MODEL_SEEDS));
      const first = (calm ??= { real: meansOf(real), model });
      const compared = { ...shared, real, model, isCalm: cases.length === 0 };
      cases.push(
        labCase(compared, firstIndex + cases.length, (name) => ({
          realMs: first.real[name]!.value,
          rightMs: first.model[name]!.value,
        })),
      );
    }
    return cases;
  },
};
