/** Exports a chart as SVG by having Chart.js redraw it into a canvas-like context that emits SVG. */
import { BasicPlatform, Chart, type ChartConfiguration } from "chart.js";
import { dashOf, keySeries, type ChartModel, type Look } from "../report/chart.js";
import { escape } from "../report/escape.js";
import { SvgContext } from "../report/svg-context.js";
import { colourOf, type Theme } from "./theme.js";

/** Room above the plot for its title, and below it for each line of the key (the legend). */
const TITLE_HEIGHT = 34;
const KEY_LINE_HEIGHT = 18;
const MARGIN = 12;

/** The only plot of a chart, or one of its panels. */
export interface Plot {
  readonly config: ChartConfiguration;
  /** The panel's name; empty for a single-plot chart. */
  readonly name: string;
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

/**
 * Returns an SVG document with the title, the plots and the key, from top to bottom.
 * @param hasKey whether the chart needs a key, because its series are not labelled in the plot. It is a callback,
 * because that is known only once the plots are drawn
 */
export function chartSvg(
  model: ChartModel,
  plots: readonly Plot[],
  theme: Theme,
  hasKey: () => boolean,
): string {
  const family = escape(theme.font);
  const panelNameHeight = plots.length > 1 ? KEY_LINE_HEIGHT : 0;
  const plotGroups = plots.map((plot, index) => {
    const name = `<text y="-6" font-family="${family}" font-size="13" font-weight="600" fill="${theme.ink}">${escape(plot.name)}</text>`;
    return `<g transform="translate(${plot.left} ${TITLE_HEIGHT + panelNameHeight + plot.top})">${panelNameHeight > 0 ? name : ""}
${drawPlot(plot, theme, index === 0 ? "" : `${index}-`)}
</g>`;
  });
  const width = Math.max(...plots.map((plot) => plot.left + plot.width));
  const height = panelNameHeight + Math.max(...plots.map((plot) => plot.top + plot.height));
  const key = hasKey() ? keyOf(model) : [];
  const totalWidth = width + 2 * MARGIN;
  const totalHeight = TITLE_HEIGHT + height + 2 * MARGIN + key.length * KEY_LINE_HEIGHT;
  const title = `<text x="0" y="16" font-family="${family}" font-size="15" font-weight="600" fill="${theme.ink}">${escape(model.title)}</text>`;
  const keyEntries = key.map((line, index) => {
    const { label, style, isPart } = line;
    const y = TITLE_HEIGHT + height + (index + 1) * KEY_LINE_HEIGHT;
    // Bar segments cycle through three fills. The third is hatched in the accent colour, and shown solid here.
    const colour = isPart
      ? ([theme.accent, theme.tint, theme.accent][style % 3] ?? theme.accent)
      : colourOf(line, theme);
    const dash = isPart ? "" : dashOf(line).join(" ");
    return `<path d="M0 ${y - 4}H26" stroke="${colour}" stroke-width="${isPart ? 9 : 2}" stroke-dasharray="${dash || "none"}"/><text x="34" y="${y}" font-family="${family}" font-size="12" fill="${theme.ink}">${escape(label)}</text>`;
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${totalWidth}" height="${totalHeight}" viewBox="${-MARGIN} ${-MARGIN} ${totalWidth} ${totalHeight}" role="img">
<title>${escape(model.title)}</title>
<desc>${escape(model.summary)}</desc>
<rect x="${-MARGIN}" y="${-MARGIN}" width="${totalWidth}" height="${totalHeight}" fill="${theme.paper}"/>
${title}
${plotGroups.join("\n")}
${keyEntries.join("\n")}
</svg>
`;
}

/** @param prefix makes the ids of the plot unique in its file */
function drawPlot({ config, width, height }: Plot, theme: Theme, prefix: string): string {
  const textMeasurer = document.createElement("canvas").getContext("2d")!;
  const canvas = { width, height, getContext: () => context };
  const context = new SvgContext(canvas, textMeasurer, theme.accent, prefix);
  for (const dataset of config.data.datasets) {
    // Setting `segment` makes Chart.js draw point by point instead of using a Path2D, which cannot be read back.
    Object.assign(dataset, { segment: {} });
  }
  const options = { ...config.options, responsive: false, devicePixelRatio: 1, animation: false };
  const plain = { ...config, options, platform: BasicPlatform } as ChartConfiguration;
  const chart = new Chart(canvas as unknown as HTMLCanvasElement, plain);
  const svgText = context.markup();
  chart.destroy();
  return svgText;
}

interface KeyLine extends Look {
  readonly label: string;
  /** Whether this is a segment of a stacked bar, rather than a line. */
  readonly isPart: boolean;
}

function keyOf(model: ChartModel): KeyLine[] {
  // A forest plot labels its rows directly.
  if (model.kind === "forest") return [];
  if (model.kind === "bars") {
    if (model.parts.length === 1) return [];
    return model.parts.map(({ label }, style) => ({ label, style, isPart: true }));
  }
  return keySeries(model)
    .filter(({ label }) => label !== "")
    .map((each) => ({ ...each, isPart: false }));
}
