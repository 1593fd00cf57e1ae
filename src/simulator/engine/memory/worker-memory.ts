/** Optional per-worker memory: the model's scratch space, and a buffer for duplicated messages. */
import { highestRatio } from "../environment/lossy.js";
import type { ProtocolSettings } from "../../../protocols/protocol.js";
import type { FieldSpec } from "../../../shared/memory/layout.js";
import { field } from "../../../protocols/shared/fields.js";
import type { TrialSettings } from "../../scenario/scenario.js";
import { messageSize } from "./posts.js";

/** Padding, so that two workers never share a cache line. */
const LINE_BYTES = 64;

/** @param forProtocol the part of `settings` that a protocol may see when it states its memory needs */
export function workerFields(settings: TrialSettings, forProtocol: ProtocolSettings): FieldSpec[] {
  const { protocol, network, workers } = settings;
  const perWorkerField = (name: string, bytes: number, meaning: string): FieldSpec[] => {
    const totalBytes = workers * LINE_BYTES * Math.ceil(bytes / LINE_BYTES);
    return totalBytes === 0 ? [] : [field(name, "u8", totalBytes, meaning)];
  };
  const hasDuplicates = highestRatio(network, "duplicate") > 0;
  return [
    ...perWorkerField(
      "modelScratch",
      protocol.scratchBytes?.(forProtocol) ?? 0,
      "scratch of the model",
    ),
    // Room for one message that the network duplicates, until its second copy is delivered.
    ...perWorkerField(
      "secondCopies",
      hasDuplicates ? messageSize(settings) : 0,
      "a message that comes again",
    ),
  ];
}
