/**
 * Runs in the child process of `--why`: compiles each applicable change, and detects changes that produce an identical
 * module.
 */
import { readFileSync } from "node:fs";
import { compileAssemblyScript, compileBuilds } from "../assemblyscript.js";
import { needsCopy, type WasmInputs } from "../declaration.js";
import { argumentsOf } from "../calls.js";
import type { SurveyReply } from "../messages.js";
import { findSide } from "../side.js";
import { CHANGES, RESIDENT, settingsOf, type BuiltChange, type Settings } from "./changes.js";

export async function buildChanges(
  inputs: WasmInputs,
): Promise<NonNullable<SurveyReply["variants"]>> {
  const written = settingsOf(inputs);
  const side = await findSide(inputs, "wasm").load();
  const copiesArguments = argumentsOf(inputs, inputs.sizes.at(-1)!, 1).some(needsCopy);
  // RESIDENT leaves the arguments in the module's memory. It needs no compilation, and helps only if they are copied.
  const canBeResident =
    copiesArguments && side.resident !== undefined && RESIDENT.apply(written) !== null;
  const resident: BuiltChange = { id: RESIDENT.id, status: "timed", failure: null };
  const compiled = written.source === null ? [] : compileChanges(written.source, written);
  return { written, built: [...compiled, ...(canBeResident ? [resident] : [])] };
}

/** @param written the settings as the user wrote them */
function compileChanges(source: string, written: Settings): BuiltChange[] {
  const changed = CHANGES.flatMap((change) => {
    const settings = change === RESIDENT ? null : change.apply(written);
    return settings === null ? [] : [{ id: change.id, ...settings }];
  });
  const originalModule = readFileSync(compileAssemblyScript(source, written).module);
  return compileBuilds(source, changed).map((built, at) => {
    const { id, afterCall } = changed[at]!;
    if (built instanceof Error) return { id, status: "failed", failure: built.message };
    const isSame =
      afterCall === written.afterCall && readFileSync(built.module).equals(originalModule);
    return { id, status: isSame ? "same-code" : "timed", failure: null };
  });
}
