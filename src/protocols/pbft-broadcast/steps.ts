/**
 * PBFT (Castro, Liskov 1999). Every vote goes to every validator. pbft-gossip shares all other rules.
 * - The primary proposes an entry. Validators that accept it send a prepare.
 * - A validator with a quorum of prepares sends a commit. A quorum of commits decides the entry.
 * - Validators that see no progress change the view, and with it the primary.
 */
export { afterMessages, afterTurns, beforeMessages } from "../shared/steps/decisions";
export { eachTick, measure, onMessage, onTurn } from "../shared/steps/pbft";
export { start } from "../shared/steps/succession";
