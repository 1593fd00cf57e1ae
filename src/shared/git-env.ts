/**
 * Isolates child processes from the user's git repository. Inside a hook, git sets variables that point to the
 * repository and its index. A git command that inherited them would modify that repository from any directory.
 */
import { devNull } from "node:os";

/**
 * The variables to remove: those listed by `git rev-parse --local-env-vars`, plus two set for server-side hooks.
 * GIT_CONFIG_COUNT is kept, because git never sets it and CI jobs use it to pass safe.directory.
 */
const REPOSITORY_VARIABLES = new Set(
  `ALTERNATE_OBJECT_DIRECTORIES COMMON_DIR CONFIG CONFIG_PARAMETERS DIR GRAFT_FILE IMPLICIT_WORK_TREE INDEX_FILE
  INTERNAL_SUPER_PREFIX NAMESPACE NO_REPLACE_OBJECTS OBJECT_DIRECTORY PREFIX QUARANTINE_PATH REPLACE_REF_BASE
  SHALLOW_FILE WORK_TREE`
    .split(/\s+/)
    .map((name) => `GIT_${name}`),
);

/**
 * Returns an environment in which git finds its repository from the working directory and runs none of the user's
 * hooks.
 * @param hooks where git looks for hooks instead. An install script may write there.
 */
export function isolatedEnv(env = process.env, hooks = devNull): NodeJS.ProcessEnv {
  const kept = Object.entries(env).filter(([name]) => !REPOSITORY_VARIABLES.has(name));
  const settings = Object.entries({ "core.hooksPath": hooks, "core.fsmonitor": "false" });
  // git reads settings from numbered KEY and VALUE variables. Ours are appended to those already there.
  const count = Number(env["GIT_CONFIG_COUNT"]) || 0;
  const added = settings.flatMap(([key, value], at): [string, string][] => [
    [`GIT_CONFIG_KEY_${count + at}`, key],
    [`GIT_CONFIG_VALUE_${count + at}`, value],
  ]);
  return {
    ...Object.fromEntries([...kept, ...added]),
    GIT_CONFIG_COUNT: `${count + settings.length}`,
  };
}
