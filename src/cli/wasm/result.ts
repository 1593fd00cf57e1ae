/** The result of `hearsay wasm`, in each of its modes. */
import type { WasmRecord } from "../../records/wasm/record.js";
import { wasmContent } from "../../report/documents/wasm/document.js";
import { renderTerminal } from "../../report/formats/terminal.js";
import type { Context } from "../frame/context.js";
import { publish } from "../frame/publish.js";
import { recordResult, type RecordTargets } from "../frame/record.js";
import type { Result } from "../frame/result.js";

export function wasmResult(marked: WasmRecord, targets: RecordTargets, context: Context): Result {
  const { record, told } = publish(marked, context);
  return {
    ...recordResult(record, targets, () => wasmContent([record]), context.stdout),
    summary: () => renderTerminal(wasmContent([told]), context.stdout),
  };
}
