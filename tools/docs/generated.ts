/** Reads and replaces the generated parts of the docs, between `<!-- generated: NAME -->` and `<!-- end -->`. */

const PART = /^<!-- generated: (.*) -->\n([^]*?)\n*^<!-- end -->$/gm;

/** The names and texts of a page's parts. */
export function partsOf(page: string): [name: string, text: string][] {
  return [...page.matchAll(PART)].map(([, name, text]) => [name!, text!]);
}

/** @throws Error when the page has no such part */
export function partOf(page: string, name: string): string {
  const found = partsOf(page).find(([each]) => each === name);
  if (found === undefined) throw new Error(`the page has no <!-- generated: ${name} -->`);
  return found[1];
}

/**
 * Returns the page with one part's text replaced.
 * @throws Error when it has no such part
 */
export function withPart(page: string, name: string, text: string): string {
  partOf(page, name);
  return page.replace(PART, (old, each) => (each === name ? marked(name, text) : old));
}

export function marked(name: string, text: string): string {
  return `<!-- generated: ${name} -->\n${text}\n<!-- end -->`;
}
