/** The parameter `disk`, for models of systems that keep part of their state on disk. */
import type { FieldSpec } from "../../shared/memory/layout.js";
import type { ProtocolSettings } from "../protocol.js";
import { choice } from "./parameters.js";

export const KEPT = 0;
export const LOST = 1;

/** @param content what the real system stores: "blocks" */
export const diskParameter = (content: string) =>
  choice(`whether a node that restarts still has its ${content}`, ["kept", "lost"], KEPT);

/** False with disk=lost, and in a model without the parameter. */
export function keepsDisk({ parameters }: Pick<ProtocolSettings, "parameters">): boolean {
  return parameters["disk"] === KEPT;
}

/** The options of a field that a restart clears only with disk=lost. */
export function onDisk(settings: ProtocolSettings): Partial<FieldSpec> {
  return { durable: keepsDisk(settings) };
}
