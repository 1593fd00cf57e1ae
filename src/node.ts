/** `hearsay/node`: the types of a TypeScript node. Re-exports only. */
export { defineNode } from "./optional/own-code/nodes/define.js";
export type { NodeContext, NodeDefinition } from "./optional/own-code/nodes/definition.js";
export type { Operation, Workload } from "./optional/own-code/workloads/workload.js";
