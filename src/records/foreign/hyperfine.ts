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
  parameters,
  measurements: z.array(measurement).min(1),
});

export function readHyperfine(name: string, value: unknown): ToolResults {
  const isV2 = (value as { schema_version?: unknown }).schema_version === 2;
  const runs = isV2 ? runsOfV2(name, value) : runsOfV1(name, value);
  const ids = idsOf(runs);
  return {
    tool: "hyperfine",
    benches: runs.map(({ command, ns, codes }, index) => {
      // The time of a failed command shows nothing about its speed.
      const bad = codes.find((code) => code !== 0);
      if (bad !== undefined) throw new InputError(`${name}: ${command} exited with code ${bad}`);
      return fromSamples(ids[index]!, ns);
    }),
  };
}

/**
 * Gives each run a unique id. Runs of the same command are told apart by a parameter that only `--prepare` or `--setup`
 * uses, or else by their order.
 */
function idsOf(runs: readonly Run[]): string[] {
  const byCommand = Map.groupBy(runs, ({ command }) => command);
  const seen = new Map<string, number>();
  return runs.map(({ command, parameters = {} }) => {
    const values = Object.entries(parameters).map(
      ([name, value]) => `${name}=${parameterText(value)}`,
    );
    const needsParameters = byCommand.get(command)!.length > 1 && values.length > 0;
    const id = needsParameters ? `${command} (${values.join(", ")})` : command;
    seen.set(id, (seen.get(id) ?? 0) + 1);
    return seen.get(id) === 1 ? id : `${id} (${seen.get(id)!})`;
  });
}

function parameterText(value: unknown): string {
  if (typeof value === "object" && value !== null && "value" in value)
    return parameterText(value.value);
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** All executions of one command: the time and the exit code of each. */
interface Run {
  readonly command: string;
  readonly parameters: Readonly<Record<string, unknown>> | undefined;
  readonly ns: readonly number[];
  readonly codes: readonly (number | null)[];
}

function runsOfV1(name: string, value: unknown): Run[] {
  const { results } = checked(name, z.object({ results: z.array(resultV1).min(1) }), value);
  return results.map(({ command, parameters, times, exit_codes: codes = [] }) => {
    return { command, parameters, ns: times.map((seconds) => seconds * 1e9), codes };
  });
}

function runsOfV2(name: string, value: unknown): Run[] {
  const { results } = checked(name, z.object({ results: z.array(resultV2).min(1) }), value);
  return results.map(({ command, parameters, measurements }) => ({
    command,
    parameters,
    ns: measurements.map(({ time_wall_clock: { value: time, unit } }) => time * nsOf(name, unit)),
    codes: measurements.flatMap(({ exit_code: code }) => (code === undefined ? [] : [code])),
  }));
}
