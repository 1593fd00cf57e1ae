/** Draws a small network as SVG: nodes on a circle in ID order, with a line per link. */
import { section, type Section } from "../../../content.js";
import { escape } from "../../../escape.js";
import type { Run } from "../runs.js";
import { NEVER_INFORMED } from "./picture-steps.js";

/** The limit on drawings per page. Further runs need their own reports. */
const DRAWINGS_MAX = 4;
/** The width and height of a drawing, and the radius of the circle on which its nodes lie. */
const SIZE = 600;
const RADIUS = 270;
/** A dot's radius is `total` divided by the number of nodes, kept between `min` and `max`. */
const DOT_RADIUS = { total: 500, min: 3, max: 9 };
/** The opacity that dots lose between the first step and the end. */
const FADE = 0.8;
/** A drawing with more links than this draws them fainter. */
const BOLD_LINKS_MAX = 300;

export function networkSection(runs: readonly Run[]): Section[] {
  const plotted = runs.flatMap((run) => {
    const graph = run.record.observed?.graph;
    return graph === undefined ? [] : [{ run, graph }];
  });
  if (plotted.length === 0) return [];
  const figures = plotted.slice(0, DRAWINGS_MAX).map(({ run, graph }) => {
    const { links, informed } = graph;
    const caption = `${run.label}: ${informed.length} nodes and ${links.length / 2} links between them`;
    return `<figure class="network">${drawing(links, informed, caption)}<figcaption>${escape(caption)}</figcaption></figure>`;
  });
  const lead =
    "Each dot is a node, each line a link at the start of the trial. The stronger the colour of a dot, the earlier the rumor arrived. A hollow dot was never reached.";
  const html = `<p class="lead">${lead}</p>\n<div class="networks">${figures.join("\n")}</div>`;
  return section("network", ["Network", "The network"], [{ kind: "html", html }]);
}

/**
 * @param links a flat list with two node IDs per link
 * @param informed per node, the step in which it was informed plus 1, or NEVER_INFORMED
 */
function drawing(links: readonly number[], informed: readonly number[], caption: string): string {
  const places = informed.map((_, node) => placeOnCircle(node, informed.length));
  const lines: string[] = [];
  for (let at = 0; at < links.length; at += 2) {
    const from = places[links[at]!]!;
    const to = places[links[at + 1]!]!;
    lines.push(`M${from.x} ${from.y}L${to.x} ${to.y}`);
  }
  const linkOpacity = links.length / 2 > BOLD_LINKS_MAX ? 0.2 : 0.45;
  return `<svg viewBox="0 0 ${SIZE} ${SIZE}" role="img" aria-label="${escape(caption)}"><path d="${lines.join("")}" fill="none" stroke="currentColor" stroke-opacity="${linkOpacity}"/><g fill="currentColor" stroke="currentColor">${dots(informed, places)}</g></svg>`;
}

/** SVG coordinates, rounded to one decimal. */
interface Place {
  readonly x: string;
  readonly y: string;
}

/** Node 0 is at the top, and the others follow clockwise. */
function placeOnCircle(node: number, nodeCount: number): Place {
  const angle = (2 * Math.PI * node) / nodeCount - Math.PI / 2;
  return {
    x: (SIZE / 2 + RADIUS * Math.cos(angle)).toFixed(1),
    y: (SIZE / 2 + RADIUS * Math.sin(angle)).toFixed(1),
  };
}

/** An SVG circle for each node. It is fainter the later the node was informed, and hollow if it never was. */
function dots(informed: readonly number[], places: readonly Place[]): string {
  const stepCount = informed.reduce((most, entry) => Math.max(most, entry), 1);
  const { total, min, max } = DOT_RADIUS;
  const radius = Math.max(min, Math.min(max, total / informed.length)).toFixed(1);
  const circles = informed.map((entry, node) => {
    const { x, y } = places[node]!;
    const step = entry === NEVER_INFORMED ? undefined : entry - 1;
    const opacity = step === undefined ? 0 : 1 - (FADE * step) / stepCount;
    const name = step === undefined ? `node ${node}: never` : `node ${node}: step ${step}`;
    return `<circle cx="${x}" cy="${y}" r="${radius}" fill-opacity="${opacity.toFixed(2)}"><title>${name}</title></circle>`;
  });
  return circles.join("");
}
