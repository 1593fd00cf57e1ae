/** Finds the merge base, and how far the base branch has moved past it. */
import { InputError } from "../../../shared/errors.js";
import { isShallow, SHALLOW_HINT } from "./checkout.js";
import { git } from "../../project/git.js";

/** @throws InputError when git finds none */
export async function mergeBase(repository: string, base: string): Promise<string> {
  try {
    return (await git(repository, ["merge-base", base, "HEAD"])).trim();
  } catch {
    const hint = (await isShallow(repository)) ? `: ${SHALLOW_HINT}` : "";
    throw new InputError(`HEAD and ${base.slice(0, 12)} have no common ancestor${hint}`);
  }
}

/** @returns the number of commits of the base that HEAD lacks; 0 also when the history is too shallow to tell */
export async function commitsAhead(repository: string, base: string): Promise<number> {
  const common = await mergeBase(repository, base).catch(() => base);
  if (common === base) return 0;
  return Number(await git(repository, ["rev-list", "--count", `HEAD..${base}`, "--"]));
}
