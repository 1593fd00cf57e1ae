/**
 * Renders a recording as one offline page: the timeline, each node's state at a step (a recorded event), and all
 * messages. The page's script draws the timeline, and fills the empty elements from the embedded recording.
 *
 * The class `live-only` shows an element only with JavaScript. `scripts-only` marks the substitute for something that
 * needs scripts, so it shows only without JavaScript.
 * `trace.lines` has one entry per message: its arrow in the timeline, with the recorded message in `seen`.
 */
import type { Recording } from "../records/record.js";
import { formatCount } from "../../../shared/units.js";
import { clientScript, renderDocument } from "../../../report/document.js";
import { escape, escapeJson } from "../../../report/escape.js";
import { factTiles } from "../../../report/facts.js";
import { minuteText } from "../../../report/format.js";
import { commandMarkup, MARKS } from "../../../report/heading.js";
import { SvgContext } from "../../../report/svg-context.js";
import { isNode, traceOf, type Tone, type Trace } from "./trace.js";
import { Drawing, END, START, type Colours } from "./drawing.js";
import { storyOf, timeText } from "./words.js";

/** With JavaScript disabled, the page shows a still image (SVG) of this many messages from the start. */
const STILL_MESSAGES = 400;
/** The size of the still image, in pixels. */
const STILL = { width: 1152, height: 460 } as const;

/** The largest cluster that can get the compact layout. */
const COMPACT_NODES = 7;

const STATE_LEGEND = `<p class="key-line"><span>· up</span><span>? suspected</span><span>✕ down</span><span>– left</span></p>`;
const LOG_PANEL = `
<div class="live-only log"><h2 id="log-title">Node output</h2><pre id="log" tabindex="0" role="group" aria-labelledby="log-title"></pre></div>`;

export function renderMicroscope(recording: Recording, generatedAt: string): string {
  const trace = traceOf(recording);
  const { question, answer, facts, notes } = storyOf(trace);
  const { heading, steps } = trace;
  // `broken` marks a violated invariant, and `cause` a node that its own program killed.
  const hasFailure = steps.some((step) => "broken" in step || "cause" in step);
  // The compact layout fits the nodes' states and their log on the first screen, together with the timeline.
  const isCompact = heading.nodes <= COMPACT_NODES && hasRealPackets(trace);
  const failureMark = hasFailure
    ? `<span class="broken" aria-hidden="true">${MARKS.wrong}</span> `
    : "";
  // Without the tiles of key figures, more of the first screen is left for the failure.
  const tiles = isCompact && hasFailure ? "" : factTiles(facts);
  const body = `<header>
<p class="brand">hearsay <span>microscope · <time datetime="${escape(generatedAt)}">${escape(minuteText(generatedAt))}</time></span></p>
<p class="ask">${escape(question)}</p>
<h1 class="answer">${failureMark}${escape(answer)}</h1>
${tiles}${notes.map((note) => `<p class="but">${escape(note)}</p>`).join("")}
</header>
<main>
${toolbarMarkup()}
${timelineMarkup(trace, isCompact)}
${detailsMarkup(trace)}
${filesMarkup(heading.command)}
</main>
<script type="application/json" id="recording">${escapeJson(recording)}</script>`;
  // A recording is not whole if it was cut off because the trial had too many messages.
  const state = hasFailure ? "wrong" : heading.isWhole ? "fine" : "partial";
  return renderDocument({
    title: `${answer} · hearsay`,
    body,
    script: clientScript("microscope"),
    look: "microscope",
    about: { kind: "microscope", question, answer, createdAt: generatedAt, state },
  });
}

/** Whether the messages are packets of real programs. Only those have a size in `bytes`. */
function hasRealPackets({ lines }: Trace): boolean {
  return lines.some(({ seen }) => seen.bytes !== undefined);
}

/** The canvas for the script, and the still image that replaces it without JavaScript. */
function timelineMarkup(trace: Trace, isCompact: boolean): string {
  const { heading } = trace;
  return `<div id="timeline" class="live-only${isCompact ? " compact" : ""}" tabindex="0" role="group" aria-label="Timeline. Arrow keys step through the events."><div id="space"><canvas id="lines" role="img" aria-label="A line for each of ${heading.nodes} nodes, and an arrow for each of ${formatCount(trace.lines.length)} messages"></canvas></div></div>
<div class="scripts-only still">${stillMarkup(trace)}</div>`;
}

/** Two columns: the current step with the filters and the legend, and the nodes' states with their log. */
function detailsMarkup(trace: Trace): string {
  const hasLog = trace.log.length > 0;
  // `names` are the keys of the nodes' state. A key that is a node ID holds what is known about that node.
  const showsPeerStates = trace.names.some(isNode);
  return `<div class="beside${hasLog ? " logged" : ""}">
<div>
<p id="now" class="live-only" aria-live="polite"></p>
${kindFilterMarkup(trace)}
${legendMarkup(trace)}
<p class="keys live-only"><kbd>←</kbd> <kbd>→</kbd> step <kbd>Shift</kbd> <kbd>→</kbd> next change <kbd>Home</kbd> <kbd>End</kbd> <kbd>+</kbd> <kbd>−</kbd> zoom</p>
</div>
<div class="live-only"><h2 id="known-title">What each node knows</h2><div class="known" tabindex="0" role="group" aria-labelledby="known-title"><table id="known"></table></div>${showsPeerStates ? STATE_LEGEND : ""}${hasLog ? LOG_PANEL : ""}</div>
</div>`;
}

/** The table of all messages, the download buttons, and the command that reproduces the recording. */
function filesMarkup(command: string | undefined): string {
  const reproduction =
    command === undefined ? "" : `<p class="about">To reproduce:</p>\n${commandMarkup(command)}`;
  return `<section id="files">
<details><summary>All messages as a table</summary><div class="all-messages" tabindex="0" role="group" aria-label="All messages"><div id="messages"></div></div></details>
<p class="downloads"><button type="button" id="save-png">Save picture as PNG</button> <button type="button" id="save-svg">Save picture as SVG</button> <button type="button" id="save-lines">Save messages (JSON lines)</button></p>
${reproduction}
</section>`;
}

function toolbarMarkup(): string {
  return `<div class="tools live-only"><button type="button" class="play" id="play">Play</button><button type="button" id="back" aria-label="Step back">←</button><button type="button" id="forward" aria-label="Step forward">→</button><button type="button" id="change">Next change</button><span class="gap"></span><select id="node" aria-label="Filter messages by node"><option value="">All nodes</option></select><button type="button" id="less" aria-label="Show more time">−</button><button type="button" id="more" aria-label="Show less time">+</button></div>`;
}

/** A toggle button for each kind of message, with its count. */
function kindFilterMarkup({ kinds, lines, heading }: Trace): string {
  const buttons = kinds.map((kind, index) => {
    const count = lines.filter((line) => line.kind === index).length;
    const meaning = heading.kinds?.[kind];
    const title = meaning === undefined ? "" : ` title="${escape(meaning)}"`;
    return `<button type="button" aria-pressed="true" data-kind="${index}"${title}>${escape(kind)} <b>${formatCount(count)}</b></button>`;
  });
  return `<div class="kinds live-only" role="group" aria-label="Message types">${buttons.join("")}</div>`;
}

/** The legend. It lists only the colours and symbols that the picture uses. */
function legendMarkup(trace: Trace): string {
  const { lines, changes, marks, spans } = trace;
  const keys: string[] = [];
  const addArrowKey = (tone: Tone, text: string): void => {
    keys.push(`<span class="tone-${tone}"><i></i>${text}</span>`);
  };
  // An arrow's colour is the tone of the news that it brought. `news` is undefined if the receiver learned nothing.
  const tones = new Set(lines.map(({ news }) => news));
  // Of a real program, only the state that it reports (its view) is known. So for packets the keys speak of the view.
  const hasPackets = hasRealPackets(trace);
  if (tones.has(undefined)) addArrowKey("plain", hasPackets ? "view unchanged" : "no news");
  if (tones.has("good")) addArrowKey("good", hasPackets ? "changed the view" : "brought news");
  if (tones.has("doubt")) addArrowKey("doubt", "brought a suspicion");
  if (tones.has("bad")) addArrowKey("bad", "brought news of a failure");
  if (changes.length > 0) keys.push("<span>● a node learns something</span>");
  if (lines.some(({ seen }) => seen.lost !== undefined)) keys.push("<span>✕ lost</span>");
  if (marks.some((mark) => "apart" in mark)) keys.push("<span>▒ cut off from the others</span>");
  if (spans.some(({ fate }) => fate === "paused")) keys.push("<span>┈ paused</span>");
  return `<p class="key-line">${keys.join("")}</p>`;
}

/** A static SVG of the start of the trace, for readers without JavaScript. */
function stillMarkup(trace: Trace): string {
  const { lines, heading } = trace;
  // The image ends when the first message beyond the limit is sent, unless that would leave it no time to show.
  const cutOff = lines[STILL_MESSAGES]?.seen.at;
  const until = cutOff !== undefined && cutOff > 0 ? cutOff : heading.until;
  const shown = { ...trace, heading: { ...heading, until } };
  // SvgContext wants a canvas to measure text. There is none here, so this stub replaces it.
  const measure = { measureText: () => ({ fontBoundingBoxAscent: 0, fontBoundingBoxDescent: 0 }) };
  const pen = new SvgContext({}, measure as unknown as CanvasRenderingContext2D, "");
  const widthWithoutPadding = STILL.width - START.wide - END;
  const scale = widthWithoutPadding / (until || 1);
  const viewport = { isTall: false, ...STILL, offset: 0, scale };
  new Drawing(pen, shown, viewport, PAGE_COLOURS).draw({ kinds: trace.kinds.map(() => true) });
  const rest =
    until < heading.until
      ? `<p class="about">Up to ${escape(timeText(until, heading.unit))}. Enable JavaScript to see the rest.</p>`
      : "";
  return `<svg viewBox="0 0 ${STILL.width} ${STILL.height}" role="img" aria-label="Messages between nodes">${pen.markup()}</svg>${rest}`;
}

const PAGE_COLOURS: Colours = {
  plain: "var(--muted)",
  good: "var(--good)",
  doubt: "var(--caution)",
  bad: "var(--wrong)",
  ink: "var(--ink)",
  muted: "var(--muted)",
  rule: "var(--rule)",
  paper: "var(--paper)",
  panel: "var(--panel)",
  now: "var(--accent)",
  font: "inherit",
};
