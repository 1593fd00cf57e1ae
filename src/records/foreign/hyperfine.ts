/** hyperfine 1 and 2, `--export-json` (sharkdp/hyperfine): whole processes. */
import { z } from "zod";
import { InputError } from "../../shared/errors.js";
import { checked, fromSamples, nsOf, type Found } from "./record.js";

const first = z.object({
  command: z.string().min(1),
  /** Seconds. */
  times: z.array(z.number().positive()).min(1),
  exit_codes: z.array(z.int().nullable()).optional(),
});
const measurement = z.object({
  time_wall_clock: z.object({ value: z.number().positive(), unit: z.string() }),
  exit_code: z.int().nullish(),
});
const second = z.object({
  command: z.string().min(1),
  measurements: z.array(measurement).min(1),
});

export function readHyperfine(name: string, value: unknown): Found {
  const isSecond = (value as { schema_version?: unknown }).schema_version === 2;
  const runs = isSecond ? runsOfSecond(name, value) : runsOfFirst(name, value);
  return {
    tool: "hyperfine",
    benches: runs.map(({ command, ns, codes }) => {
      // Time of a command that failed is the time to a failure.
      const bad = codes.find((code) => code !== 0);
      if (bad !== undefined) throw new InputError(`${name}: ${command} ended with ${bad}`);
      return fromSamples(command, ns);
    }),
  };
}

interface Run {
  readonly command: string;
  readonly ns: readonly number[];
  readonly codes: readonly (number | null)[];
}

function runsOfFirst(name: string, value: unknown): Run[] {
  const { results } = checked(name, z.object({ results: z.array(first).min(1) }), value);
  return results.map(({ command, times, exit_codes: codes = [] }) => {
    return { command, ns: times.map((seconds) => seconds * 1e9), codes };
  });
}

function runsOfSecond(name: string, value: unknown): Run[] {
  const { results } = checked(name, z.object({ results: z.array(second).min(1) }), value);
  return results.map(({ command, measurements }) => ({
    command,
    ns: measurements.map(({ time_wall_clock: { value: time, unit } }) => time * nsOf(name, unit)),
    codes: measurements.flatMap(({ exit_code: code }) => (code === undefined ? [] : [code])),
  }));
}
