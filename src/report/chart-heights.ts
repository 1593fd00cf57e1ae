/**
 * Heights of row-based charts. The page's Content Security Policy forbids style attributes, so each height is a CSS
 * class.
 */

/**
 * Heights in rem for up to `rows` rows. `height` leaves room for a label above each row. `wide` (wide pages) and
 * `thin` (forest plots) apply when the labels are beside the rows. On a narrow page, a forest plot gets room for labels of
 * two lines.
 */
const HEIGHTS = [
  { rows: 2, height: 12.75, wide: 8, thin: 12.5 },
  { rows: 3, height: 13.5, wide: 9.25, thin: 12.75 },
  { rows: 4, height: 16, wide: 10.75, thin: 13 },
  { rows: 6, height: 21, wide: 13.5, thin: 13.5 },
  { rows: 8, height: 27, wide: 16.5, thin: 14 },
  { rows: 12, height: 38, wide: 22.5, thin: 18 },
  { rows: 20, height: 46, wide: 34, thin: 27 },
  { rows: 30, height: 66, wide: 49, thin: 39 },
  { rows: 40, height: 86, wide: 64, thin: 51 },
];

/**
 * The CSS class for a chart with `count` rows.
 * @param isThin true for a forest plot, whose labels are always beside the rows
 */
export function heightClass(count: number, isThin: boolean): string {
  const { rows } = HEIGHTS.find((each) => each.rows >= count) ?? HEIGHTS.at(-1)!;
  return `${isThin ? "thin-" : ""}rows-${rows}`;
}

export function heightStyles(): string {
  const rule = (selector: string, rem: number): string => `${selector}{height:${rem}rem}\n`;
  return HEIGHTS.map(
    ({ rows, height, wide, thin }) =>
      rule(`.chart.rows-${rows}`, height) +
      rule(`.chart.thin-rows-${rows}`, thin) +
      `@media (max-width:44rem){${rule(`.chart.thin-rows-${rows}`, Math.max(thin, wide + 2))}}\n` +
      `@media (min-width:44rem){${rule(`.wide .chart.rows-${rows}`, wide)}}\n`,
  ).join("");
}
