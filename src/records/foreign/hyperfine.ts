/** Reads the `--export-json` output of hyperfine 1 and 2 (sharkdp/hyperfine), which times whole processes. */
import * as z from "zod";
import { InputError } from "../../shared/errors.js";
import { checked } from "../json-text.js";
import { fromSamples, nsOf, type ToolResults } from "./record.js";

const parameters = z.record(z.string(), z.unknown()).optional();
const resultV1 = z.object({
  command: z.string().min(1),
  parameters,
  /** Seconds. hyperfine subtracts the start of the shell, which can leave 0. */
  times: z.array(z.number().min(0)).min(1),
  exit_codes: z.array(z.int().nullable()).optional(),
});
const measurement = z.object({
  time_wall_clock: z.object({ value: z.number().min(0), unit: z.string() }),
  exit_code: z.int().nullish(),
});
const resultV2 = z.object({
  command: z.string().min(1),
  /** From --command-name. Version 1 writes it in place of the command. */
  name: z.string().nullish(),
  parameters,
  measurements: z.array(measurement).min(1),
});

/** The result for one command, in the same form for both versions: the time and the exit code of each execution. */
interface CommandResult {
  readonly command: string;
  readonly parameters: Readonly<Record<string, unknown>> | undefined;
  readonly ns: readonly number[];
  readonly exitCodes: readonly (number | null)[];
}

export function readHyperfine(fileName: string, value: unknown): ToolResults {
  const isV2 = (value as { schema_version?: unknown }).schema_version === 2;
  const results = isV2 ? resultsOfV2(fileName, value) : resultsOfV1(fileName, value);
  const ids = idsOf(results);
  return {
    tool: "hyperfine",
    benches: results.map(({ command, ns, exitCodes }, index) => {
      // The time of a failed command shows nothing about its speed.
      const failureCode = exitCodes.find((code) => code !== 0);
      if (failureCode !== undefined)
        throw new InputError(`${fileName}: ${command} exited with code ${failureCode}`);
      return fromSamples(ids[index]!, ns);
    }),
  };
}

/**
 * Gives each result a unique id, which is normally its command. A command can occur twice, as when only `--prepare` or
 * `--setup` uses a parameter. Its ids then show the parameters, "make (jobs=4)", or else a counter, "make (2)".
 */
function idsOf(results: readonly CommandResult[]): string[] {
  const byCommand = Map.groupBy(results, ({ command }) => command);
  const timesSeen = new Map<string, number>();
  return results.map(({ command, parameters = {} }) => {
    const assignments = Object.entries(parameters).map(
      ([name, value]) => `${name}=${parameterText(value)}`,
    );
    const needsParameters = byCommand.get(command)!.length > 1 && assignments.length > 0;
    const id = needsParameters ? `${command} (${assignments.join(", ")})` : command;
    const occurrence = (timesSeen.get(id) ?? 0) + 1;
    timesSeen.set(id, occurrence);
    return occurrence === 1 ? id : `${id} (${occurrence})`;
  });
}

/** A parameter's value as text. The file may wrap the value in an object, as in `{ "value": 4 }`. */
function parameterText(value: unknown): string {
  if (typeof value === "object" && value !== null && "value" in value)
    return parameterText(value.value);
  return typeof value === "string" ? value : JSON.stringify(value);
}

function resultsOfV1(fileName: string, value: unknown): CommandResult[] {
  const { results } = checked(fileName, z.object({ results: z.array(resultV1).min(1) }), value);
  return results.map(({ command, parameters, times, exit_codes: exitCodes = [] }) => {
    return { command, parameters, ns: times.map((seconds) => seconds * 1e9), exitCodes };
  });
}

function resultsOfV2(fileName: string, value: unknown): CommandResult[] {
  const { results } = checked(fileName, z.object({ results: z.array(resultV2).min(1) }), value);
  return results.map(({ command, name, parameters, measurements }) => ({
    command: name || command,
    parameters,
    ns: measurements.map(
      ({ time_wall_clock: { value: time, unit } }) => time * nsOf(fileName, unit),
    ),
    exitCodes: measurements.flatMap(({ exit_code: code }) => (code === undefined ? [] : [code])),
  }));
}
