/** Renders the playground as a self-contained, offline page. src/optional/playground/browser builds its interface. */
import { packageVersion } from "../../../shared/artifacts.js";
import { clientScript, renderDocument } from "../../../report/document.js";
import { escape } from "../../../report/escape.js";
import { packedBackends, packedEngine } from "../../../report/playground/parts.js";
import { PLAYGROUND_TITLE } from "../../../report/read-heading.js";

/** @param docs the URL of the documentation, absolute or relative to the page */
export function renderPlayground(docs: string): string {
  const version = escape(packageVersion());
  const body = `<header class="pg-bar"><a href="#"><b>hearsay</b> <span>playground</span></a> <a class="pg-docs" href="${escape(docs)}">Docs</a></header>
<main class="pg-page" data-version="${version}" tabindex="-1">
<div id="welcome">
<h1>Gossip protocols, running in your browser</h1>
<p>Move a slider, crash a node, and send the link. Every run is simulated on this device, and gives the same result as the command line.</p>
<p class="scripts-only">Enable JavaScript to use the playground.</p>
<p class="pg-foot">hearsay ${version}. This page is one file: nothing is fetched, and nothing is sent. Cities: GeoNames, CC BY 4.0. Coasts: Natural Earth.</p>
</div>
</main>
${packedBackends()}
${packedEngine()}`;
  const script = clientScript("playground");
  return renderDocument({
    title: PLAYGROUND_TITLE,
    body,
    script,
    look: "playground",
    runsWasm: true,
  });
}
