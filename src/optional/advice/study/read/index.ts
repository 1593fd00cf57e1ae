/**
 * Reads an operator's configuration the way its system (Consul, Redis, etcd or Cassandra) would. Results and errors
 * show only numbers and positions, never the files' text, which may contain secrets.
 */
import { configurationOf, type Configuration } from "./configuration.js";
import type { ReadOptions } from "./rules.js";
import { Reading } from "./files.js";
import { checkSyntax } from "./gaps.js";
import { loadMentioned } from "./guard.js";
import { otherSystem } from "./recognize.js";

/** The path of a file or a folder, or a text that was read already. */
export type Input = string | { readonly name: string; readonly text: string };

/**
 * @param inputs in merge order: later inputs override earlier ones, if the system merges them
 * @throws InputError "FILE:LINE:COLUMN: …", which never quotes the file
 */
export function readConfiguration(
  inputs: readonly Input[],
  options: ReadOptions = {},
): Configuration {
  const reading = new Reading(options.env ?? new Map());
  for (const input of inputs) {
    if (typeof input === "string") reading.readPath(input);
    else reading.readText(input.name, input.text);
  }
  // Read each container's start command only now, because a later file may replace it.
  reading.readStarts();
  const isBroken = reading.gaps.some(({ kind }) => kind === "syntax");
  // A parse failure may mean that the file belongs to an unsupported system.
  const other = isBroken && options.system === undefined ? otherSystem(reading.files) : undefined;
  if (other !== undefined) throw other.failure;
  checkSyntax(reading, (options.set ?? []).length > 0);
  // Load nearby files that the input mentions, such as a template, so that they are searched for keys too.
  loadMentioned(reading);
  return configurationOf(reading, options);
}
