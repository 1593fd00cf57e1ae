/** `hearsay/node`: the types of a TypeScript node. Re-exports only. */
export { defineNode } from "./simulator/nodes/define.js";
export type { NodeContext, NodeDefinition } from "./simulator/nodes/definition.js";
export type { Operation, Workload } from "./simulator/workloads/workload.js";
