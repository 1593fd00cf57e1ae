/** `latency: 1ms` in a scenario file means what `--latency 1ms` means. */
import { isMapping, type Mapping } from "../../shared/json.js";
import { readersOf } from "../settings/setting.js";
import { NETWORK } from "../settings/table.js";

const isTime = (value: unknown): boolean =>
  typeof value === "number" || (typeof value === "string" && /^[-+.\d]/.test(value));
/** An empty text is not a number, although `Number` reads it as 0. */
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

/** The content of a file, with each short latency as its fields. The schema checks them, and refuses all other forms. */
export function withLatencyFields(content: unknown): unknown {
  if (!isMapping(content)) return content;
  const { scenarios, network } = content;
  if (Array.isArray(scenarios)) return { ...content, scenarios: scenarios.map(withLatencyFields) };
  if (!isMapping(network)) return content;
  const fields = fieldsOf(network["latency"]);
  // A field that the file has already must not be replaced.
  const isFree = Object.keys(fields ?? {}).every(
    (name) => name === "latency" || !(name in network),
  );
  return isFree ? { ...content, network: { ...network, ...fields } } : content;
}
