/**
 * Protocols with one broken rule: the TypeScript backend bundled again from the sources, with a
 * piece of one file replaced. This shows that a law can fail.
 */
import { settingsOf, type InlineOptions } from "../../bench/inline-trial.js";
import { BrokenLaw, TrialFailure } from "../../src/shared/errors.js";
import { createMemory } from "../../src/shared/memory/memory.js";
import { LOWERED } from "../../src/simulator/compile/built-in.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import { writeNetwork } from "../../src/simulator/engine/memory/network-memory.js";
import { planTrial } from "../../src/simulator/engine/plan/plan.js";
import { backendOf, lowering, rebuiltBundle } from "../engine/rebuilt.js";

/** One rule's text in a file below src/protocols, and its replacement. */
export interface BrokenRule {
  readonly file: string;
  readonly rule: string;
  readonly instead: string;
}

/**
 * @returns a function that runs a trial with the broken rule, and returns whether a law was broken
 */
export async function withBrokenRule({
  file,
  rule,
  instead,
}: BrokenRule): Promise<(options: InlineOptions, seed: number) => boolean> {
  const lower = lowering((each, text) => {
    if (each !== file) return text;
    if (text.split(rule).length !== 2) throw new Error(`${file} has not this rule once: ${rule}`);
    return text.replace(rule, instead);
  });
  const bundle = await rebuiltBundle((each) =>
    each === `${LOWERED}/${file}` ? lower(file) : undefined,
  );
  return (options, seed) => {
    const settings = settingsOf(options);
    const plan = planTrial(settings);
    const memory = createMemory(plan.memoryBytes);
    writeNetwork(plan, settings.network, memory);
    try {
      runInline({ settings, plan, backend: backendOf(bundle, memory), memory }, seed);
    } catch (error) {
      if (error instanceof BrokenLaw) return true;
      // Without its rule a protocol may also send without end.
      if (!(error instanceof TrialFailure)) throw error;
    }
    return false;
  };
}
