/** Memory that each worker has for itself, and that only some trials need. */
import { highestRatio } from "../environment/lossy.js";
import type { ProtocolSettings } from "../../../protocols/protocol.js";
import type { FieldSpec } from "../../../shared/memory/layout.js";
import type { TrialSettings } from "../../scenario/scenario.js";
import { messageSize } from "./posts.js";

/** The parts of two workers do not share a line of the cache. */
const LINE_BYTES = 64;

export function workerFields(settings: TrialSettings, asked: ProtocolSettings): FieldSpec[] {
  const { protocol, network, workers } = settings;
  const field = (name: string, bytes: number, meaning: string): FieldSpec[] => {
    const count = workers * LINE_BYTES * Math.ceil(bytes / LINE_BYTES);
    return count === 0 ? [] : [{ name, type: "u8", count, meaning }];
  };
  const hasDuplicates = highestRatio(network, "duplicate") > 0;
  return [
    ...field("modelScratch", protocol.scratchBytes?.(asked) ?? 0, "scratch of the model"),
    ...field(
      "secondCopies",
      hasDuplicates ? messageSize(settings) : 0,
      "a message that comes again",
    ),
  ];
}
