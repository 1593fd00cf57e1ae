/** Expands the shorthand of the `--latency` flag, so that a scenario file can use it too, as in `latency: 1ms`. */
import { isMapping, type Mapping } from "../../shared/json.js";
import { readersOf } from "../settings/setting.js";
import { NETWORK } from "../settings/table.js";

const isTime = (value: unknown): boolean =>
  typeof value === "number" || (typeof value === "string" && /^[-+.\d]/.test(value));
/** Converts numeric text to a number, and leaves other text unchanged, including "", which `Number` reads as 0. */
const valueOf = (text: unknown): unknown =>
  String(text).trim() === "" || Number.isNaN(Number(text)) ? text : Number(text);

/** Splits KIND[:VALUE[:VALUE]], or a time alone for a constant. `fields` are the settings that the values belong to. */
export function latencyParts(text: string) {
  const [kind = "", ...values] = (isTime(text) ? `constant:${text}` : text).split(":");
  return { kind, values, fields: readersOf(NETWORK, "latency", kind) };
}

/** The fields for a time, a list of times, or KIND:VALUE:VALUE. Undefined for anything else. */
function fieldsOf(latency: unknown): Mapping | undefined {
  if (Array.isArray(latency) && latency.length > 0 && latency.every(isTime))
    return { latency: "constant", latencyMs: latency.map(valueOf) };
  if (typeof latency !== "string" && typeof latency !== "number") return undefined;
  const { kind, values, fields } = latencyParts(String(latency));
  if (values.length === 0 || values.length > fields.length) return undefined;
  return {
    latency: kind,
    ...Object.fromEntries(values.map((text, at) => [fields[at]!, valueOf(text)] as const)),
  };
}

/** Replaces each latency shorthand in a file's content with separate fields. Invalid forms are left to the schema. */
export function withLatencyFields(content: unknown): unknown {
  if (!isMapping(content)) return content;
  const { scenarios, network } = content;
  if (Array.isArray(scenarios)) return { ...content, scenarios: scenarios.map(withLatencyFields) };
  if (!isMapping(network)) return content;
  const fields = fieldsOf(network["latency"]);
  // Do not expand a shorthand that would overwrite a field that the file sets explicitly.
  const hasNoConflict = Object.keys(fields ?? {}).every(
    (name) => name === "latency" || !(name in network),
  );
  return hasNoConflict ? { ...content, network: { ...network, ...fields } } : content;
}
