/** Every page, heading and file that the docs name exists. So does every page that the source names. */
import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { packageRoot } from "../../src/shared/artifacts.js";
import { anchorsIn, withoutCodeBlocks } from "../../tools/site/pages.js";

const find = (...patterns: string[]): string[] =>
  globSync(patterns, { cwd: packageRoot, exclude: ["**/node_modules/**"] }).sort();
const read = (file: string): string => readFileSync(join(packageRoot, file), "utf8");
const exists = (file: string): boolean => existsSync(join(packageRoot, file));
const withoutCode = (file: string): string => withoutCodeBlocks(read(file));

const MANUAL = find("*.md", "docs/**/*.md", "{test,bench}/README.md");

it("has no broken link", () => {
  const links = [...MANUAL, ...find("{src,bench,assembly}/**/README.md")].flatMap((page) =>
    [...withoutCode(page).matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)]*))?\)/g)].map(
      ([, path, anchor]) => ({ page, file: path ? join(dirname(page), path) : page, anchor }),
    ),
  );
  expect(links.length).toBeGreaterThan(300);
  const broken = links.filter(
    ({ file, anchor }) =>
      !exists(file) || (anchor && !anchorsIn(join(packageRoot, file)).includes(`#${anchor}`)),
  );
  expect(broken).toEqual([]);
});

it("links to every page of the docs from an index", () => {
  const linked = ["docs/README.md", "CONTRIBUTING.md"].flatMap((index) =>
    [...read(index).matchAll(/\]\(([^)#]+)/g)].map(([, path]) => join(dirname(index), path!)),
  );
  const pages = find("docs/**/*.md").map((page) => join(page));
  expect(pages.filter((page) => !linked.includes(page))).toEqual([join("docs/README.md")]);
});

it("names only files that exist", () => {
  // A path with a part in capitals is a pattern. bench/parse is the reader's file.
  const path = /`(?:node )?((?:src|test|tools|bench|assembly)\/(?!parse)[a-z\d./-]+)[` ]/g;
  const named = MANUAL.flatMap((page) =>
    [...read(page).matchAll(path)].map(([, file]) => ({ page, file: file! })),
  );
  expect(named.length).toBeGreaterThan(100);
  expect(named.filter(({ file }) => !exists(file))).toEqual([]);
});

it("has every page that the source names", () => {
  const sources = find("{src,assembly,tools,bench}/**/*.{ts,yaml}", "action.yml");
  const named = sources.flatMap((source) =>
    [...read(source).matchAll(/(?<![\w/])docs\/[a-z/-]+\.md/g)].map(([page]) => ({ source, page })),
  );
  expect(named.length).toBeGreaterThan(10);
  expect(named.filter(({ page }) => !exists(page))).toEqual([]);
});

it("gives hearsay validate one source, which exists", () => {
  const sources = find("bench/oracle/*.json").join(" ");
  const given = [...MANUAL, ...find("src/**/README.md")].flatMap((page) =>
    [...read(page).matchAll(/hearsay validate ([a-z][a-z\d -]*?)(?:`| +--| +#|$)/gm)].map(
      ([, source]) => ({ page, source: source! }),
    ),
  );
  expect(given.length).toBeGreaterThan(15);
  expect(given.filter(({ source }) => !sources.includes(source))).toEqual([]);
});
