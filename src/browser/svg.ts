/** Exports a chart as SVG by having Chart.js redraw it into a canvas-like context that emits SVG. */
import { BasicPlatform, Chart, type ChartConfiguration } from "chart.js";
import { dashOf, keySeries, type ChartModel, type Look } from "../report/chart.js";
import { escape } from "../report/escape.js";
import { SvgContext } from "../report/svg-context.js";
import { colourOf, HATCHED_PART, partColour, type Theme } from "./theme.js";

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
  const hasPanels = plots.length > 1;
  const panelNameHeight = hasPanels ? KEY_LINE_HEIGHT : 0;
  const plotGroups = plots.map((plot, index) => {
    const top = TITLE_HEIGHT + panelNameHeight + plot.top;
    const name = hasPanels ? panelNameSvg(plot.name, theme) : "";
    const idPrefix = index === 0 ? "" : `${index}-`;
    return `<g transform="translate(${plot.left} ${top})">${name}
${drawPlot(plot, theme, idPrefix)}
</g>`;
  });
  const width = Math.max(
    titleWidth(model.title, theme),
    ...plots.map((plot) => plot.left + plot.width),
  );
  const height = panelNameHeight + Math.max(...plots.map((plot) => plot.top + plot.height));
  const key = hasKey() ? keyOf(model) : [];
  const totalWidth = width + 2 * MARGIN;
  const totalHeight = TITLE_HEIGHT + height + 2 * MARGIN + key.length * KEY_LINE_HEIGHT;
  const keyTop = TITLE_HEIGHT + height;
  const keyEntries = key.map((entry, index) =>
    keyEntrySvg(entry, keyTop + (index + 1) * KEY_LINE_HEIGHT, theme),
  );
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${totalWidth}" height="${totalHeight}" viewBox="${-MARGIN} ${-MARGIN} ${totalWidth} ${totalHeight}" role="img">
<title>${escape(model.title)}</title>
<desc>${escape(model.summary)}</desc>
<rect x="${-MARGIN}" y="${-MARGIN}" width="${totalWidth}" height="${totalHeight}" fill="${theme.paper}"/>
${titleSvg(model.title, theme)}
${plotGroups.join("\n")}
${keyEntries.join("\n")}
</svg>
`;
}

function titleWidth(title: string, theme: Theme): number {
  const textMeasurer = document.createElement("canvas").getContext("2d")!;
  textMeasurer.font = `600 15px ${theme.font}`;
  return Math.ceil(textMeasurer.measureText(title).width);
}

function titleSvg(title: string, theme: Theme): string {
  return `<text x="0" y="16" font-family="${escape(theme.font)}" font-size="15" font-weight="600" fill="${theme.ink}">${escape(title)}</text>`;
}

function panelNameSvg(name: string, theme: Theme): string {
  return `<text y="-6" font-family="${escape(theme.font)}" font-size="13" font-weight="600" fill="${theme.ink}">${escape(name)}</text>`;
}

/**
 * Has Chart.js draw the plot on a fake canvas, and returns the SVG elements that this produces.
 * @param prefix makes the ids of the plot unique in its file
 */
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

/** An entry of the key. The fields of `Look`, such as the number `style`, select its colour and dash pattern. */
interface KeyEntry extends Look {
  readonly label: string;
  /** Whether the entry stands for one part of a stacked bar, rather than for a line. */
  readonly isBarPart: boolean;
  /** Whether it stands for one of several stacked areas. */
  readonly isArea?: boolean;
}

function keyOf(model: ChartModel): KeyEntry[] {
  // A forest plot labels its rows directly.
  if (model.kind === "forest") return [];
  if (model.kind === "bars") {
    if (model.parts.length === 1) return [];
    return model.parts.map(({ label }, style) => ({ label, style, isBarPart: true }));
  }
  const isArea = model.kind === "lines" && model.areas === "stacked";
  return keySeries(model)
    .filter(({ label }) => label !== "")
    .map((each) => ({ ...each, isBarPart: false, isArea }));
}

/** A short sample stroke, followed by the label. `y` is the baseline of the text. */
function keyEntrySvg(entry: KeyEntry, y: number, theme: Theme): string {
  const { colour, width, dash } = strokeOf(entry, theme);
  const sample = `<path d="M0 ${y - 4}H26" stroke="${colour}" stroke-width="${width}" stroke-dasharray="${dash}"/>`;
  const label = `<text x="34" y="${y}" font-family="${escape(theme.font)}" font-size="12" fill="${theme.ink}">${escape(entry.label)}</text>`;
  return sample + label;
}

function strokeOf(entry: KeyEntry, theme: Theme): { colour: string; width: number; dash: string } {
  // The plot defines this pattern.
  if (entry.isBarPart && entry.style === HATCHED_PART)
    return { colour: "url(#hatching)", width: 9, dash: "none" };
  if (entry.isBarPart) return { colour: partColour(entry.style, theme), width: 9, dash: "none" };
  if (entry.isArea === true) return { colour: colourOf(entry, theme), width: 9, dash: "none" };
  return { colour: colourOf(entry, theme), width: 2, dash: dashOf(entry).join(" ") || "none" };
}
