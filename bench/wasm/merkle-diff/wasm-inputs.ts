/** The inputs of merkle-diff, in the form that users give theirs. */
import { kernelInputs } from "../kernel-inputs.js";

export const { name, sizes, unit, input, ts, wasm } = kernelInputs("merkle-diff");
