/** Reads github-action-benchmark's format, a list of `{ name, unit, value }`. `hearsay export` also writes it. */
import * as z from "zod";
import { InputError } from "../../shared/errors.js";
import { checked } from "../json-text.js";
import { nsOf, fromStatistics, type ToolResults } from "./record.js";

const TOOL = "github-action-benchmark";

const entry = z.object({ name: z.string().min(1), unit: z.string(), value: z.number().positive() });

export function isGithubAction(value: readonly unknown[]): boolean {
  const [first] = value;
  return typeof first === "object" && first !== null && "unit" in first && "value" in first;
}

/** @throws InputError for a value that is not a time, such as a rate or a size */
export function readGithubAction(name: string, value: unknown): ToolResults {
  const entries = checked(`${name} (${TOOL})`, z.array(entry).min(1), value);
  const benches = entries.map(({ name: id, unit, value: time }) => {
    const meanNs = time * nsOf(`${name} (${TOOL}): ${id}`, unit.replace(/\/(?:iter|op)$/, ""));
    if (!Number.isFinite(meanNs))
      throw new InputError(`${name} (${TOOL}): ${id} is not a valid time`);
    return fromStatistics(id, 1, { meanNs });
  });
  return { tool: TOOL, benches };
}
