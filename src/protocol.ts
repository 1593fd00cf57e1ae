/** `hearsay/protocol`: the building blocks for declaring a protocol. Re-exports only. */
export {
  completeProtocol,
  defineProtocol,
  type DeclaredField,
  type DeclaredParameter,
  type ProtocolDeclaration,
} from "./protocols/define.js";
export type { Model } from "./protocols/model.js";
export { factorPerRound, initial, tolerance, vectorBytes } from "./protocols/shared/aggregation.js";
export { ESTIMATE_ANSWERS, ESTIMATE_REACHED } from "./protocols/shared/answers.js";
export { subjects } from "./protocols/shared/detector.js";
export { modelField } from "./protocols/shared/fields.js";
export { RUMOR_REACHES_ALL, allAgreeOn } from "./protocols/shared/laws.js";
export { measure, sums } from "./protocols/shared/measure.js";
export { choice, onOff, real, share, whole } from "./protocols/shared/parameters.js";
export type { Measures, Protocol, ProtocolSettings, TrafficBounds } from "./protocols/protocol.js";
export {
  activeRounds,
  contactTraffic,
  fanout,
  fanoutMean,
  payloadBytes,
  requestLoss,
  rumorBytes,
  rumorFields,
} from "./protocols/shared/rumor.js";
export { InputError } from "./shared/errors.js";
