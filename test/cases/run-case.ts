/**
 * Stored cases of the protocols: small scenarios, one on each line of NAME.jsonl. `npm run cases` finds them. A case is
 * run so that its outcome depends on every message and on every field of the protocol.
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { TICK } from "../../assembly/runtime/layout/context.js";
import { KIND_BYTE, MESSAGE_INFO } from "../../assembly/runtime/layout/message.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { BrokenLaw } from "../../src/shared/errors.js";
import type { Witness } from "../../src/kernels/witness.js";
import { runInline, type InlineSetup } from "../../src/simulator/engine/inline.js";
import type { TrialPlan } from "../../src/simulator/engine/plan/plan.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";
import type { Scenario } from "../../src/simulator/scenario/scenario.js";
import type { ScenarioSettings } from "../../src/simulator/scenario/schema.js";

export type Case = Partial<ScenarioSettings>;

/** A larger state is in the digest only at the end of a trial. */
const EACH_STEP_BYTES_MAX = 32_768;

/** Fields of the engine that steps write and only reports read. */
const TRACED_FIELDS = ["changes", "lostAt"];

export function fileOf(protocol: string): string {
  return join(packageRoot, "test/cases", `${protocol}.jsonl`);
}

export function readCases(protocol: string): Case[] {
  if (!existsSync(fileOf(protocol))) return [];
  const lines = readFileSync(fileOf(protocol), "utf8").trim().split("\n");
  return lines.map((line) => JSON.parse(line) as Case);
}

export async function scenarioOf(protocol: string, settings: Case): Promise<Scenario> {
  const scenario = await resolveScenario([
    { settings: { ...settings, protocol }, label: (field) => field },
  ]).build();
  // The cases above 1,024 nodes are there for the branches that need several shards.
  return { ...scenario, protocol: { ...scenario.protocol, turnCost: Infinity } };
}

/** Bytes that each digest reads. */
export function stateBytes(plan: TrialPlan): number {
  return stateFields(plan).reduce((sum, name) => sum + plan.fields[name]!.bytes, 0);
}

function stateFields({ path, fields, digestFields, protocolFields }: TrialPlan): string[] {
  const own =
    path === "mailbox" ? protocolFields.filter((name) => fields[name]!.scratch !== true) : [];
  return [...new Set([...digestFields, ...own, ...TRACED_FIELDS.filter((name) => name in fields)])];
}

/** The end of the trial and a hash of all its steps, or the law that was broken. Both backends must give the same. */
export function outcomeOf(stage: InlineSetup, seed: number): string {
  const plan = { ...stage.plan, digestFields: stateFields(stage.plan) };
  const digestEachRound = stateBytes(plan) <= EACH_STEP_BYTES_MAX;
  try {
    const result = runInline({ ...stage, plan }, seed, { digestEachRound });
    const { measures, inFlight } = result.series;
    const hash = createHash("sha1");
    hash.update(JSON.stringify([result.digest, result.digests, result.spread]));
    for (const values of [[result.lastInformedTick], inFlight, ...Object.values(measures)]) {
      // NaN has many bit patterns, so use that of the literal.
      hash.update(new Float64Array(values.map((value) => (Number.isNaN(value) ? NaN : value))));
    }
    const rounds = Number(result.rounds.toFixed(2));
    return `${result.stopped} after ${rounds} rounds, ${hash.digest("hex").slice(0, 8)}`;
  } catch (error) {
    if (error instanceof BrokenLaw) return error.message;
    throw error;
  }
}

/** Counts messages and timers, and adds up a hash of each: its time, ends, kind, delay and payload. Losses and waits count too. */
export class MessageSum implements Witness {
  readonly #words: Uint32Array;
  #count = 0;
  #sum = 0;

  constructor(memory: WebAssembly.Memory) {
    this.#words = new Uint32Array(memory.buffer);
  }

  sent(c: number, m: number, ticks: number): void {
    const words = this.#words;
    const at = m >>> 2;
    let hash = mix(mix(words[(c >>> 2) + TICK]!, ticks), words[at + MESSAGE_INFO]! & KIND_BYTE);
    hash = mix(mix(mix(hash, words[at]!), words[at + 1]!), words[at + 3]!);
    this.#add(hash);
    this.#count++;
  }
  lost(_: number, from: number, to: number, kind: number): void {
    this.#add(mix(mix(from, to), kind));
  }
  gone(_: number, m: number): void {
    this.#add(mix(1, this.#words[m >>> 2]!));
  }
  waiting(_: number, m: number, ticks: number): void {
    this.#add(mix(ticks, this.#words[m >>> 2]!));
  }
  taken(): void {}

  #add(hash: number): void {
    this.#sum = (this.#sum + hash) >>> 0;
  }

  toString(): string {
    return `${this.#count} messages, ${this.#sum.toString(16).padStart(8, "0")}`;
  }
}

function mix(hash: number, word: number): number {
  const product = Math.imul(Math.imul(hash, 0x9e3779b1) ^ word, 0x85ebca6b);
  return product ^ (product >>> 15);
}
