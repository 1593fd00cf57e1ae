/** Tells the kinds of protocol apart. A protocol is either a model, written as steps, or a user's program. */
import type { Program } from "../program.js";
import type { Protocol } from "../protocol.js";

/** Whether the protocol is a model that spreads a single rumor. Every other model declares its own measures. */
export function isRumorModel({
  measures,
  program,
}: Pick<Protocol, "measures" | "program">): boolean {
  return measures === undefined && program === undefined;
}

/** Whether the program is a TypeScript node. Only these declare properties, a cluster size and a workload. */
export function isTypeScriptNode(program: Program | undefined): boolean {
  return program?.declared !== undefined;
}
