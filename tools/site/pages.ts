/** The Markdown of the repository as pages of the site. The files stay as they are, and read the same on GitHub. */
import { existsSync, globSync, readFileSync } from "node:fs";
import { posix } from "node:path";

const SOURCES = ["*.md", "docs/**/*.md", "test/README.md", "{src,bench,assembly}/**/README.md"];

/** Files of the repository that the site serves as they are. */
export const SERVED: Readonly<Record<string, string>> = {
  "reports/sample.html": "samples/run.html",
};

export function pageFiles(): string[] {
  const files = globSync(SOURCES, { exclude: ["**/node_modules/**"] });
  return files.map((file) => file.replaceAll("\\", "/")).sort();
}

/** A README is the index of its folder. */
export const stagedName = (file: string): string =>
  file.replace(/(?<=^|\/)README\.md$/, "index.md");

/** The anchor that GitHub makes from a heading. */
export const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\d _-]/gu, "")
    .replaceAll(" ", "-");

export const withoutCodeBlocks = (page: string): string => page.replace(/^ *```.*?^ *```/gms, "");

/** The anchors of a page's headings, each with its "#". A comment in a code block is not a heading. */
export function anchorsIn(file: string): string[] {
  const text = withoutCodeBlocks(readFileSync(file, "utf8"));
  return (text.match(/(?<=^#+ ).*/gm) ?? []).map((heading) => `#${anchorOf(heading)}`);
}

const CODE_OR_LINK =
  /^ *```.*?^ *```|(!?)\[((?:[^[\]]|\[[^\]]*\])*)\]\((?!https?:)([^)#\s]*)(#[^)]*)?\)/gms;

/**
 * @param repository the address below which source files can be read. Without it, a link to one becomes plain text
 * @returns the page, and the pictures that it shows
 * @throws Error for a dead link
 */
export function stagedPage(
  file: string,
  pages: readonly string[],
  repository: string | undefined,
): { text: string; pictures: string[] } {
  const pictures: string[] = [];
  const relink = (all: string, mark: string, words: string, path?: string, anchor = ""): string => {
    if (path === undefined) return all;
    const target = path === "" ? file : posix.join(posix.dirname(file), path);
    if (
      !existsSync(target) ||
      (anchor && pages.includes(target) && !anchorsIn(target).includes(anchor))
    )
      throw new Error(`${file}: the link to ${path}${anchor} is dead`);
    if (mark === "!") pictures.push(target);
    if (mark === "!") return `![${words}](./${path})`;
    if (pages.includes(target)) return `[${words}](/${stagedName(target)}${anchor})`;
    // With a target, VitePress leaves the link to the browser, and does not add the site's base.
    const served = SERVED[target] && posix.relative(posix.dirname(file), SERVED[target]);
    if (served) return `[${words}](${served}){target="_self"}`;
    return repository === undefined ? words : `[${words}](${repository}/${target}${anchor})`;
  };
  const text = readFileSync(file, "utf8").replace(/^<!--.*-->$/gm, "");
  return { text: text.replace(CODE_OR_LINK, relink), pictures };
}

interface SidebarGroup {
  readonly text: string;
  readonly collapsed: boolean;
  readonly items: readonly { readonly text: string; readonly link: string }[];
}

/** A group for each section of docs/README.md, with the pages that it names first, and one for CONTRIBUTING.md. */
export function sidebar(): SidebarGroup[] {
  const seen = new Set<string>();
  const sections = readFileSync("docs/README.md", "utf8").split(/^## /m).slice(1);
  const contributing = ["CONTRIBUTING.md", ...globSync("docs/contributing/*.md").sort()];
  sections.push(`Contributing\n${contributing.map((file) => `](../${file})`).join("")}`);
  return sections.map((section, index) => {
    const items = [...section.matchAll(/\]\(([^)#]+\.md)\)/g)].flatMap(([, path]) => {
      const file = posix.join("docs", path!);
      if (seen.has(file)) return [];
      seen.add(file);
      const title = /^# (.*)/m.exec(readFileSync(file, "utf8"))![1]!;
      return { text: title.replaceAll("`", ""), link: `/${stagedName(file)}` };
    });
    return { text: section.split("\n", 1)[0]!, collapsed: index > 0, items };
  });
}
