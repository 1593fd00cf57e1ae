/** What the terminal prints of a document. */
import { PassThrough } from "node:stream";
import { stripVTControlCharacters } from "node:util";
import { renderTerminal, type TerminalContent } from "../src/report/formats/terminal.js";

/**
 * Renders without colours.
 * @param columns the terminal's width; undefined: a pipe
 */
export function terminalText(content: TerminalContent, columns?: number): string {
  const look = columns === undefined ? {} : { isTTY: true, columns };
  return stripVTControlCharacters(renderTerminal(content, Object.assign(new PassThrough(), look)));
}
