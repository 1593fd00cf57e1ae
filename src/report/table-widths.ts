/**
 * The width that a table needs to show its columns side by side. The page's policy forbids style attributes, so each
 * width is a CSS class. It sets the font size of the table's frame, which makes it the `1em` of a container query.
 */
import { sum } from "../shared/statistics/sum.js";
import { unbroken } from "./format.js";

/** In rem. No page is as wide as the last. */
const WIDTHS = Array.from({ length: 80 }, (_, at) => at + 1);
/** The space between two cells, in rem. */
const PADDING = 0.75;
/** A column gets room for this many characters of a longer text, so that its words do not stand one below the other. */
const LINE_CHARACTERS = 12;

/** In rem, at the font size of tables. The widths are those of DejaVu Sans, the widest of the usual system fonts. */
const widthOf = (text: string): number =>
  sum(text, (character) => {
    if (/[\s.,:()/fijlrt-]/.test(character)) return 0.33;
    return /[\da-ln-vx-z]/.test(character) ? 0.53 : 0.78;
  });

/** @param columns the title and the cells of each column */
export function widthClass(columns: readonly (readonly string[])[]): string {
  const needed = sum(columns.entries(), ([at, texts]) => {
    const words = texts.flatMap((text) => unbroken(text).split(at === 0 ? / |(?<=\/)/ : " "));
    const lines = texts.slice(1).map((text) => text.slice(0, LINE_CHARACTERS));
    return [...words, ...lines].reduce((most, text) => Math.max(most, widthOf(text)), 0) + PADDING;
  });
  return `needs-${WIDTHS.find((rem) => rem >= needed - PADDING) ?? WIDTHS.at(-1)}`;
}

export const widthStyles = (): string =>
  WIDTHS.map((rem) => `.needs-${rem}{font-size:${rem}rem}`).join("");
