/** Caveats collected while simulating TypeScript nodes. They are shown with every verdict, as they may affect it. */

/** Maximum notes per kind. Further notes mostly differ only in an address or a number. */
export const NOTES_MAX = 20;

export interface NodeNotes {
  /** Unsupported APIs that nodes called, with the caller. A library may have caught the error and continued. */
  readonly refusals?: readonly string[] | undefined;
  /** The errors and exits after which a supervisor restarted a node. */
  readonly restarts?: readonly string[] | undefined;
}

/** The distinct notes of several trials. An empty list is left out. */
export function mergeNotes(all: readonly (NodeNotes | undefined)[]): {
  [Kind in keyof NodeNotes]?: string[];
} {
  const merged = (kind: keyof NodeNotes): string[] =>
    [...new Set(all.flatMap((notes) => notes?.[kind] ?? []))].slice(0, NOTES_MAX);
  const refusals = merged("refusals");
  const restarts = merged("restarts");
  return { ...(refusals.length > 0 && { refusals }), ...(restarts.length > 0 && { restarts }) };
}

export function nodeNoteLines({ refusals = [], restarts = [] }: NodeNotes = {}): string[] {
  return [
    ...refusals.map((refusal) => `a node hit a limit of the simulation: ${refusal}`),
    ...restarts.map((cause) => `the supervisor restarted a node: ${cause}`),
  ];
}
