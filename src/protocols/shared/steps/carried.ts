/**
 * Log entries carried over to a new leader. The nodes that elect it ("responders") report their votes. It must propose
 * again every entry that may have been decided, with the content (a number above 0) of the vote from the latest term.
 *
 * `carried.first` is the first entry that no responder knows to be decided. `carried.choices[i]` is the latest vote
 * for the entry `first + i`.
 */
import { Carried, Node } from "./decision.model";

/**
 * Starts collecting entries for a new term.
 * @param informed the responder that knows the most decisions
 */
export function openCarried(carried: Carried, term: u32, informed: Node): void {
  carried.term = term;
  carried.first = informed.decided;
  carried.informed = informed;
  carried.choices.clear();
}
/** Records a responder's vote for an entry, unless a vote of the same or a later term is already recorded. */
export function carry(carried: Carried, entry: u32, term: u32, content: u32): void {
  const choice = carried.choices[entry - carried.first];
  if (term <= choice.term) return;
  choice.term = term;
  choice.content = content;
}
/** The content that the leader of a term must propose for an entry; 0 when it may propose any. */
export function contentCarried(carried: Carried, term: u32, entry: u32): u32 {
  if (carried.term != term || entry < carried.first || entry >= carried.first + carried.choices.length) return 0;
  return carried.choices[entry - carried.first].content;
}
