/** What the terminal prints of a document. */
import { PassThrough } from "node:stream";
import { stripVTControlCharacters } from "node:util";
import { renderTerminal, type TerminalContent } from "../src/report/formats/terminal.js";

/** Without colours. @param columns of a terminal; without it the text goes to a pipe */
export function terminalText(content: TerminalContent, columns?: number): string {
  const look = columns === undefined ? {} : { isTTY: true, columns };
  return stripVTControlCharacters(renderTerminal(content, Object.assign(new PassThrough(), look)));
}
