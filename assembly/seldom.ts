/**
 * Functions that the steps of most messages do not reach. A module exports them, because the optimiser otherwise copies
 * each into its only caller. That caller is then too large to be copied into the loop over messages.
 */
export { nextSlowly } from "./runtime/mailbox";
export { postGenerally, postSlowly, postToSlots, replySlowly } from "./runtime/post-slowly";
export { departure } from "./runtime/transport";
export { isReceived, listActors, takeMessages } from "./runtime/loops";
export { findActor } from "./runtime/timers";
export { gainRumor } from "./runtime/infection";
