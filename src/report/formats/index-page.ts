/** reports/index.html: every report with its question, its answer and its state, newest first. */
import { clientScript, renderDocument, type PageAbout } from "../document.js";
import { escape } from "../escape.js";
import { minuteText, plural } from "../format.js";

export const INDEX_TITLE = "Reports · hearsay";

export interface IndexEntry extends PageAbout {
  /** Name of the report's file, beside the index. */
  readonly file: string;
}

const SIGNS: Readonly<Record<PageAbout["state"], readonly [sign: string, words: string]>> = {
  met: ["✓", "goals met"],
  missed: ["✕", "goal missed"],
  undecided: ["?", "undecided"],
  wrong: ["✗", "wrong result"],
  partial: ["△", "interrupted"],
  fine: ["·", "no goal"],
};

export function renderIndex(entries: readonly IndexEntry[]): string {
  const newestFirst = [...entries].sort((a, b) => b.createdAt.localeCompare(a.createdAt));
  const items = newestFirst.map(
    ({
      file,
      kind,
      question,
      createdAt,
      answer,
      state,
    }) => `<li class="${state}" data-kind="${escape(kind)}">
<span class="sign" role="img" aria-label="${SIGNS[state][1]}">${SIGNS[state][0]}</span>
<div><p>${escape(question)}</p>
<h2><a href="./${encodeURIComponent(file)}">${escape(answer)}</a></h2></div>
<p class="brand">${escape(kind)} · <time datetime="${escape(createdAt)}">${escape(minuteText(createdAt))}</time> · ${escape(file)}</p>
</li>`,
  );
  const count = (state: PageAbout["state"]): number =>
    entries.filter((entry) => entry.state === state).length;
  const states = (["wrong", "missed", "undecided", "partial"] as const).flatMap((state) =>
    count(state) === 0 ? [] : [`${count(state)} ${SIGNS[state][1]}`],
  );
  const body = `<header>
<p class="brand">hearsay <span>gossip benchmark</span></p>
<p class="ask">Reports in this folder</p>
<h1 class="answer">${escape([plural(entries.length, "report"), ...states].join(", "))}.</h1>
</header>
<main>
${items.length > 1 ? renderFinder(entries) : ""}
${items.length === 0 ? "<p>No reports yet. Run <code>hearsay run demo</code> to create one.</p>" : `<ul class="index">\n${items.join("\n")}\n</ul>`}
</main>`;
  const script = items.length > 1 ? { script: clientScript("index") } : {};
  return renderDocument({ title: INDEX_TITLE, body, ...script });
}

/** The search field. It appears only if scripts run. */
function renderFinder(entries: readonly IndexEntry[]): string {
  const option = (value: string, text: string): string =>
    `<option value="${escape(value)}">${escape(text)}</option>`;
  const kinds = [...new Set(entries.map(({ kind }) => kind))].sort();
  const states = [...new Set(entries.map(({ state }) => state))].sort();
  return `<div id="find" hidden>
<span><label for="find-words">Search</label> <input id="find-words" type="search"></span>
<span><label for="find-kind">Show</label> <select id="find-kind">${option("", "all")}${[
    ...kinds.map((kind) => option(kind, kind)),
    ...states.map((state) => option(state, SIGNS[state][1])),
  ].join("")}</select></span>
<span id="find-count" role="status"></span>
</div>`;
}
