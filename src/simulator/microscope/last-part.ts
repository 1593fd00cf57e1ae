/**
 * Trims a long recording to its last part, for a failure that comes after more events than a page
 * can show.
 */
import type { Known, SeenEvent } from "../../records/microscope/record.js";

/**
 * Drops the events before `from`, except faults and messages that are still in flight. Each node's
 * earlier state changes are merged into one event at `from`. Messages keep their objects and
 * numbers.
 */
export function lastPart(events: readonly SeenEvent[], from: number): SeenEvent[] {
  const stateByNode = new Map<number, Known>();
  const keptEarlier: SeenEvent[] = [];
  for (const event of events.filter(({ at }) => at < from)) {
    if ("knows" in event)
      stateByNode.set(event.node, { ...stateByNode.get(event.node), ...event.knows });
    else if ("message" in event) {
      const isInFlight = (event.arrives ?? -1) >= from;
      if (isInFlight) keptEarlier.push(event);
    } else if (!("log" in event)) keptEarlier.push(event);
  }
  return [
    ...keptEarlier,
    ...[...stateByNode].map(([node, knows]) => ({ at: from, node, knows })),
    ...events.filter(({ at }) => at >= from),
  ];
}

/** Numbers the messages from 1. An event loses `after`, the message that caused it, if that was left out. */
export function renumberMessages(events: readonly SeenEvent[]): SeenEvent[] {
  const newNumbers = new Map<number | undefined, number>();
  return events.map((event) => {
    if (!("message" in event || "knows" in event)) return event;
    const { after: oldAfter, ...others } = event;
    const after = newNumbers.get(oldAfter);
    const renewed = after === undefined ? others : { ...others, after };
    if (!("message" in event)) return renewed;
    newNumbers.set(event.message, newNumbers.size + 1);
    return { ...renewed, message: newNumbers.size };
  });
}
