/** The compiled files of a user's protocol. Every run asks about them, so this file imports no compiler. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Protocol } from "../../protocols/protocol.js";

export const MODULE = "hearsay.wasm";

/** Whether the protocol has been compiled for WebAssembly and for the microscope. */
export function hasModule({ built }: Protocol): boolean {
  // `built` is the cache folder of a user's protocol.
  const isBuiltIn = built === undefined;
  return isBuiltIn || existsSync(join(built, MODULE));
}

/**
 * Points a user's protocol at its build with runtime checks, which only the TypeScript backend runs. That build is in a
 * subfolder of `built`, the folder of the compiled files. A built-in protocol, or one without a model, has none.
 */
export function withIndexChecks(protocol: Protocol, subfolder = CHECKED): Protocol {
  const { built, model } = protocol;
  return built === undefined || model === undefined
    ? protocol
    : { ...protocol, built: join(built, subfolder) };
}

/** The subfolder of the compiled output that contains the checked steps. */
export const CHECKED = "checked";
/** Used instead of CHECKED in ordinary runs. In its steps, an out-of-range or null read is only a warning. */
export const TOLERANT = "tolerant";
