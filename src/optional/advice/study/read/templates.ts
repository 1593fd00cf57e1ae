/**
 * Hides template tags and shell placeholders from the parsers, without evaluating them. Each of their characters is
 * replaced by the character `MASK`, so a parser sees `{{ a b }}` as one word, and all offsets stay valid.
 */
import { MASK, Text, type Branch, type SourceFile } from "./text.js";
import { countBefore } from "../../../../shared/bisect.js";

/** Any template tag. A tag cannot contain its own opening delimiter, which keeps the search linear. */
const TAG = [
  String.raw`\{\{(?:(?!\{\{).){0,999}?\}\}`, // Go and Jinja: {{ ... }}
  String.raw`\{%(?:(?!\{%).){0,999}?%\}`, // Jinja: {% ... %}
  "<%(?:(?!<%).){0,999}?%>", // ERB: <% ... %>
  String.raw`%\{[^{}\n]*\}`, // Terraform: %{ ... }
].join("|");
/** ${...}, $(...) or a template tag. */
export const PLACEHOLDER = new RegExp(String.raw`\$\{[^{}\n]*\}|\$\([^()\n]*\)|${TAG}`, "g");
const TAGS = new RegExp(TAG, "g");
// A template comment: {# ... #} in Jinja, or {{/* ... */}} in Go. The shell's ${#name} is not one.
// As in TAG, `(?:(?!X)[^])*?` is any text without the opening delimiter X, but here it may span lines.
const COMMENT = /(?<!\$)\{#(?:(?!\{#)[^])*?#\}|\{\{-? ?\/\*(?:(?!\{\{-? ?\/\*)[^])*?\*\/ ?-?\}\}/g;
/** A line that begins and ends with a tag. */
const TAG_LINE = /^[ \t]*(?:\{[{%]|<%|%\{).*(?:\}|%>)[ \t]*$/gm;

/** A tag's opening delimiter, with any mark that controls whitespace, as in "{{- ". */
const TAG_START = String.raw`^(?:\{[{%]|<%|%\{)[-+~]?\s*`;
/** Matches a tag that opens a block. `ELSE` and `CLOSES` match the tags that continue and close one. */
const OPENS = new RegExp(
  String.raw`${TAG_START}(?:if|unless|for|range|with|define|block|macro|case)\b|^<%[^=].*\bdo\b`,
);
const ELSE = new RegExp(`${TAG_START}(?:else|elif|elsif|when)\\b`);
const CLOSES = new RegExp(`${TAG_START}end(?:if|for|with|block|macro)?\\b`);
/**
 * Other tags that print no keys. In the order of the pattern: {% ... %} except an include, <% ... %> except <%= ... %>,
 * any %{ ... }, and the three forms {{ $x := 1 }}, {{ fail ... }} and {{ ansible_managed }}.
 */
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
  /** The file with placeholders masked, and with template comments and tag lines (see `TAG_LINE`) blanked out. */
  readonly source: Text;
  /** The tag lines that print unknown text, which may contain keys, such as `{{ toYaml .Values.extra }}`. */
  readonly unknown: Text[];
  /** For each tag in order, the innermost branch that is open after it. */
  readonly #branchesAfterTags: { offset: number; branch: Branch | undefined }[] = [];

  constructor(file: SourceFile) {
    const uncommented = file.text.replace(COMMENT, (found) => found.replace(/./g, " "));
    this.#findBranches(file, uncommented);
    this.unknown = unknownLines(file, uncommented);
    const masked = uncommented
      .replace(TAG_LINE, (line) => " ".repeat(line.length))
      .replace(PLACEHOLDER, (found) => MASK.repeat(found.length));
    this.source = Text.of(file).masked(masked);
  }

  /** The innermost branch at an offset. A branch is the text between two tags of a block, such as `if` and `else`. */
  branchAt(offset: number): Branch | undefined {
    if (this.#branchesAfterTags.length === 0) return undefined;
    const tagsSoFar = countBefore(this.#branchesAfterTags, (tag) => tag.offset <= offset);
    return this.#branchesAfterTags[tagsSoFar - 1]?.branch;
  }

  #findBranches(file: SourceFile, text: string): void {
    const openBranches: Branch[] = [];
    for (const { 0: tag, index } of text.matchAll(TAGS)) {
      const isElse = ELSE.test(tag);
      const ended = isElse || CLOSES.test(tag) ? openBranches.pop() : undefined;
      if (ended !== undefined) ended.end = index;
      if (isElse || OPENS.test(tag)) openBranches.push({ file, start: index, end: text.length });
      this.#branchesAfterTags.push({ offset: index, branch: openBranches.at(-1) });
    }
  }
}

/**
 * The tag lines whose output a server may read. A tag line prints below the key on the line above it. So the
 * following tag is harmless, because no server reads the labels of a manifest:
 *
 *     labels:
 *       {{ include "chart.labels" . }}
 *
 * @param text the file's text, with its template comments blanked out
 */
function unknownLines(file: SourceFile, text: string): Text[] {
  const isManifest = /^apiVersion:/m.test(text);
  const unknown: Text[] = [];
  /** The line with the key below which the current tag line prints, such as "labels:"; undefined if unknown. */
  let parentKeyLine: string | undefined;
  let previousEnd = 0;
  for (const { 0: line, index } of text.matchAll(TAG_LINE)) {
    // If only tag lines lie between the key and this line, the key stays the same.
    const lineAbove = text.slice(previousEnd, index).trimEnd().split("\n").at(-1)!;
    if (lineAbove !== "") parentKeyLine = lineAbove;
    const end = index + line.length;
    previousEnd = end;
    const tags = line.match(TAGS) ?? [];
    if (tags.every(isStatement)) continue;
    const isHarmless =
      isManifest && parentKeyLine !== undefined && UNREAD_FIELD.test(parentKeyLine);
    if (!isHarmless) unknown.push(Text.of(file).slice(index + line.search(/\S/), end));
    // This line may have printed other keys, so the key above the next tag line is unknown.
    parentKeyLine = undefined;
  }
  return unknown;
}
