/** Redirects from the old addresses of renamed pages. A static host cannot redirect, so each is an HTML page. */
import { posix } from "node:path";
import { stagedName } from "./pages.ts";

/** The current file for each old one. Never reuse an old name, because released versions link to it. */
export const MOVED_PAGES: Readonly<Record<string, string>> = {
  "docs/environment.md": "docs/faults-and-links.md",
  "docs/fidelity.md": "docs/real-system-validation.md",
  "docs/files.md": "docs/input-files.md",
  "docs/formats.md": "docs/import-export.md",
  "docs/guide/README.md": "docs/suites/README.md",
  "docs/guide/failure-detectors.md": "docs/suites/failure-detectors.md",
  "docs/guide/faults.md": "docs/suites/faults.md",
  "docs/guide/peers.md": "docs/suites/peers.md",
  "docs/guide/questions.md": "docs/suites/questions.md",
  "docs/guide/rumors.md": "docs/suites/rumors.md",
  "docs/guide/streams.md": "docs/suites/streams.md",
  "docs/hunt-models.md": "docs/model-properties.md",
  "docs/laws.md": "docs/metamorphic-tests.md",
  "docs/measuring.md": "docs/regression-gate.md",
  "docs/measuring-method.md": "docs/statistical-method.md",
  "docs/node-world.md": "docs/node-apis.md",
  "docs/nodes.md": "docs/typescript-nodes.md",
  "docs/own-questions.md": "docs/custom-measures.md",
  "docs/reductions.md": "docs/tracked-nodes.md",
  "docs/trust.md": "docs/model-validation.md",
  "docs/your-benches.md": "docs/your-benchmarks.md",
  "docs/your-code.md": "docs/c-rust-go.md",
};

const htmlName = (file: string): string => stagedName(file).replace(/\.md$/, ".html");

/** The script keeps the anchor. The refresh cannot, so it is only a fallback. */
function redirectTo(url: string): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>This page has moved</title>
<link rel="canonical" href="${url}">
<script>location.replace("${url}" + location.search + location.hash);</script>
<noscript><meta http-equiv="refresh" content="0; url=${url}"></noscript>
<p><a href="${url}">This page has moved.</a></p>
</html>
`;
}

/** The HTML of each redirect, by its path in the site. URLs are relative, so they work under any base path. */
export function redirectPages(): Map<string, string> {
  const pages = new Map<string, string>();
  for (const [oldFile, newFile] of Object.entries(MOVED_PAGES)) {
    const url = posix.relative(posix.dirname(oldFile), htmlName(newFile));
    pages.set(htmlName(oldFile), redirectTo(url));
  }
  return pages;
}
