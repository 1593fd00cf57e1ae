/** What a page needs to run trials, packed: the scripts of its workers and the WASM modules. */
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

/** src/browser/playground/runner.ts reads these elements. A worker runs the scripts in their order. */
function packed(attribute: string, content: Uint8Array | string): string {
  const text = deflateRawSync(content).toString("base64");
  return `<script type="application/octet-stream" ${attribute}>${text}</script>`;
}

function packedScript(name: string): string {
  return packed("data-worker", readFileSync(artifact("report", `${name}.js`)));
}

/** Packed only once, because that takes longer than the rest of a page. */
let engine: string | undefined;

/** The simulator with all built-in models on WASM, and these protocols of users. */
export function packedEngine(own: readonly OwnModule[] = []): string {
  engine ??= [
    packedScript("worker"),
    packed('data-module=""', readFileSync(artifact("hearsay.browser.wasm"))),
  ].join("\n");
  const added = own.flatMap(({ id, declaration, wasm }) => [
    packed("data-worker", declaration),
    packed(`data-module="${escape(id)}"`, wasm),
  ]);
  return [...added, engine].join("\n");
}

/** The TypeScript backend, to be timed, and its build that reports every message. They go before the engine. */
export function packedBackends(): string {
  return ["worker-ts", "worker-watched"].map(packedScript).join("\n");
}
