/** Describes the conditions that affect a user's task, one sentence each: NODE_ENV and CPU pinning. */

/** In both parameters, undefined means "not recorded". In `nodeEnvs`, null means that NODE_ENV was not set. */
export function conditionTexts(
  nodeEnvs: readonly (string | null | undefined)[],
  isPinned: boolean | undefined,
): string[] {
  const modes = [...new Set(nodeEnvs)]
    .filter((mode) => mode !== undefined)
    .map((mode) => (mode === null ? "NODE_ENV is not set." : `NODE_ENV=${mode}.`));
  if (isPinned === undefined) return modes;
  return [
    ...modes,
    isPinned ? "Pinned to one core (--no-pin uses all cores)." : "Not pinned to a core.",
  ];
}
