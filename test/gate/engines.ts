/** The installed engines that tests use. */
import { findEngines, type Engine } from "../../src/harness/wasm/engines/find.js";
import { isFull } from "../sample.js";

/** Firefox takes seconds to start, so only the nightly run has it. */
export const ENGINES: readonly Engine[] = findEngines("all", (line) =>
  console.warn(`skipped: ${line}`),
).filter(({ engine }) => isFull || engine !== "firefox");
