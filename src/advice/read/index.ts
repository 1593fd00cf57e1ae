/**
 * Reads an operator's configuration as its system reads it. It returns only numbers and positions,
 * never text.
 */
import { InputError } from "../../shared/errors.js";
import { configurationOf, type Configuration } from "./configuration.js";
import type { ReadOptions } from "./rules.js";
import { Reading } from "./files.js";
import { otherSystem } from "./recognize.js";

/** The path of a file or a folder, or a text that was read already. */
export type Input = string | { readonly name: string; readonly text: string };

/** @param inputs a later one wins. @throws InputError "FILE:LINE:COLUMN: …", without any text of the file */
export function readConfiguration(
  inputs: readonly Input[],
  options: ReadOptions = {},
): Configuration {
  const reading = new Reading();
  try {
    for (const input of inputs) {
      if (typeof input === "string") reading.readPath(input);
      else reading.readText(input.name, input.text);
    }
  } catch (error) {
    // The readers do not know the syntax of unsupported systems.
    const other = options.system === undefined ? otherSystem(reading.files) : undefined;
    if (other !== undefined) throw other.failure;
    if (!(error instanceof RangeError)) throw error;
    throw new InputError(
      `${reading.files.at(-1)?.path}:1:1: the text is nested too deeply to read`,
    );
  }
  return configurationOf(reading, options);
}
