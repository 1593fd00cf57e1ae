// The load of each library in this folder: node 0 is the server, and each other node makes ten edits, one a second.
const EDITS = 10;

export function edits(edit) {
  for (let count = 0; count < EDITS; count++) setTimeout(edit, 1000 * (count + 1), count);
}

/**
 * Views are numbers of edits.
 * @param first 1 if the server keeps none
 */
export const allHave = (first = 0) => ({
  "all have all": (views) =>
    views.slice(first).every((count) => count === EDITS * (views.length - 1)),
});
