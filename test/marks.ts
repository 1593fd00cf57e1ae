import { withMarked } from "../src/shared/terminal-only.js";

/** The data as a real terminal shows it. */
export const unmarked = <T>(data: T): T =>
  withMarked(data, (text) => text.replaceAll(/[\ufdd0-\ufdd3]/g, ""));
