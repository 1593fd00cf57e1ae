/** Reads the output of `node --bench --bench-reporter=json`, which has one event on each line. */
import * as z from "zod";
import { InputError } from "../../shared/errors.js";
import { checked, jsonLinesOf, parseJson } from "../json-text.js";
import { distinctIds } from "./names.js";
import { fromSamples, type ToolResults } from "./record.js";

/** Other lines may lie between the events, such as those of `npm run`. */
export const NODE_BENCH_EVENT = /^\{"type":"bench:(\w+)"/m;

const completion = z.object({
  data: z.object({
    entryFile: z.string().nullable(),
    /** The names of its suites, and then its own. */
    namePath: z.array(z.string()).min(1),
    params: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])),
    samples: z.array(
      z.object({ operations: z.number().positive(), duration_ns: z.string().regex(/^\d+$/) }),
    ),
    error: z.unknown().optional(),
  }),
});

export function readNodeBench(name: string, text: string): ToolResults {
  const lines = Map.groupBy(jsonLinesOf(text), (line) => NODE_BENCH_EVENT.exec(line.text)?.[1]);
  if (!lines.has("summary"))
    throw new InputError(`${name} (node:bench) has no "bench:summary": the run did not end`);
  const results = (lines.get("complete") ?? []).map((line) => {
    const place = `${name} line ${line.number}`;
    return checked(place, completion, parseJson(place, line.text)).data;
  });
  const ids = distinctIds(
    results.map(({ entryFile, namePath, params }) => ({
      file: entryFile ?? "",
      groups: namePath.slice(0, -1),
      name: [namePath.at(-1), ...Object.entries(params).map((pair) => pair.join("="))].join(" "),
    })),
  );
  const all = results.map(({ samples, error }, at) => ({
    id: ids[at]!,
    // A benchmark that fails keeps the samples that it had until then.
    ns:
      error === undefined ? samples.map((each) => Number(each.duration_ns) / each.operations) : [],
  }));
  return {
    tool: "node:bench",
    benches: all.filter(({ ns }) => ns.length > 0).map(({ id, ns }) => fromSamples(id, ns)),
    empty: all.filter(({ ns }) => ns.length === 0).map(({ id }) => id),
  };
}
