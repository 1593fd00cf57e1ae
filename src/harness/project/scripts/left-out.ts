/** The files that look like benchmarks, but are not measured. */
import { shown } from "../../../shared/check.js";

export interface LeftOut {
  readonly file: string;
  readonly cause: string;
  /** Set if it should have been measured, but its data was missing. */
  readonly isInconclusive?: true | undefined;
  /** Set if it was refused, or if a gate needs it. The command then fails. */
  readonly isRefused?: true | undefined;
  /** How to run it. */
  readonly remedy?: string;
}

/** A file that cannot be loaded, or that may leave out some work for lack of the user's ignored data. */
export interface Gap extends Pick<LeftOut, "file" | "cause"> {
  /** The absolute paths of that data, if any. */
  readonly missed: readonly string[];
}

export const LACKS_DATA = "it lacks ignored data";

export const NO_FILE_LEFT = "no benchmark is left to measure";

/** One line for each cause, with the remedy for its first file. */
export function leftOutLines(files: readonly LeftOut[]): string[] {
  return [...Map.groupBy(files, ({ cause }) => cause).values()].map(([first, ...others]) => {
    const { file, cause, remedy } = first!;
    const more = others.length === 0 ? "" : ` (and likewise ${others.length} more)`;
    return `left out: ${shown(file)}${more}: ${cause}${remedy ? `. ${remedy}` : ""}`;
  });
}
