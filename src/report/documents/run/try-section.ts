/**
 * "Try it here": the place where the page runs trials in the reader's browser, and the WASM module it
 * runs, packed. Controls and results come from src/browser/panel, which knows the protocols.
 */
import { readFileSync } from "node:fs";
import { deflateRawSync } from "node:zlib";
import { artifact } from "../../../shared/artifacts.js";
import { section, type Section } from "../../content.js";
import { escape } from "../../escape.js";

/** A protocol that is not the package's own. */
export interface OwnModule {
  readonly id: string;
  /** Script that puts the declaration where the panel finds it. */
  readonly declaration: string;
  readonly wasm: Uint8Array;
}

const packedScript = (id: string, wasm: Uint8Array): string => {
  const packed = deflateRawSync(wasm, { level: 9 }).toString("base64");
  return `<script type="application/octet-stream" id="${id}">${packed}</script>`;
};

/** Packed once: it takes longer than the rest of a page. */
let builtIn: string | undefined;

/** @param gone users' protocols in the page whose compiled steps could not be found */
export function trySection(own: readonly OwnModule[], gone: readonly string[]): Section[] {
  builtIn ??= packedScript("try-module", readFileSync(artifact("hearsay.browser.wasm")));
  const modules = own.map((each) => packedScript(`try-module-${each.id}`, each.wasm));
  const html = `<p class="lead">This page carries the WebAssembly kernels that the command line runs. Choose settings and run a trial in this browser: nothing is fetched and nothing is sent. The same settings end in the same state everywhere; the digest of that state shows it.</p>
${
  gone.length === 0
    ? ""
    : `<p class="note">Not here: ${gone.map(escape).join(", ")}. Compiled steps are kept on the machine that ran them; run the protocol again for a page that has them.</p>
`
}<p class="note scripts-only">This page was opened with scripts off: trials cannot be run in it.</p>
<form class="try" id="try-form">
<div id="try-controls"></div>
<p class="try-run"><button type="submit" class="primary" id="try-run">Run in this browser</button></p>
</form>
<div id="try-result"></div>
${[builtIn, ...modules].join("\n")}`;
  return section("try", ["Try it here", "Try it here"], [{ kind: "html", html }]);
}
