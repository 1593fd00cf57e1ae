/** Defines `defineNode`, the only function that `hearsay/node` exports. */
import type { NodeDefinition } from "./definition.js";

/** Returns its argument unchanged. It lets TypeScript infer the parameter types of `start` and of the properties. */
export function defineNode<View = undefined>(
  definition: NodeDefinition<View>,
): NodeDefinition<View> {
  return definition;
}
