/**
 * `hearsay wasm --why` tries changes that may speed up a user's WASM function, such as other compiler flags. This file
 * runs in its child process. It compiles each change that applies, and gives it a status:
 * - "timed": the change is ready, and is to be timed later.
 * - "same-code": it gives the same code as the user's own settings, so there is nothing to time.
 * - "failed": it does not compile.
 */
import { readFileSync } from "node:fs";
import { compileAssemblyScript, compileBuilds } from "./assemblyscript.js";
import { needsCopy, type WasmInputs } from "./declaration.js";
import { argumentsOf } from "./calls.js";
import type { SurveyReply } from "./messages.js";
import { findSide } from "./side.js";
import { CHANGES, RESIDENT, settingsOf, type BuiltChange, type Settings } from "./changes.js";

/** @returns the settings as the user wrote them (`written`), and the status of each change that applies (`built`) */
export async function buildChanges(
  inputs: WasmInputs,
): Promise<NonNullable<SurveyReply["variants"]>> {
  const written = settingsOf(inputs);
  const side = await findSide(inputs, "wasm").load();
  const firstInput = argumentsOf(inputs, inputs.sizes.at(-1)!, 1);
  const copiesArguments = firstInput.some(needsCopy);
  // RESIDENT leaves the arguments in the module's memory. It needs no compilation, and helps only if they are copied.
  const supportsResident = side.resident !== undefined;
  const triesResident = copiesArguments && supportsResident && RESIDENT.apply(written) !== null;
  const resident: BuiltChange = { id: RESIDENT.id, status: "timed", failure: null };
  // `source` is the AssemblyScript file. Without one, hearsay has nothing to compile.
  const compiled = written.source === null ? [] : compileChanges(written.source, written);
  return { written, built: [...compiled, ...(triesResident ? [resident] : [])] };
}

function compileChanges(source: string, written: Settings): BuiltChange[] {
  const changed = CHANGES.flatMap((change) => {
    if (change === RESIDENT) return [];
    const settings = change.apply(written);
    const applies = settings !== null;
    return applies ? [{ id: change.id, ...settings }] : [];
  });
  const originalModule = readFileSync(compileAssemblyScript(source, written).module);
  return compileBuilds(source, changed).map((built, at) => {
    const { id, afterCall } = changed[at]!;
    if (built instanceof Error) return { id, status: "failed", failure: built.message };
    // `afterCall` names an export that runs after each call, so it affects the time even of an identical module.
    const isSame =
      afterCall === written.afterCall && readFileSync(built.module).equals(originalModule);
    return { id, status: isSame ? "same-code" : "timed", failure: null };
  });
}
