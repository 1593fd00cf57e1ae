/** Declares that a built-in model's turns take unusually long to simulate. */
import type { Protocol } from "../protocol.js";

/** An entry to spread into the model's declaration, whose type lacks it because users' protocols cannot have it. */
export function slowTurns(turnCost: number): Pick<Protocol, "turnCost"> {
  return { turnCost };
}
