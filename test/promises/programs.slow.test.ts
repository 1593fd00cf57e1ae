/** Programs that were compiled for interface 1 run as they are. */
import { it } from "vitest";
import { expectReleasedResult } from "./written.js";

it.each(["node.wasm", "watch.wasm"])("%s gives the result of the release", expectReleasedResult);
