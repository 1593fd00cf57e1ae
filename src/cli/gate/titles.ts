/** The titles under which a record shows its commits. */
import { WORKING_TREE, type TimingHeader } from "../../records/timing/record.js";
import type { Context } from "../frame/context.js";
import type { Sides } from "./targets.js";

const TITLE_CHARS_MAX = 200;

/** The subject lines of both commits. The working tree has none. */
export async function titlesOf(
  { base, head }: Sides,
  context: Context,
): Promise<TimingHeader["titles"]> {
  const { readSubject } = await context.git();
  const titleOf = async (commit: string | null): Promise<string | null> => {
    if (commit === null || commit === WORKING_TREE) return null;
    // The first word is the commit's hash.
    const [, ...words] = (await readSubject(process.cwd(), commit)).split(" ");
    return words.join(" ").slice(0, TITLE_CHARS_MAX) || null;
  };
  return { base: await titleOf(base.commit), head: await titleOf(head.commit) };
}
