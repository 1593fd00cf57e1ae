/** The functions that run base and head in child processes, in one object so that tests can replace them. */
import { behaviourRows } from "./exact/behaviour.js";
import { outcomeRows } from "./runs/changed-kernel.js";
import { alignBenches } from "./bench-forms.js";
import { withBaseFailures } from "./checks/base-failures.js";
import { checkTargets } from "./checks/pair.js";
import { countTargets } from "./count/pair.js";
import { profileVariants } from "./profile/files.js";
import { digestPrograms } from "./same/pair.js";
import { measureSession } from "./timing/session.js";
import { timeCounted } from "./timing/short.js";
import { declaredSuites } from "../tasks/suites/list.js";
import { usageRows } from "./usage/pair.js";

export const SAMPLER = {
  alignBenches,
  behaviourRows,
  checkTargets,
  countTargets,
  declaredSuites,
  digestPrograms,
  measureSession,
  outcomeRows,
  profileVariants,
  usageRows,
  timeCounted,
  withBaseFailures,
} as const;

export type Sampler = typeof SAMPLER;
