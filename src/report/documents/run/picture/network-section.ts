/** Draws a small network as SVG: nodes on a circle in ID order, with a line per link. */
import { section, type Section } from "../../../content.js";
import { escape } from "../../../escape.js";
import type { Run } from "../runs.js";

/** The limit on drawings per page. Further runs need their own reports. */
const DRAWINGS_MAX = 4;
const SIZE = 600;
const RADIUS = 270;

export function networkSection(runs: readonly Run[]): Section[] {
  const plotted = runs.flatMap((run) => {
    const graph = run.record.observed?.graph;
    return graph === undefined ? [] : [{ run, graph }];
  });
  if (plotted.length === 0) return [];
  const figures = plotted.slice(0, DRAWINGS_MAX).map(({ run, graph }) => {
    const { links, informed } = graph;
    const text = `${run.label}: ${informed.length} nodes and ${links.length / 2} links between them`;
    return `<figure class="network">${drawing(links, informed, text)}<figcaption>${escape(text)}</figcaption></figure>`;
  });
  const lead =
    "Each dot is a node, each line a link at the start of the trial. The stronger the colour of a dot, the earlier the rumor arrived. A hollow dot was never reached.";
  const html = `<p class="lead">${lead}</p>\n<div class="networks">${figures.join("\n")}</div>`;
  return section("network", ["Network", "The network"], [{ kind: "html", html }]);
}

/**
 * @param links a flat list with two node IDs per link
 * @param informed per node, 1 plus the step at which it was informed, or 0 if it never was
 */
function drawing(links: readonly number[], informed: readonly number[], text: string): string {
  const last = informed.reduce((max, stepPlusOne) => Math.max(max, stepPlusOne), 1);
  const places = informed.map((_, node) => {
    const angle = (2 * Math.PI * node) / informed.length - Math.PI / 2;
    return [Math.cos(angle), Math.sin(angle)].map((at) => (SIZE / 2 + RADIUS * at).toFixed(1));
  });
  const lines: string[] = [];
  for (let link = 0; link < links.length; link += 2) {
    lines.push(`M${places[links[link]!]!.join(" ")}L${places[links[link + 1]!]!.join(" ")}`);
  }
  const radius = Math.max(3, Math.min(9, 500 / informed.length)).toFixed(1);
  const dots = informed.map((stepPlusOne, node) => {
    const [x, y] = places[node]!;
    // The opacity falls from 1 for the first node towards 0.2 for the last. A node never informed is hollow.
    const shade = stepPlusOne === 0 ? 0 : 1 - (0.8 * (stepPlusOne - 1)) / last;
    const name =
      stepPlusOne === 0 ? `node ${node}: never` : `node ${node}: step ${stepPlusOne - 1}`;
    return `<circle cx="${x}" cy="${y}" r="${radius}" fill-opacity="${shade.toFixed(2)}"><title>${name}</title></circle>`;
  });
  const linkOpacity = links.length > 600 ? 0.2 : 0.45;
  return `<svg viewBox="0 0 ${SIZE} ${SIZE}" role="img" aria-label="${escape(text)}"><path d="${lines.join("")}" fill="none" stroke="currentColor" stroke-opacity="${linkOpacity}"/><g fill="currentColor" stroke="currentColor">${dots.join("")}</g></svg>`;
}
