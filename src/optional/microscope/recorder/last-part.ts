/**
 * Trims a long recording to its last part, for a failure that comes after more events than a page can show.
 *
 * Each event has a time, `at`. Its type shows in a field that only that type has:
 * - `message`: a message was sent. The field is its serial number.
 * - `knows`: a node's state changed. The field holds the changed values by name.
 * - `log`: a node printed a line.
 * Any other event is a fault, such as a crash or a partition, or the end of one.
 */
import type { Known, SeenEvent } from "../records/record.js";

/**
 * Drops the events before the time `from`, except faults and messages that are still in flight. Each node's earlier
 * state changes are merged into one event at `from`. Messages are neither copied nor renumbered, because the recorder
 * still updates those in flight.
 */
export function lastPart(events: readonly SeenEvent[], from: number): SeenEvent[] {
  const stateByNode = new Map<number, Known>();
  const keptEarlier: SeenEvent[] = [];
  for (const event of events.filter(({ at }) => at < from)) {
    if ("knows" in event)
      stateByNode.set(event.node, { ...stateByNode.get(event.node), ...event.knows });
    else if ("message" in event) {
      const isInFlight = event.arrives !== undefined && event.arrives >= from;
      if (isInFlight) keptEarlier.push(event);
    } else {
      const isFault = !("log" in event);
      if (isFault) keptEarlier.push(event);
    }
  }
  const mergedStates = [...stateByNode].map(([node, knows]) => ({ at: from, node, knows }));
  return [...keptEarlier, ...mergedStates, ...events.filter(({ at }) => at >= from)];
}

/**
 * Numbers the messages of a trimmed recording from 1 again. A message or a state change may have `after`, the number of
 * the message that caused it. That field gets the new number, or is removed if its message was dropped.
 */
export function renumberMessages(events: readonly SeenEvent[]): SeenEvent[] {
  const newNumberByOld = new Map<number | undefined, number>();
  return events.map((event) => {
    if (!("message" in event || "knows" in event)) return event;
    const { after: oldAfter, ...others } = event;
    const after = newNumberByOld.get(oldAfter);
    const withNewCause = after === undefined ? others : { ...others, after };
    if (!("message" in event)) return withNewCause;
    newNumberByOld.set(event.message, newNumberByOld.size + 1);
    return { ...withNewCause, message: newNumberByOld.size };
  });
}
