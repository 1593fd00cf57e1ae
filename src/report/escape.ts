/** Escapes all text of a record before it enters a page, a script block or a Markdown file. */

/** Control codes, overrides of the writing direction, halves of surrogate pairs, and the two characters that XML forbids. */
const UNPRINTABLE = /[\p{Cc}\p{Cs}\u202a-\u202e\u2066-\u2069\ufeff\ufffe\uffff]/gu;

/** Replaces terminal control codes and direction overrides with visible dots. */
export function printable(text: string): string {
  return text.replace(UNPRINTABLE, "·");
}

const ENTITIES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};

/** Text for HTML, in an element or a quoted attribute alike. */
export function escape(text: string | number): string {
  return printable(String(text)).replace(/[&<>"']/g, (character) => ENTITIES[character] ?? "");
}

/** Undoes the escaping. */
export function unescape(html: string): string {
  return Object.entries(ENTITIES).reduceRight(
    (text, [character, entity]) => text.replaceAll(entity, character),
    html,
  );
}

/** JSON for a script element. Escapes control codes, and every `<`, which could end the element or open a comment. */
export function escapeJson(value: unknown): string {
  const escaped = (character: string): string =>
    `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return JSON.stringify(value).replace(UNPRINTABLE, escaped).replaceAll("<", escaped("<"));
}

/** Text for a cell of a GitHub-flavoured table: one line, no markup, no HTML, no @mention. */
export function escapeMarkdown(text: string | number): string {
  return printable(String(text).replace(/\s+/g, " "))
    .replace(/[\\`*_[\]#|~$]/g, "\\$&")
    .replace(/[&<>]/g, (character) => ENTITIES[character] ?? "")
    .replaceAll("@", "@\u200b");
}

/** Several lines for a terminal: each control character other than a line break becomes "?". */
export function printableLines(text: string): string {
  // The double negation matches Unicode category C (control, format, unassigned ...), except \n.
  return text.replace(/[^\P{C}\n]/gu, "?");
}
