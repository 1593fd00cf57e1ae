/** Checks that the search of the built site leads from the field's terms to the right pages. */
import { globSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

/** Each search, and the page that must be among its first three hits. */
const SEARCHES: Readonly<Record<string, string>> = {
  debugger: "docs/optional/debugging",
  breakpoint: "docs/optional/debugging",
  fuzz: "docs/optional/hunt",
  invariant: "docs/optional/hunt",
  linearizability: "docs/optional/workloads",
  "deterministic simulation testing": "docs/optional/hunt",
  WebSocket: "docs/optional/node-apis",
  Maelstrom: "docs/optional/workloads",
  regression: "docs/regression-gate",
  "Bloom filter": "docs/library/filters",
};
const HITS = 3;

/** Only `npm run site` installs this package, so the type checker must not look for it. */
const MINISEARCH: string = "minisearch";
interface MiniSearch {
  loadJSON(index: string, options: object): { search(text: string): { id: string }[] };
}

/** The options of the search box in VitePress's default theme. */
const OPTIONS = {
  fields: ["title", "titles", "text"],
  searchOptions: { fuzzy: 0.2, prefix: true, boost: { title: 4, text: 2, titles: 1 } },
};

/** @returns a line for each search that misses its page */
export async function missedSearches(site: string): Promise<string[]> {
  const [chunk] = globSync("assets/chunks/@localSearchIndex*.js", { cwd: site });
  const stored = (await import(pathToFileURL(resolve(site, chunk!)).href)) as { default: string };
  const library = (await import(MINISEARCH)) as { default: MiniSearch };
  const index = library.default.loadJSON(stored.default, OPTIONS);
  return Object.entries(SEARCHES).flatMap(([text, page]) => {
    const hits = index
      .search(text)
      .slice(0, HITS)
      .map(({ id }) => id);
    if (hits.some((hit) => hit.includes(`/${page}.html`))) return [];
    return `the search for "${text}" misses ${page}.md, and finds ${hits.join(", ") || "nothing"}`;
  });
}
