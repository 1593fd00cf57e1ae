/**
 * Checks `hearsay advise` against reality. A real cluster starts with a file, and again with the
 * proposed diff applied. Each time members crash, and the measured time is shown beside the
 * predicted one.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { advise } from "../../src/optional/advice/study/advise.js";
import { readConfiguration } from "../../src/optional/advice/study/read/index.js";
import type { Answers, Hunk } from "../../src/optional/advice/records/record.js";
import type { ValidatedCase } from "../../src/records/validate/record.js";
import { comparedCase } from "./compare.js";
import { CONSUL_LINES, measureConsul } from "./consul.js";
import { ETCD_LINES, fileFlags, measureElections } from "./etcd.js";
import { findProgram, Fleet } from "./fleet.js";
import { measureSilence, REDIS_LINES, startCluster } from "./redis.js";
import { missingFrom, versionOf, type FidelitySystem } from "./system.js";

interface Proof {
  readonly name: string;
  /** The Debian package, and its programs. */
  readonly programs: readonly [string, readonly string[]];
  readonly nodes: number;
  readonly file: string;
  readonly text: string;
  readonly goal: string;
  readonly lines: RegExp;
  /**
   * Milliseconds from each crash to the event of the goal.
   * @param timeoutMs the predicted time, as a scale for waits
   */
  readonly crash: (
    fleet: Fleet,
    file: File,
    nodes: number,
    timeoutMs: number,
  ) => Promise<readonly number[]>;
}

interface File {
  readonly path: string;
  readonly text: string;
}

const MODEL_TRIALS = 100;
const SEARCH_MS = 120_000;

export const PROOFS: readonly Proof[] = [
  {
    name: "consul",
    programs: ["consul", ["consul"]],
    nodes: 10,
    file: "gossip.hcl",
    text: 'gossip_lan {\n  probe_interval = "1s"\n  suspicion_mult = 7\n}\n',
    goal: "allKnow <= 6 s",
    lines: CONSUL_LINES,
    crash: (fleet, { path }, nodes) => measureConsul(fleet, path, nodes, 8),
  },
  {
    name: "redis",
    programs: ["redis-server", ["redis-server", "redis-cli"]],
    nodes: 6,
    file: "redis.conf",
    text: "cluster-enabled yes\ncluster-node-timeout 5000\n",
    goal: "promotedFirst <= 4 s",
    lines: REDIS_LINES,
    async crash(fleet, { path }, nodes, timeoutMs) {
      const cluster = {
        fleet,
        cli: findProgram("redis-cli")!,
        nodes,
        nodeTimeoutMs: 0.7 * timeoutMs,
      };
      await startCluster(cluster, findProgram("redis-server")!, [path]);
      return (await measureSilence(cluster, 6)).newMasterMs!;
    },
  },
  {
    name: "etcd",
    programs: ["etcd-server", ["etcd"]],
    nodes: 3,
    file: "etcd.yaml",
    text: "heartbeat-interval: 100\nelection-timeout: 2500\npre-vote: true\n",
    goal: "leaderlessMs <= 1.2 s",
    lines: ETCD_LINES,
    async crash(fleet, { text }, nodes) {
      const flagsOf = (index: number): string[] => fileFlags(fleet, text, index, nodes);
      return (await measureElections(fleet, nodes, flagsOf)).ms;
    },
  },
];

/** Applies a diff of whole lines to a text. */
export function patched(text: string, hunks: readonly Hunk[]): string {
  const lines = text.split("\n");
  for (const { kind, line, removed, added } of hunks.toReversed()) {
    const old = lines.splice(line! - 1, removed.length, ...added);
    if (kind !== "lines" || old.join() !== removed.join())
      throw new Error(`the diff does not fit line ${line}`);
  }
  return lines.join("\n");
}

function systemOf(proof: Proof): FidelitySystem {
  const { name, programs, nodes, file, text, goal } = proof;
  const source = `advise-${name}`;
  return {
    id: source,
    prepare: () => missingFrom(...programs),
    describe: () => versionOf(programs[1][0]!, ["--version"]),
    async measure(signal, firstIndex, onStep) {
      const configuration = readConfiguration([{ name: file, text }], { nodes });
      const question = { configuration, goals: [goal], trials: MODEL_TRIALS, seed: 1 };
      const { answers, change } = await advise(question, {
        searches: true,
        grows: false,
        budgetMs: SEARCH_MS,
        signal,
      });
      if (change === null) throw new Error(`${source}: no change was proposed for ${goal}`);
      const valuesAt = (side: "from" | "to"): string =>
        change.keys.map((each) => `${each.key} ${each[side]}`).join(", ");
      const sides: (readonly [label: string, text: string, predicted: Answers])[] = [
        [`before: ${valuesAt("from")}`, text, answers],
        [`after: ${valuesAt("to")}`, patched(text, change.diff), change.answers],
      ];
      const cases: ValidatedCase[] = [];
      for (const [label, content, { times }] of sides) {
        onStep(label);
        const { measure, ms } = times[0]!;
        const start = performance.now();
        using fleet = new Fleet(proof.lines, signal);
        const path = join(fleet.folder, file);
        writeFileSync(path, content);
        const real = {
          [measure]: await proof.crash(fleet, { path, text: content }, nodes, ms.mean!),
        };
        const standardError = ms.stddev! / Math.sqrt(ms.count);
        const model = { [measure]: { value: ms.mean!, standardError, runs: ms.count } };
        const shared = {
          source,
          label,
          parameters: { nodes, goal },
          elapsedMs: performance.now() - start,
        };
        cases.push(comparedCase({ ...shared, real, model }, firstIndex + cases.length));
      }
      return cases;
    },
  };
}

export const adviceProofs: readonly FidelitySystem[] = PROOFS.map(systemOf);
