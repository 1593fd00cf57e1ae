/** The files that look like benchmarks, but are not measured. */
import { shown } from "../../../shared/check.js";
import { shellWord } from "../../../shared/shell.js";

export interface LeftOut {
  readonly file: string;
  readonly cause: string;
  /** How to run it. */
  readonly remedy?: string;
}

/** One line for each cause, with the remedy for its first file. */
export function leftOutLines(files: readonly LeftOut[]): string[] {
  return [...Map.groupBy(files, ({ cause }) => cause).values()].map(([first, ...others]) => {
    const { file, cause, remedy } = first!;
    const more = others.length === 0 ? "" : ` (and likewise ${others.length} more)`;
    return `left out: ${shown(file)}${more}: ${cause}${remedy ? `. ${remedy}` : ""}`;
  });
}

/**
 * How to run a file whose settings hearsay would omit.
 * @param safe the flags with which hearsay starts the file as the project does
 */
export function remedyFor(suite: string, safe: readonly string[] = []): string {
  const bare = `--suite ${shellWord(suite)} --no-script`;
  // Without -o, a variable of the user's shell would win over the file's.
  const first =
    safe.length > 0
      ? `Pass ${safe.join(" or ")}. ${bare} omits`
      : `Put its settings into .env.test, and run: npx dotenv-cli -o -e .env.test -- npx hearsay gate ${bare}. The flags alone omit`;
  return `${first} the settings, which may protect your data`;
}
