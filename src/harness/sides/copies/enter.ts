/** Moves a benchmark's process into its copy of the project. tasks/processes/confinement.ts keeps it there. */
import { syncBuiltinESMExports } from "node:module";
import { guardLeftOut } from "./left-out.js";
import type { SideGuard } from "./origins.js";

let hasEntered = false;

/** Makes `root` the working directory. Call it before any user code is loaded. */
export function enterSide(root: string, guard?: SideGuard): void {
  process.chdir(root);
  if (hasEntered || guard === undefined) return;
  hasEntered = true;
  Object.assign(process.env, guard.variables, { PWD: root });
  guardLeftOut(guard);
  syncBuiltinESMExports();
}
