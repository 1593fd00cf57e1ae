/** Browser entry point for flame graphs. A page that has one runs this before its own script. */
import flamegraph, { type Chart, type Frame } from "d3-flame-graph";
import { select } from "d3-selection";
import { isOfTrial, percent, type FlameGraph } from "../../report/flame-graph.js";
import { sum } from "../../shared/statistics/sum.js";
import { PHASES } from "../../shared/trial-phases.js";
import { boxesOf, type Box } from "./boxes.js";

/** The line height in style.css is the same. */
const ROW_PX = 22;
const HINT = "Width is time, and callees are below their caller. Click a box to zoom.";

for (const figure of document.querySelectorAll("figure.flame")) mountFlameGraph(figure);

function mountFlameGraph(figure: Element): void {
  const graph = JSON.parse(figure.querySelector("script")!.textContent) as FlameGraph;
  const plot = figure.querySelector(".flame-plot")!;
  const reading = figure.querySelector(".reading")!;
  const search = figure.querySelector("input")!;
  const view = figure.querySelector("select");
  let chart: Chart<Box> | undefined;
  let drawnWidth = 0;
  /** What the reading says while the pointer is on no box. */
  let status = HINT;

  const draw = (): void => {
    drawnWidth = plot.clientWidth;
    const root = boxesOf(graph, view?.value ? Number(view.value) : undefined);
    chart = flamegraph<Box>()
      .width(drawnWidth)
      .cellHeight(ROW_PX)
      .minFrameSize(1)
      .inverted(true)
      .resetHeightOnZoom(true)
      .transitionDuration(0)
      .setColorMapper(({ data, highlight }) => (highlight === true ? "var(--found)" : data.colour))
      .setLabelHandler(({ data }) => `${data.place}: ${data.figures}`)
      .setDetailsHandler((label) => (reading.textContent = label ?? status))
      .setSearchMatch(({ data }, term) => term !== "" && data.place.toLowerCase().includes(term))
      .setSearchHandler((matches) => {
        const share = percent(sum(matches, ({ data }) => data.share));
        const found = `Self time of the matches: ${share} of ${isOfTrial(graph.calls) ? PHASES.rounds : "all"}.`;
        status = search.value.trim() === "" ? HINT : found;
        reading.textContent = status;
      });
    plot.replaceChildren();
    // Drawing replaces the datum with the tree of frames.
    const { children = [] } = select(plot).datum(root).call(chart).datum() as Frame<Box>;
    const rounds = children.find(({ data }) => data.name === PHASES.rounds && data.value > 0);
    if (rounds !== undefined) chart.zoomTo(rounds);
    find();
  };
  const find = (): void => chart?.search(search.value.trim().toLowerCase());

  search.addEventListener("input", find);
  view?.addEventListener("change", draw);
  figure.querySelector("button")!.addEventListener("click", () => chart?.resetZoom());
  // Drawing is asynchronous, so it is too late for the paper's width. With a view box, the style sheet scales the graph.
  addEventListener("beforeprint", () => {
    const svg = plot.querySelector("svg");
    svg?.setAttribute("viewBox", `0 0 ${drawnWidth} ${svg.getAttribute("height")}`);
  });
  addEventListener("afterprint", () => plot.querySelector("svg")?.removeAttribute("viewBox"));
  // This also draws the graph for the first time, once it is visible.
  new ResizeObserver(() => {
    if (plot.clientWidth > 0 && plot.clientWidth !== drawnWidth) requestAnimationFrame(draw);
  }).observe(plot);
}
