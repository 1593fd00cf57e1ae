/** Compresses and embeds the worker scripts and WASM modules that a page needs to run trials. */
import { readFileSync } from "node:fs";
import { deflateRawSync } from "node:zlib";
import { artifact } from "../../shared/artifacts.js";
import { escape } from "../escape.js";

/** A protocol that a user wrote, in its built form. */
export interface OwnModule {
  readonly id: string;
  /** A script that makes the protocol's declaration (its parameters and measures) available to a worker. */
  readonly declaration: string;
  readonly wasm: Uint8Array;
}

/**
 * An inert script element that holds `content`, deflated and in base64. src/optional/playground/browser/runner.ts reads these
 * elements, and a worker runs the scripts in document order.
 * @param attribute says what the content is:
 * - `data-script`: the script of the page, which src/browser/unpack-script.ts runs.
 * - `data-worker`: a script for the worker.
 * - `data-module="ID"`: the WASM module of the user's protocol with this id.
 * - `data-module=""`: the WASM module of all built-in protocols.
 */
export function packedElement(attribute: string, content: Uint8Array | string): string {
  const text = deflateRawSync(content, { level: 9 }).toString("base64");
  return `<script type="application/octet-stream" ${attribute}>${text}</script>`;
}

function packedScript(name: string): string {
  return packedElement("data-worker", readFileSync(artifact("report", `${name}.js`)));
}

/** Cached, because compressing the engine takes longer than rendering the rest of a page. */
let engine: string | undefined;

/** Elements for the user's protocols, then for the engine: the simulator's script and the built-in WASM module. */
export function packedEngine(userModules: readonly OwnModule[] = []): string {
  engine ??= [
    packedScript("worker"),
    packedElement('data-module=""', readFileSync(artifact("hearsay.browser.wasm"))),
  ].join("\n");
  const userElements = userModules.flatMap(({ id, declaration, wasm }) => [
    packedElement("data-worker", declaration),
    packedElement(`data-module="${escape(id)}"`, wasm),
  ]);
  return [...userElements, engine].join("\n");
}

/**
 * Elements for two builds of the TypeScript backend: "worker-ts" is for timing, and "worker-watched" records every
 * message. In the page, they must precede the engine.
 */
export function packedBackends(): string {
  return ["worker-ts", "worker-watched"].map(packedScript).join("\n");
}
