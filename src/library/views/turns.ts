/** What the library and the simulator both need to call the kernels of assembly/views. */
import { CYCLON, FRAMEWORK, HYPARVIEW, NEWSCAST } from "../../../assembly/views/context.js";

/** The `rule` of assembly/views/turns.ts for each protocol. */
export const RULES = {
  cyclon: CYCLON,
  framework: FRAMEWORK,
  newscast: NEWSCAST,
  hyparview: HYPARVIEW,
};

/** About a millisecond of work. */
const SLICE_NODES = 4096;

/** V8 switches to optimised WebAssembly only between calls, so one call for a million nodes would run unoptimised. */
export function inSlices(
  first: number,
  end: number,
  run: (first: number, end: number) => void,
): void {
  for (let at = first; at < end; at += SLICE_NODES) run(at, Math.min(end, at + SLICE_NODES));
}
