/** Functions that the engine calls for every protocol. The TypeScript bundle of a user's protocol contains them too. */
export * from "./kernels/digest";
export * from "./kernels/rumor";
export * from "./seldom";
export * from "./runtime/contacts";
export { markGroups } from "./kernels/rumor-marks";
export { isCutOff } from "./runtime/links";
export * from "./runtime/lives";
export { countLoad, countLoadSent, informOrigin } from "./runtime/infection";
export { mendLinks, nextMessage, openInbox } from "./runtime/mailbox";
export { sendPosted } from "./runtime/outbox";
export { clearLinks } from "./runtime/overlay";
export * from "./runtime/programs";
export { acquit, convict, countBeliever, forgetBelievers, measureBeliefs, subjectOf } from "./runtime/subjects";
export { firstActor, nextActor, sortPhases } from "./runtime/timers";
export { endDepartures } from "./runtime/transport";
export { openStretch, skipToMessages } from "./runtime/wheel";
/** Overlays that change during a trial. */
export * from "./views/cyclon";
export * from "./views/framework";
export * from "./views/hyparview";
export * from "./views/neighbours";
export * from "./views/newscast";
export { applyChurn, callRound, countUp } from "./runtime/bit-calls";
