/** Masks Go, Jinja, ERB and Terraform template tags and shell placeholders. They are never evaluated. */
import { MASK, Text, type Branch, type SourceFile } from "./text.js";
import { countBefore } from "../../shared/bisect.js";

/** A tag cannot contain its own opening delimiter, which keeps the search linear. */
const TAG = String.raw`\{\{(?:(?!\{\{).){0,999}?\}\}|\{%(?:(?!\{%).){0,999}?%\}|<%(?:(?!<%).){0,999}?%>|%\{[^{}\n]*\}`;
export const PLACEHOLDER = new RegExp(String.raw`\$\{[^{}\n]*\}|\$\([^()\n]*\)|${TAG}`, "g");
const TAGS = new RegExp(TAG, "g");
const COMMENT = /(?<!\$)\{#(?:(?!\{#)[^])*?#\}|\{\{-? ?\/\*(?:(?!\{\{-? ?\/\*)[^])*?\*\/ ?-?\}\}/g;
/** A line that begins and ends with a tag. */
const TAG_LINE = /^[ \t]*(?:\{[{%]|<%|%\{).*(?:\}|%>)[ \t]*$/gm;

/** The start of a tag. The next three patterns match the tags that open, continue and close a block. */
const STATEMENT = String.raw`^(?:\{[{%]|<%|%\{)[-+~]?\s*`;
const OPENS = new RegExp(
  String.raw`${STATEMENT}(?:if|unless|for|range|with|define|block|macro|case)\b|^<%[^=].*\bdo\b`,
);
const ELSE = new RegExp(`${STATEMENT}(?:else|elif|elsif|when)\\b`);
const CLOSES = new RegExp(`${STATEMENT}end(?:if|for|with|block|macro)?\\b`);
/** Other tags that print no keys, such as assignments. */
const SILENT =
  /^(?:\{%(?![-+]?\s*include)|<%(?!=)|%\{|\{\{-?\s*(?:\$\w+\s*:?=|fail\b|ansible_managed\b))/;
/** Fields of a Kubernetes manifest that no server reads. */
const UNREAD_FIELD =
  /^[ -]*(?:labels|matchLabels|annotations|selector|nodeSelector|resources|affinity|tolerations|securityContext|ports|imagePullSecrets):$/;

/** Whether a tag only controls its template, and prints nothing. */
export function isStatement(tag: string): boolean {
  return [OPENS, ELSE, CLOSES, SILENT].some((form) => form.test(tag));
}

/** Whether a text consists only of control tags and closing brackets, and so cannot render a key. */
export function printsNoKey({ plain }: Text): boolean {
  return /^[\s\]>]*$/.test(plain.replace(TAGS, (tag) => (isStatement(tag) ? "" : tag)));
}

/** A file prepared for parsing: its masked text, and the conditional branches that its tags form. */
export class Template {
  /** The file with placeholders masked, and with template comments and tag-only lines blanked out. */
  readonly source: Text;
  /** Tag-only lines whose rendered text is unknown, and may contain keys. */
  readonly unknown: Text[] = [];
  /** The innermost branch that applies from each offset onwards, sorted by offset. */
  readonly #branchStarts: (readonly [offset: number, branch: Branch | undefined])[] = [];

  constructor(file: SourceFile) {
    // Every replacement below keeps the length, so that offsets still refer to the file.
    const uncommented = file.text.replace(COMMENT, (found) => found.replace(/./g, " "));
    this.#findBranches(file, uncommented);
    const isManifest = /^apiVersion:/m.test(uncommented);
    let enclosingKeyLine = "";
    let tagLineEnd = 0;
    const masked = uncommented
      .replace(TAG_LINE, (line, at: number) => {
        const tags = line.match(TAGS) ?? [];
        // The previous non-blank line holds the key under which these tags render their output.
        enclosingKeyLine =
          uncommented.slice(tagLineEnd, at).trimEnd().split("\n").at(-1) || enclosingKeyLine;
        tagLineEnd = at + line.length;
        if (!tags.every(isStatement)) {
          const isIgnoredByServers = isManifest && UNREAD_FIELD.test(enclosingKeyLine);
          if (!isIgnoredByServers)
            this.unknown.push(Text.of(file).slice(at + line.search(/\S/), tagLineEnd));
          // A second tag-only line may render a different field.
          enclosingKeyLine = "";
        }
        return " ".repeat(line.length);
      })
      .replace(PLACEHOLDER, (found) => MASK.repeat(found.length));
    this.source = Text.of(file).masked(masked);
  }

  branchAt(offset: number): Branch | undefined {
    if (this.#branchStarts.length === 0) return undefined;
    const lastStarted = countBefore(this.#branchStarts, ([from]) => from <= offset) - 1;
    return this.#branchStarts[lastStarted]?.[1];
  }

  #findBranches(file: SourceFile, text: string): void {
    const openBranches: Branch[] = [];
    for (const { 0: tag, index } of text.matchAll(TAGS)) {
      const isElse = ELSE.test(tag);
      const ended = isElse || CLOSES.test(tag) ? openBranches.pop() : undefined;
      if (ended !== undefined) ended.end = index;
      if (isElse || OPENS.test(tag)) openBranches.push({ file, start: index, end: text.length });
      this.#branchStarts.push([index, openBranches.at(-1)]);
    }
  }
}
