/** Redirects from the old addresses of renamed pages. A static host cannot redirect, so each is an HTML page. */
import { posix } from "node:path";
import { anchorOf, anchorsIn, stagedName } from "./pages.ts";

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
  "docs/guide/questions.md": "docs/suites/README.md",
  "docs/guide/rumors.md": "docs/suites/rumors.md",
  "docs/guide/streams.md": "docs/suites/streams.md",
  "docs/hunt-models.md": "docs/hunt.md",
  "docs/laws.md": "docs/metamorphic-tests.md",
  "docs/measuring.md": "docs/regression-gate.md",
  "docs/measuring-method.md": "docs/statistical-method.md",
  "docs/model-properties.md": "docs/hunt.md",
  "docs/node-world.md": "docs/node-apis.md",
  "docs/nodes.md": "docs/typescript-nodes.md",
  "docs/own-questions.md": "docs/custom-measures.md",
  "docs/reductions.md": "docs/model-validation.md",
  "docs/suites/questions.md": "docs/suites/README.md",
  "docs/tracked-nodes.md": "docs/model-validation.md",
  "docs/trust.md": "docs/model-validation.md",
  "docs/upgrading-archive.md": "CHANGELOG.md",
  "docs/your-benches.md": "docs/your-benchmarks.md",
  "docs/your-code.md": "docs/c-rust-go.md",
};

/** For an old page, the current text of each heading that has changed since it moved. */
export const MOVED_HEADINGS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "docs/environment.md": { "Rates of links": "Bandwidth limits" },
  "docs/guide/questions.md": {
    "To how many peers should a node send, at 5 % loss, to reach 99.99 %?":
      "What fanout reaches 99.99 % of the nodes at 5 % loss?",
    "My Consul cluster has 5,000 nodes: when is a dead one gone, and what would halve that time?":
      "My Consul cluster has 5,000 nodes: how soon is a crash detected, and what would halve that?",
    "What does aggregation save, beside spreading every value?":
      "What does aggregation save, compared with spreading every value?",
  },
  "docs/measuring.md": { "Behaviour of protocols": "Protocol behaviour" },
  "docs/measuring-method.md": {
    "How a row is timed": "How a benchmark is timed",
    "The short timing of unedited rows": "The short timing of unedited benchmarks",
    "How the clock checks a count": "How counts are cross-checked",
  },
  "docs/node-world.md": { Speed: "Memory use" },
  "docs/own-questions.md": { "Laws for a hunt": "Properties for a hunt" },
  "docs/upgrading-archive.md": { "Digests changed in 1.0.0": "Upgrading to 1.0.0" },
  "docs/your-benches.md": {
    "A bench file": "A benchmark file",
    "Does a row measure what it claims?": "Does a benchmark measure what it claims?",
    "hearsay as the provider of vitest": "As a Vitest benchmark provider",
  },
};

/** For a page that was split, the page that has its other sections. */
const SPLIT_PAGES: Readonly<Record<string, string>> = {
  "docs/changing-a-kernel.md": "docs/suites/kernel-designs.md",
  "docs/gate-reference.md": "docs/report-reference.md",
  "docs/profiling.md": "docs/report-reference.md",
  "docs/regression-gate.md": "docs/gate-reference.md",
  "docs/report.md": "docs/report-reference.md",
  "docs/running.md": "docs/trials-and-goals.md",
  "docs/speed.md": "docs/speed-results.md",
  "docs/statistical-method.md": "docs/report-reference.md",
  "docs/upgrading.md": "CHANGELOG.md",
  "docs/wasm.md": "docs/your-function.md",
  "docs/your-benchmarks.md": "docs/gate-reference.md",
};

const htmlName = (file: string): string => stagedName(file).replace(/\.md$/, ".html");

/** The script keeps or translates the anchor. The refresh cannot, so it is only a fallback. */
function redirectTo(url: string, headings: Readonly<Record<string, string>> = {}): string {
  const anchors = Object.entries(headings).map((pair) => pair.map((each) => `#${anchorOf(each)}`));
  const hash = `new Map(${JSON.stringify(anchors)}).get(location.hash) ?? location.hash`;
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>This page has moved</title>
<link rel="canonical" href="${url}">
<script>location.replace("${url}" + location.search + (${hash}));</script>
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
    pages.set(htmlName(oldFile), redirectTo(url, MOVED_HEADINGS[oldFile]));
  }
  return pages;
}

/** For a page that was split, a script that forwards links to the sections that it has lost. */
export function sectionRedirect(file: string): string | undefined {
  const other = SPLIT_PAGES[file];
  if (other === undefined) return undefined;
  const kept = anchorsIn(file);
  const moved = anchorsIn(other).filter((anchor) => !kept.includes(anchor));
  const url = posix.relative(posix.dirname(file), htmlName(other));
  return `if (${JSON.stringify(moved)}.includes(location.hash)) location.replace("${url}" + location.hash);`;
}
