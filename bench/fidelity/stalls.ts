/**
 * Checks `hearsay advise --stalls` against reality. The leader of a real cluster is stopped (SIGSTOP) for each stall of
 * a list, and continued. The elections are counted with the first file, and again with the proposed diff applied.
 */
import { spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { advise } from "../../src/optional/advice/study/advise.js";
import { readConfiguration } from "../../src/optional/advice/study/read/index.js";
import { readStalls } from "../../src/optional/advice/study/stalls/stalls.js";
import type { Answers } from "../../src/optional/advice/records/record.js";
import type { ValidatedCase } from "../../src/records/validate/record.js";
import { patched } from "./advice.js";
import { comparedCase } from "./compare.js";
import { startServer } from "./consul.js";
import { fileFlags } from "./etcd.js";
import { findProgram, Fleet, type Line } from "./fleet.js";
import { missingFrom, versionOf, type FidelitySystem } from "./system.js";

interface Proof {
  readonly name: "etcd" | "consul";
  readonly debianPackage: string;
  readonly file: string;
  readonly text: string;
  /** The stalls lie evenly between these lengths. */
  readonly stallsMs: readonly [shortest: number, longest: number];
  /** What the installed release does differently, as more text for the model. */
  readonly release?: () => string;
  readonly start: (fleet: Fleet, text: string, index: number) => void;
  /** Log lines of a member that is elected, and of one that begins an election or causes one. */
  readonly elected: RegExp;
  readonly alarmed: RegExp;
}

const MEMBERS = 3;
const STALLS = 40;
/** It has no factor in common with STALLS. */
const STRIDE = 17;
const CRASHES = 10;
const WEEK_MS = 7 * 86_400_000;
const PATIENCE_MS = 90_000;
/** After a stall, the time in which its alarm shows. After an election, the time until the old leader follows. */
const ECHO_MS = 500;
const SETTLE_MS = 1000;

/** A release of Consul without pre-votes refuses their key. */
function consulRelease(): string {
  const text = "raft_prevote_disabled = true\n";
  using fleet = new Fleet(/$^/, new AbortController().signal);
  const path = join(fleet.folder, "key.hcl");
  writeFileSync(path, text);
  return spawnSync(findProgram("consul")!, ["validate", "-quiet", path], {
    encoding: "utf8",
  }).stderr.includes("raft_prevote_disabled")
    ? text
    : "";
}

const PROOFS: readonly Proof[] = [
  {
    name: "etcd",
    debianPackage: "etcd-server",
    file: "etcd.yaml",
    text: "heartbeat-interval: 100\nelection-timeout: 1000\npre-vote: true\n",
    stallsMs: [500, 2000],
    start: (fleet, text, index) =>
      fleet.start(`member-${index}`, findProgram("etcd")!, fileFlags(fleet, text, index, MEMBERS)),
    elected: /became leader at term/,
    alarmed: /became candidate at term/,
  },
  {
    name: "consul",
    debianPackage: "consul",
    file: "server.hcl",
    text: "performance {\n  raft_multiplier = 1\n}\n",
    stallsMs: [100, 900],
    release: consulRelease,
    start: (fleet, text, index) => startServer(fleet, text, index, MEMBERS),
    elected: /entering leader state/i,
    alarmed: /stepping down/,
  },
];

/** The order is mixed, as the estimate assumes: etcd has fewer elections if the stalls grow one after the other. */
function stallsOf({ stallsMs: [shortest, longest] }: Proof): number[] {
  return Array.from({ length: STALLS }, (_, index) =>
    Math.round(shortest + ((longest - shortest) * ((STRIDE * index) % STALLS)) / (STALLS - 1)),
  );
}

/** For each stall 1 if it caused an election, else 0. Then the times from a stop without end to the next leader. */
async function measureCluster(
  proof: Proof,
  fleet: Fleet,
  text: string,
): Promise<Record<string, number[]>> {
  const newest = (): Line | undefined =>
    fleet.lines.findLast((line) => proof.elected.test(line.text));
  const successor = async (old: Line | undefined): Promise<Line> => {
    await fleet.until("a new leader", PATIENCE_MS, () => newest() !== old);
    return newest()!;
  };
  /** Waits for a random moment between two heartbeats. */
  const leader = async (): Promise<Line> => {
    await pause(SETTLE_MS + randomInt(SETTLE_MS / 2));
    return newest()!;
  };
  for (let index = 0; index < MEMBERS; index++) proof.start(fleet, text, index);
  await successor(undefined);
  await pause(5 * SETTLE_MS);
  const elections: number[] = [];
  for (const ms of stallsOf(proof)) {
    const old = await leader();
    const from = fleet.freeze(old.member);
    await pause(ms);
    fleet.thaw(old.member);
    await pause(ECHO_MS);
    const hasAlarm = fleet.firstLines(from, () => true).size > 0;
    elections.push(Number(hasAlarm));
    if (hasAlarm) await successor(old);
  }
  const times: number[] = [];
  for (let crash = 0; crash < CRASHES; crash++) {
    const old = await leader();
    const from = fleet.freeze(old.member);
    times.push((await successor(old)).at - from);
    fleet.thaw(old.member);
    // The followers' timers need time to drift apart.
    await pause(times.at(-1));
  }
  return { elections: elections.map((count) => count * STALLS), leaderlessMs: times };
}

/** The file covers a week, so the elections of a week are those of the list. */
async function predicted(
  proof: Proof,
  signal: AbortSignal,
): Promise<(readonly [label: string, text: string, answers: Answers])[]> {
  const { name, file, text } = proof;
  const inputs = [
    { name: file, text },
    ...(proof.release?.() ? [{ name: "release.hcl", text: proof.release() }] : []),
  ];
  const configuration = readConfiguration(inputs, {
    nodes: MEMBERS,
    system: name,
    pool: name === "consul" ? "raft" : undefined,
  });
  const stalls = readStalls("stalls", ["ms", ...stallsOf(proof)].join("\n"), WEEK_MS);
  const { answers, change } = await advise(
    { configuration, goals: [], stalls, seed: 1 },
    { searches: true, grows: false, budgetMs: 300_000, signal },
  );
  if (change === null) throw new Error(`stalls-${name}: no change was proposed`);
  const { key, from, to } = change.keys[0]!;
  return [
    [`before: ${key} ${from}`, text, answers],
    [`after: ${key} ${to}`, patched(text, change.diff), change.answers],
  ];
}

function systemOf(proof: Proof): FidelitySystem {
  const source = `stalls-${proof.name}`;
  return {
    id: source,
    prepare: () => missingFrom(proof.debianPackage, [proof.name]),
    describe: () => versionOf(proof.name, ["--version"]),
    async measure(signal, firstIndex, onStep) {
      const cases: ValidatedCase[] = [];
      for (const [label, text, { times, needless, trials }] of await predicted(proof, signal)) {
        onStep(label);
        const start = performance.now();
        using fleet = new Fleet(
          new RegExp(`${proof.elected.source}|${proof.alarmed.source}`, "i"),
          signal,
        );
        const real = await measureCluster(proof, fleet, text);
        const { mean, stddev } = times[0]!.ms;
        const { perWeek, low, high } = needless!;
        const model = {
          // The bounds reach at least two standard errors to each side.
          elections: { value: perWeek, standardError: (high - low) / 4, runs: trials },
          leaderlessMs: {
            value: mean!,
            standardError: stddev! / Math.sqrt(trials),
            runs: trials,
          },
        };
        const parameters = { members: MEMBERS, stalls: STALLS, low, high };
        const elapsedMs = performance.now() - start;
        cases.push(
          comparedCase(
            { source, label, parameters, elapsedMs, real, model },
            firstIndex + cases.length,
          ),
        );
      }
      return cases;
    },
  };
}

export const stallProofs: readonly FidelitySystem[] = PROOFS.map(systemOf);
