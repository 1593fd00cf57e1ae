/**
 * Expands the shorthand of the `--latency` flag into separate settings, so that a scenario file can use it too:
 *
 *     latency: 1ms              ->  latency: constant, latencyMs: 1ms
 *     latency: [1, 5]           ->  latency: constant, latencyMs: [1, 5]
 *     latency: uniform:10:100   ->  latency: uniform, latencyMsMin: 10, latencyMsMax: 100
 */
import { isMapping, type Mapping } from "../../shared/json.js";
import { settingsOfChoice } from "../settings/setting.js";
import { NETWORK } from "../settings/table.js";

/** Expands each shorthand in the content of a scenario or suite file. Invalid forms are left to the schema. */
export function withLatencyFields(content: unknown): unknown {
  if (!isMapping(content)) return content;
  const { scenarios, network } = content;
  if (Array.isArray(scenarios)) return { ...content, scenarios: scenarios.map(withLatencyFields) };
  if (!isMapping(network)) return content;
  const expanded = expandShorthand(network["latency"]) ?? {};
  // Do not expand a shorthand that would overwrite a field that the file sets explicitly.
  const hasConflict = Object.keys(expanded).some((name) => name !== "latency" && name in network);
  return hasConflict ? content : { ...content, network: { ...network, ...expanded } };
}

/** The settings that a shorthand stands for. Undefined if the value is not a shorthand. */
function expandShorthand(latency: unknown): Mapping | undefined {
  if (Array.isArray(latency) && latency.length > 0 && latency.every(isTime))
    return { latency: "constant", latencyMs: latency.map(numberIfNumeric) };
  if (typeof latency !== "string" && typeof latency !== "number") return undefined;
  const { kind, values, fields } = latencyParts(String(latency));
  if (values.length === 0 || values.length > fields.length) return undefined;
  const entries = values.map((text, index) => [fields[index]!, numberIfNumeric(text)] as const);
  return { latency: kind, ...Object.fromEntries(entries) };
}

/**
 * Splits KIND[:VALUE[:VALUE]]. A time alone is short for constant:TIME. `fields` names the settings of that kind, in
 * the order of the values. For "uniform:10:100" they are ["latencyMsMin", "latencyMsMax"].
 */
export function latencyParts(text: string) {
  const [kind = "", ...values] = (isTime(text) ? `constant:${text}` : text).split(":");
  return { kind, values, fields: settingsOfChoice(NETWORK, "latency", kind) };
}

/** Whether the value is a number, or text that begins like one, such as "1ms". */
function isTime(value: unknown): boolean {
  return typeof value === "number" || (typeof value === "string" && /^[-+.\d]/.test(value));
}

/** Converts "10" to 10. Other text stays, such as "1ms", or "", which `Number` would read as 0. */
function numberIfNumeric(text: unknown): unknown {
  return String(text).trim() === "" || Number.isNaN(Number(text)) ? text : Number(text);
}
