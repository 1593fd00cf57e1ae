/** Compresses and embeds the worker scripts and WASM modules that a page needs to run trials. */
import { readFileSync } from "node:fs";
import { deflateRawSync } from "node:zlib";
import { artifact } from "../../shared/artifacts.js";
import { escape } from "../escape.js";

/** A user's protocol. */
export interface OwnModule {
  readonly id: string;
  /** Script that puts the declaration where a worker finds it. */
  readonly declaration: string;
  readonly wasm: Uint8Array;
}

/**
 * An inert script element that holds `content`, deflated and in base64. src/browser/playground/runner.ts reads these
 * elements, and a worker runs the scripts in document order.
 */
function packedElement(attribute: string, content: Uint8Array | string): string {
  const text = deflateRawSync(content).toString("base64");
  return `<script type="application/octet-stream" ${attribute}>${text}</script>`;
}

function packedScript(name: string): string {
  return packedElement("data-worker", readFileSync(artifact("report", `${name}.js`)));
}

/** Cached, because compressing the engine takes longer than rendering the rest of a page. */
let engine: string | undefined;

/** The simulator with all built-in WASM models, plus the given user-defined protocols. */
export function packedEngine(userModules: readonly OwnModule[] = []): string {
  engine ??= [
    packedScript("worker"),
    packedElement('data-module=""', readFileSync(artifact("hearsay.browser.wasm"))),
  ].join("\n");
  const added = userModules.flatMap(({ id, declaration, wasm }) => [
    packedElement("data-worker", declaration),
    packedElement(`data-module="${escape(id)}"`, wasm),
  ]);
  return [...added, engine].join("\n");
}

/** Two builds of the TypeScript backend: one for timing, one that records every message. They must precede the engine. */
export function packedBackends(): string {
  return ["worker-ts", "worker-watched"].map(packedScript).join("\n");
}
