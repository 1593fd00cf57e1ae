/** reports/index.html: every report with its question, its answer and its state, newest first. */
import { clientScript, renderDocument, type PageAbout } from "../document.js";
import { escape } from "../escape.js";
import { minuteText, plural } from "../format.js";
import { INDEX_TITLE } from "../read-heading.js";

export interface IndexEntry extends PageAbout {
  /** Name of the report's file, beside the index. */
  readonly file: string;
}

const STATE_LABELS: Readonly<Record<PageAbout["state"], { sign: string; words: string }>> = {
  met: { sign: "✓", words: "goals met" },
  missed: { sign: "✕", words: "goal missed" },
  undecided: { sign: "?", words: "undecided" },
  wrong: { sign: "✗", words: "wrong result" },
  partial: { sign: "△", words: "interrupted" },
  fine: { sign: "·", words: "no goal" },
};

export function renderIndex(entries: readonly IndexEntry[]): string {
  const newestFirst = [...entries].sort((a, b) => b.createdAt.localeCompare(a.createdAt));
  const list =
    entries.length === 0
      ? "<p>No reports yet. Run <code>hearsay run demo</code> to create one.</p>"
      : `<ul class="index">\n${newestFirst.map(renderEntry).join("\n")}\n</ul>`;
  const hasSearch = entries.length > 1;
  const body = `<header>
<p class="brand">hearsay <span>gossip benchmark</span></p>
<p class="ask">Reports in this folder</p>
<h1 class="answer">${escape(headlineOf(entries))}.</h1>
</header>
<main>
${hasSearch ? renderSearch(entries) : ""}
${list}
</main>`;
  const script = hasSearch ? { script: clientScript("index") } : {};
  return renderDocument({ title: INDEX_TITLE, body, ...script });
}

/** Counts the reports, and those that need attention: "5 reports, 1 goal missed, 2 interrupted". */
function headlineOf(entries: readonly IndexEntry[]): string {
  const counts = [plural(entries.length, "report")];
  for (const state of ["wrong", "missed", "undecided", "partial"] as const) {
    const count = entries.filter((entry) => entry.state === state).length;
    if (count > 0) counts.push(`${count} ${STATE_LABELS[state].words}`);
  }
  return counts.join(", ");
}

function renderEntry({ file, kind, question, createdAt, answer, state }: IndexEntry): string {
  const { sign, words } = STATE_LABELS[state];
  return `<li class="${state}" data-kind="${escape(kind)}">
<span class="sign" role="img" aria-label="${words}">${sign}</span>
<div><p>${escape(question)}</p>
<h2><a href="./${encodeURIComponent(file)}">${escape(answer)}</a></h2></div>
<p class="brand">${escape(kind)} · <time datetime="${escape(createdAt)}">${escape(minuteText(createdAt))}</time> · ${escape(file)}</p>
</li>`;
}

/** A search field, and a menu that filters by kind of report or by state. The page's script unhides them. */
function renderSearch(entries: readonly IndexEntry[]): string {
  const option = (value: string, text: string): string =>
    `<option value="${escape(value)}">${escape(text)}</option>`;
  const kinds = [...new Set(entries.map(({ kind }) => kind))].sort();
  const states = [...new Set(entries.map(({ state }) => state))].sort();
  const options = [
    option("", "all"),
    ...kinds.map((kind) => option(kind, kind)),
    ...states.map((state) => option(state, STATE_LABELS[state].words)),
  ];
  return `<div id="find" hidden>
<span><label for="find-words">Search</label> <input id="find-words" type="search"></span>
<span><label for="find-kind">Show</label> <select id="find-kind">${options.join("")}</select></span>
<span id="find-count" role="status"></span>
</div>`;
}
