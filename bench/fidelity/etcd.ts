/**
 * etcd (Debian's package) on loopback: its leader is killed again and again, and the log of its successor shows when that
 * one was elected. The model is Raft with etcd's settings.
 */
import { randomInt } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { ValidatedCase } from "../../src/records/validate/record.js";
import { etcdFigures } from "../published/raft.js";
import { comparedCase } from "./compare.js";
import { findProgram, Fleet, type Line } from "./fleet.js";
import type { Samples } from "./samples.js";
import { missingFrom, versionOf, type FidelitySystem } from "./system.js";

const SIZES = [3, 5];
const KILLS = 15;
/** The defaults of etcd. */
const HEARTBEAT_MS = 100;
const ELECTION_MS = 1000;

const FIRST_PORT = 25_000;
const PATIENCE_MS = 30_000;
/** What the measurements look for in a member's log. */
export const ETCD_LINES = /became leader at term|elected leader/;

const nameOf = (index: number): string => `member-${index}`;
const addressOf = (index: number, purpose: 0 | 1): string =>
  `http://127.0.0.1:${FIRST_PORT + 2 * index + purpose}`;

/** Name, folder and addresses of a member. */
function settingsOf(fleet: Fleet, index: number, members: number): Record<string, string> {
  const client = addressOf(index, 0);
  const peer = addressOf(index, 1);
  const all = Array.from({ length: members }, (_, each) => `${nameOf(each)}=${addressOf(each, 1)}`);
  return {
    name: nameOf(index),
    "data-dir": join(fleet.folder, nameOf(index)),
    "listen-client-urls": client,
    "advertise-client-urls": client,
    "listen-peer-urls": peer,
    "initial-advertise-peer-urls": peer,
    "initial-cluster": all.join(),
    logger: "zap",
  };
}

/** With --config-file etcd ignores all flags, so each member gets its own copy of the text with its addresses. */
export function fileFlags(fleet: Fleet, text: string, index: number, members: number): string[] {
  const own = Object.entries(settingsOf(fleet, index, members)).map(
    ([key, value]) => `${key}: "${value}"\n`,
  );
  const path = join(fleet.folder, `${nameOf(index)}.yaml`);
  writeFileSync(path, text + own.join(""));
  return [`--config-file=${path}`];
}

function usualFlags(fleet: Fleet, index: number, members: number): string[] {
  const timers = { "heartbeat-interval": HEARTBEAT_MS, "election-timeout": ELECTION_MS };
  const settings = { ...settingsOf(fleet, index, members), ...timers };
  return Object.entries(settings).map(([name, value]) => `--${name}=${value}`);
}

const isElected = ({ text }: Line): boolean => text.includes("became leader at term");
const termOf = ({ text }: Line): number => Number(/at term (\d+)/.exec(text)![1]);

/** Milliseconds from the death of a leader to the next one, and whether that took more than one term. */
export async function measureElections(
  fleet: Fleet,
  members: number,
  flagsOf: (index: number) => string[],
): Promise<{ ms: number[]; repeated: number[] }> {
  const start = (index: number): void =>
    fleet.start(nameOf(index), findProgram("etcd")!, flagsOf(index));
  const ms: number[] = [];
  const repeated: number[] = [];
  const newest = (): Line => fleet.lines.findLast(isElected)!;
  for (let index = 0; index < members; index++) start(index);
  await fleet.until("all members have a leader", PATIENCE_MS, () => {
    return fleet.firstLines(0, hasLeader).size === members;
  });
  for (let kill = 0; kill < KILLS; kill++) {
    // Kill at a random moment between two heartbeats.
    await pause(ELECTION_MS + randomInt(HEARTBEAT_MS));
    const old = newest();
    const from = fleet.kill(old.member);
    await fleet.until("a new leader", PATIENCE_MS, () => newest() !== old);
    ms.push(newest().at - from);
    repeated.push(Number(termOf(newest()) > termOf(old) + 1));
    const restart = performance.now();
    start(Number(old.member.slice("member-".length)));
    await fleet.until(`${old.member} is back`, PATIENCE_MS, () => {
      return fleet.firstLines(restart, hasLeader).has(old.member);
    });
  }
  return { ms, repeated };
}
const hasLeader = ({ text }: Line): boolean => text.includes("elected leader");

export const etcd: FidelitySystem = {
  id: "etcd",
  prepare: () => missingFrom("etcd-server", ["etcd"]),
  describe: () => versionOf("etcd", ["--version"]),
  async measure(signal, firstIndex, onStep) {
    const cases: ValidatedCase[] = [];
    for (const members of SIZES) {
      const start = performance.now();
      using fleet = new Fleet(ETCD_LINES, signal);
      onStep(`${KILLS} leaders of ${members} members killed`);
      const { ms, repeated } = await measureElections(fleet, members, (index) =>
        usualFlags(fleet, index, members),
      );
      const real: Samples = {
        mean_ticks: ms.map((each) => each / HEARTBEAT_MS),
        share_with_more_than_one_term: repeated,
      };
      const elapsedMs = performance.now() - start;
      const parameters = {
        members,
        heartbeat_ms: HEARTBEAT_MS,
        election_timeout_ms: ELECTION_MS,
      };
      const outcome = await etcdFigures.measure(parameters, "quick");
      const model = "measures" in outcome ? outcome.measures : {};
      const label = `killed leader, ${members} members`;
      const shared = { source: "etcd", label, parameters, elapsedMs };
      cases.push(comparedCase({ ...shared, real, model }, firstIndex + cases.length));
    }
    return cases;
  },
};
