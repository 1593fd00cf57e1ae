/**
 * The HTML for the picture of a rumor's spread: one pixel per node, coloured by when it was informed. A slider moves
 * through the trial in time steps, numbered from 1. A second picture shows outages, partitions and lost messages.
 */
import { formatCount } from "../../../../shared/units.js";
import { section, type Section } from "../../../content.js";
import { escape } from "../../../escape.js";
import { formatValue } from "../../../format.js";
import type { Pictures, RunPicture } from "./picture-data.js";
import { NEVER_INFORMED, stepLength, stepText } from "./picture-steps.js";
import { figureColumns, htmlTable, type Table } from "../../../table.js";

/** The limit on rows of the table. With more steps, neighbours are merged evenly. */
const TABLE_ROWS = 60;

export function pictureSection(pictures: Pictures): Section[] {
  const html = pictureMarkup(pictures);
  if (html === undefined) return [];
  return section("picture", ["Picture", "The rumor, node by node"], [{ kind: "html", html }]);
}

/**
 * The markup for the picture, its controls and its collapsed details. src/browser/picture.ts animates it.
 * @param isAtTop whether the picture is at the top of the page, where it has a heading and autoplays once
 */
export function pictureMarkup({ shown, leftOut }: Pictures, isAtTop = false): string | undefined {
  if (shown.length === 0) return undefined;
  // The run that is selected at first. Prefer one with places, then one with losses. Others show a random pattern.
  const initial =
    shown.find(hasPlaces) ?? shown.find(({ lossCounts }) => lossCounts !== undefined) ?? shown[0]!;
  const omitted =
    leftOut.length === 0
      ? ""
      : `<p class="note">To stay small, this page omits the pictures of ${escape(leftOut.map(({ label }) => label).join(", "))}. To see them, create a report from only those records.</p>`;
  const heading = `<h2>Another run: a rumor spreads among <span id="picture-nodes">${formatCount(initial.picture.nodes)}</span> nodes</h2>\n`;
  return `<div class="stage-figure"${isAtTop ? ' id="picture"' : ""}>
<div class="stage picture" id="picture-panel"${isAtTop ? " data-plays" : ""}>
<div class="picture-top">${isAtTop ? heading : ""}${pictureMenus(shown, initial)}</div>
<div class="picture-frames">
<div class="picture-frame"><canvas id="picture-canvas" width="1000" height="1000" role="img" aria-label="${escape(pictureSummary(initial))}" aria-details="picture-table-${initial.run.index}"></canvas>
<p class="picture-legend" id="picture-legend"></p></div>
${LOSS_PICTURE}
</div>
${CONTROLS}
</div>
<div class="picture-folds">
<p class="note scripts-only">JavaScript is disabled, so the picture is not shown. Its data is below.</p>
${shown.map(pictureDetails).join("\n")}
<details class="data"><summary>How to read the picture</summary>
<p class="note">One node starts a rumor, and nodes pass it on. Each pixel is a node: light when the rumor arrived early, dark when it arrived late. The bars below the picture show how many nodes were informed in each step.</p>
${shown.some(hasPlaces) ? LAYOUT_NOTES : `<p class="note">The nodes are ordered by ID. On a network where all nodes can call each other, the rumor reaches them in a random pattern.</p>`}
</details>
<button type="button" class="live-only" id="picture-save">Save as PNG</button> <button type="button" class="live-only" id="losses-save">Save the second picture</button>
${omitted}
</div>
</div>`;
}

/** Whether the nodes have places on the world map. Such a picture stores them along a Hilbert curve over the map. */
function hasPlaces({ picture }: RunPicture): boolean {
  return picture.order === "hilbert";
}

/** The three menus above the picture. They choose the run, the layout, and what the second picture shows. */
function pictureMenus(shown: readonly RunPicture[], initial: RunPicture): string {
  const options = shown.map((each) => {
    const selected = each === initial ? " selected" : "";
    return `<option value="${each.run.index}"${selected}>${escape(each.run.label)}</option>`;
  });
  const runMenu = `<select id="picture-run" aria-label="Run">${options.join("")}</select>`;
  const layoutMenu = `<select id="picture-layout" aria-label="Layout"><option value="map">World map</option><option value="plain">Hilbert curve</option></select>`;
  const lossMenu = `<select id="losses-mode" aria-label="Second picture"><option value="fates">Down, cut off, never reached</option><option value="lost">Messages lost per node</option></select>`;
  return `<p class="picture-choice"><span>${runMenu}</span> <span>${layoutMenu}</span> <span class="second-choice">${lossMenu}</span></p>`;
}

/** Notes for runs whose nodes have places, one for each layout. */
const LAYOUT_NOTES = `<p class="note map-note">Each city, with the towns around it, is a disc of its nodes. The first informed nodes are in the middle, so a lighter city was informed earlier. With more than 100,000 nodes, each pixel stands for several nodes and shows their median (in the second picture, their worst value).</p>
<p class="note plain-note">The nodes follow a Hilbert curve: neighbours on the map are neighbours here. In each city the first informed nodes come first.</p>`;

/** The picture of outages and losses. It shares the main picture's slider. */
const LOSS_PICTURE = `<div class="picture-second"><canvas id="losses-canvas" width="1000" height="1000" role="img" aria-label="Nodes that were down, cut off or never informed, at the time shown"></canvas>
<ul class="picture-legend" id="losses-legend"></ul></div>`;

/** The play button, and a time slider overlaid on the histogram of steps. */
const CONTROLS = `<div class="picture-time">
<button type="button" class="play" id="picture-play">Play</button>
<p class="picture-now" id="picture-now"></p>
<div class="scrubber"><svg class="picture-key" id="picture-key" viewBox="0 0 100 40" preserveAspectRatio="none" aria-hidden="true"></svg><div class="faults" id="picture-faults"></div><input type="range" id="picture-step" min="0" max="1" value="1" aria-label="Time shown"></div>
<p class="picture-ends" id="picture-ends" aria-hidden="true"></p>
</div>`;

function pictureDetails(picture: RunPicture): string {
  const { index, label } = picture.run;
  return `<details class="data picture-table" id="picture-table-${index}"><summary>Picture data: ${escape(label)}</summary>
<p class="summary" id="picture-summary-${index}">${escape(pictureSummary(picture))}</p>
${lossWords(picture)}
${htmlTable(pictureTable(picture))}
</details>`;
}

/** "push, 1,000,000 nodes: half were informed by round 20, the last by round 36; none was missed." */
function pictureSummary({ run, picture, stepCounts }: RunPicture): string {
  const { nodes, stepUnit } = picture;
  const missed = stepCounts[NEVER_INFORMED]!;
  const halfStep = stepThatInformsHalf(stepCounts, nodes);
  const lastStep = stepCounts.findLastIndex((count, step) => step > 0 && count > 0);
  const halfText =
    halfStep === undefined
      ? "fewer than half were informed"
      : `half were informed by ${stepText(halfStep, stepUnit)}`;
  const lastText = lastStep < 1 ? "" : `, the last by ${stepText(lastStep, stepUnit)}`;
  const missedText =
    missed === 0 ? "none was missed" : `${formatCount(missed)} were never informed`;
  return `${run.label}, ${formatCount(nodes)} nodes: ${halfText}${lastText}; ${missedText}.`;
}

/** The step by which half of the nodes are informed, or undefined if they never are. */
function stepThatInformsHalf(stepCounts: readonly number[], nodes: number): number | undefined {
  let informed = 0;
  for (let step = 1; step < stepCounts.length; step++) {
    informed += stepCounts[step]!;
    if (informed * 2 >= nodes) return step;
  }
  return undefined;
}

/** "12,000 nodes were down at some time; …": what the second picture shows, in figures. */
function lossWords({ picture: { nodes }, lossCounts, stepCounts }: RunPicture): string {
  if (lossCounts === undefined) {
    const missed = formatCount(stepCounts[NEVER_INFORMED]!);
    return `<p class="summary">This run had no outages or partitions. Nodes never informed: ${missed}.</p>`;
  }
  // `down` and `cut` give, for each step, the number of nodes that are down and that a partition cuts off.
  // `losing` is the number of nodes that lost messages, and `lostMax` the most that one of them lost.
  const { everDown, down, cut, losing, lostMax } = lossCounts;
  const most = (counts: readonly number[]): string =>
    formatCount(counts.reduce((max, count) => Math.max(max, count), 0));
  const parts = [
    `${formatCount(everDown)} of ${formatCount(nodes)} nodes were down at some time, at most ${most(down)} at once`,
    `At most ${most(cut)} nodes were cut off by a partition at once`,
    `${formatCount(losing)} nodes lost messages (at most ${formatCount(lostMax)} each) to an outage, a partition or a full link. Random packet loss is not shown`,
  ];
  // The record lists when each node goes down and comes back, and truncates the list after 8 such changes.
  // `cutNodes` counts the nodes whose list is full. It has nothing to do with partitions.
  const truncatedLists = lossCounts.cutNodes;
  if (truncatedLists !== 0)
    parts.push(
      `For ${formatCount(truncatedLists)} nodes, only the first 8 up/down transitions were recorded`,
    );
  return `<p class="summary">${parts.join(". ")}.</p>`;
}

function pictureTable({
  run,
  picture: { nodes, stepUnit },
  stepCounts,
  lossCounts,
}: RunPicture): Table {
  const steps = stepCounts.length - 1;
  const stride = Math.ceil(steps / TABLE_ROWS);
  const rows: string[][] = [];
  let informed = 0;
  let newlyInformed = 0;
  for (let step = 1; step <= steps; step++) {
    informed += stepCounts[step]!;
    newlyInformed += stepCounts[step]!;
    const hasRow = step === 1 || step === steps || (step - 1) % stride === 0;
    if (!hasRow) continue;
    rows.push([
      stepText(step, stepUnit),
      formatCount(newlyInformed),
      formatCount(informed),
      formatValue(informed / nodes, "percent"),
      ...(lossCounts === undefined
        ? []
        : [formatCount(lossCounts.down[step]!), formatCount(lossCounts.cut[step]!)]),
    ]);
    newlyInformed = 0;
  }
  const lossColumns = lossCounts === undefined ? [] : ["Down", "Cut off"];
  rows.push([
    "never",
    formatCount(stepCounts[NEVER_INFORMED]!),
    "–",
    "–",
    ...lossColumns.map(() => "–"),
  ]);
  const time = stepLength(stepUnit).unit === "round" ? "Round" : "Time";
  return {
    caption: `${run.label}: when the nodes were informed in the traced trial`,
    columns: figureColumns(time, "Newly informed", "Informed so far", "Share", ...lossColumns),
    rows,
  };
}
