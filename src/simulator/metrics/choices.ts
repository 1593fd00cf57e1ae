/** Names the choices among a run's parameters, which the engine and the record hold as indexes. */
import type { Protocol } from "../../protocols/protocol.js";

/** The field `choices` of a recorded scenario. */
export function choicesField(
  protocol: Protocol,
  parameters: Readonly<Record<string, unknown>>,
): { choices?: Record<string, string> } {
  const names = Object.entries(parameters).flatMap(([name, index]) => {
    const choice = protocol.parameters[name]?.choices?.[Number(index)];
    return choice === undefined ? [] : [[name, choice] as const];
  });
  return names.length === 0 ? {} : { choices: Object.fromEntries(names) };
}
