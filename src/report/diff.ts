/** Renders a unified diff as HTML. The leading + and - signs are kept, so that it is readable without colour. */
import { escape } from "./escape.js";

/** One line of a diff, including its sign but not its line break. */
export interface DiffLine {
  readonly kind: "file" | "place" | "same" | "removed" | "added";
  readonly text: string;
}

export function diffMarkup(lines: readonly DiffLine[]): string {
  const rows = lines.map(({ kind, text }) => `<span class="${kind}">${escape(text)}\n</span>`);
  return `<pre class="diff" tabindex="0"><code>${rows.join("")}</code></pre>`;
}
