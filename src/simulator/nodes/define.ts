/** The one function of `hearsay/node`. */
import type { NodeDefinition } from "./definition.js";

/** Returns its argument. It gives `start` the type of its context, and the properties the type of the views. */
export function defineNode<View = undefined>(
  definition: NodeDefinition<View>,
): NodeDefinition<View> {
  return definition;
}
