/** The current colours of the style sheet: light, dark or print. */
import { COLOURS, LEVELS, type Look } from "../report/chart.js";

export interface Theme {
  /** Text. */
  readonly ink: string;
  /** Secondary text and marks. */
  readonly muted: string;
  /** Grid lines and borders. */
  readonly rule: string;
  /** The background. */
  readonly paper: string;
  readonly accent: string;
  /** A faint version of `accent`. */
  readonly tint: string;
  /** Distinct colours, for series that have no order. */
  readonly series: readonly string[];
  /** The sequential colour scale, for ordered series. */
  readonly levels: readonly string[];
  /** The red that marks faults and errors. */
  readonly wrong: string;
  readonly font: string;
}

export function readTheme(): Theme {
  const style = getComputedStyle(document.documentElement);
  const value = (name: string): string => style.getPropertyValue(`--${name}`).trim();
  return {
    ink: value("ink"),
    muted: value("muted"),
    rule: value("rule"),
    paper: value("paper"),
    accent: value("accent"),
    tint: value("tint"),
    series: Array.from({ length: COLOURS }, (_, index) => value(`series-${index}`)),
    levels: Array.from({ length: LEVELS }, (_, index) => value(`level-${index}`)),
    wrong: value("wrong"),
    font: getComputedStyle(document.body).fontFamily,
  };
}

/**
 * The colour of a series. An ordered series has a `level`, its position on the sequential scale. For any other, the
 * number `style` selects one of the distinct colours, which repeat when they run out.
 */
export function colourOf({ style, level }: Look, { series, levels }: Theme): string {
  return level === undefined ? series[style % series.length]! : levels[level]!;
}

/** The third part of a stacked bar is hatched, which tells it from the first. */
export const HATCHED_PART = 2;

/** The colour of a part of a stacked bar. */
export function partColour(part: number, theme: Theme): string {
  const own = [theme.accent, theme.tint, theme.accent];
  // The first series has the accent's colour.
  return own[part] ?? colourOf({ style: 1 + part - own.length }, theme);
}

/** Calls back when the colours change: dark mode switched, printing started or finished. */
export function onThemeChange(callback: () => void): void {
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", callback);
  const setPrinting = (on: boolean) => (): void => {
    document.documentElement.classList.toggle("printing", on);
    callback();
  };
  addEventListener("beforeprint", setPrinting(true));
  addEventListener("afterprint", setPrinting(false));
}

/** Adds an alpha channel to a `#rrggbb` colour. */
export function withOpacity(colour: string, opacity: number): string {
  const byte = Math.round(opacity * 255);
  return `${colour}${byte.toString(16).padStart(2, "0")}`;
}
