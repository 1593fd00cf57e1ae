/** Runs built-in models with the checks that a user's steps get, and with those of checked-memory.ts. */
import { join } from "node:path";
import { settingsOf, type InlineOptions } from "../../bench/inline-trial.js";
import type { Bundle } from "../../src/kernels/backend/ts.js";
import { LOWERED } from "../../src/simulator/compile/built-in.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import { prepareTrial } from "../../src/simulator/engine/plan/prepare.js";
import type { TrialResult } from "../../src/simulator/engine/trial-run.js";
import type * as Memory from "./checked-memory.js";
import { backendOf, lowering, rebuiltBundle } from "./rebuilt.js";

/** @throws Error for an access outside a list or a field */
export type RunChecked = (options: InlineOptions, seed: number) => TrialResult;

/** Lowering all models takes seconds, so the backends of a process share the result. */
const checkedSteps = new Map<string, string>();

/** @param textOf replaces files of the runtime, as for `rebuiltBundle` */
export async function checkedBackend(
  textOf: (file: string) => string | undefined = () => undefined,
): Promise<RunChecked> {
  const lower = lowering();
  const bundle = (await rebuiltBundle(
    (file) =>
      file.startsWith(LOWERED)
        ? checkedSteps.getOrInsertComputed(file, () => lower(file.slice(LOWERED.length + 1), true))
        : textOf(file),
    join(import.meta.dirname, "checked-memory.ts"),
  )) as Bundle & typeof Memory;
  return (options, seed) => {
    const prepared = prepareTrial(settingsOf(options));
    const backend = backendOf(bundle, prepared.memory);
    const { fields, memoryBytes: at } = prepared.plan;
    const reserve = {
      name: "the reserve for messages",
      at,
      bytes: prepared.memory.buffer.byteLength - at,
    };
    bundle.bindFields([...Object.values(fields), reserve]);
    return runInline({ ...prepared, backend }, seed, {
      digestEachRound: options.digestEachRound ?? false,
    });
  };
}
