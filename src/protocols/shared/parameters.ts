/** Helpers for declaring parameters: the meaning, then default, minimum and maximum. */
import type { ParameterSpec } from "../protocol.js";

type Limits = readonly [byDefault: number, min: number, max: number];

/** A whole number. */
export function whole(
  description: string,
  [byDefault, min, max]: Limits,
  unit = "",
): ParameterSpec {
  return { description, default: byDefault, min, max, integer: true, unit };
}

/** Any number. */
export function real(description: string, limits: Limits, unit = ""): ParameterSpec {
  return { ...whole(description, limits, unit), integer: false };
}

/** A number from 0 to 1. */
export function share(description: string, byDefault = 0): ParameterSpec {
  return real(description, [byDefault, 0, 1]);
}

/** One of several named options. The parameter's value, and `byDefault`, are indexes in `choices`. */
export function choice(
  description: string,
  choices: readonly string[],
  byDefault = 0,
): ParameterSpec {
  return { ...whole(description, [byDefault, 0, choices.length - 1]), choices };
}

export function onOff(description: string, byDefault: 0 | 1): ParameterSpec {
  return choice(description, ["off", "on"], byDefault);
}
