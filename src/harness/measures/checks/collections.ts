/**
 * Tells whether the first call of a benchmark task consumes its input, or only fills a cache. In both cases it does
 * more work than later calls. But a cache only gains items, while an input loses items or is reordered.
 */
import type { Runtime, Session } from "node:inspector";
import { types } from "node:util";
import { runningClock } from "../../../shared/running-clock.js";
import { sum } from "../../../shared/statistics/sum.js";
import { post } from "../count/scripts.js";

/**
 * How many leading items of a list are watched. Smaller collections are ignored: most are a library's stacks and
 * queues.
 */
const WATCHED_ITEMS = 16;
/** A collection counts as shrunk once it has lost this many items. */
const LOST_ITEMS_MIN = WATCHED_ITEMS / 2;
/** A list that had at most this many distinct values overwritten is a table being filled, such as one of all zeros. */
const PLACEHOLDER_VALUES_MAX = 2;
/** A collection that keeps shrinking is followed for this long. */
const DRAIN_MS_MAX = 1000;
/** It has stopped once this many calls in a row have left its size as it was. */
const STEADY_CALLS = 64;

/** Calls the task `count` times. */
type Call = (count: number) => unknown;

/** A collection that lost items or was reordered during the task's first call. */
export interface Change {
  /** The collection. A map or set is typed as a list too: its indexes read as undefined, so only its size matters. */
  readonly list: unknown[];
  /** The collection's original items: its first WATCHED_ITEMS, before the change. */
  readonly first: readonly unknown[];
  /** Whether the collection was reordered, as opposed to losing items. */
  readonly isReordered: boolean;
  /** Its size after that call. */
  readonly sizeAfter: number;
}

/** A collection as it was before the task's first call. */
interface Snapshot {
  readonly list: unknown[];
  readonly size: number;
  readonly originalItems: readonly unknown[];
}

const leadingItems = (list: object): unknown[] =>
  Array.from({ length: WATCHED_ITEMS }, (_, at) => (list as unknown[])[at]);
const startsWith = (list: unknown[], items: readonly unknown[]): boolean =>
  items.every((item, at) => Object.is(item, list[at]));

/**
 * Takes a snapshot of every array, map and set among the objects.
 * @returns a function that lists the collections that have since lost items or been reordered
 */
export function watchCollections(objects: readonly object[]): () => Change[] {
  const snapshots = objects.flatMap((object): Snapshot[] => {
    const size = sizeOf(object);
    if (size < WATCHED_ITEMS) return [];
    return [{ list: object as unknown[], size, originalItems: leadingItems(object) }];
  });
  return () => snapshots.flatMap((snapshot) => changeSince(snapshot) ?? []);
}

function changeSince({ list, size, originalItems }: Snapshot): Change | undefined {
  const change = { list, first: originalItems, sizeAfter: sizeOf(list) };
  if (change.sizeAfter <= size - LOST_ITEMS_MIN) return { ...change, isReordered: false };
  const overwrittenItems = originalItems.filter((item, at) => !Object.is(item, list[at]));
  const isUnchangedOrFilledIn = new Set(overwrittenItems).size <= PLACEHOLDER_VALUES_MAX;
  if (isUnchangedOrFilledIn) return undefined;
  const isReordered = overwrittenItems.every((item) => Array.prototype.includes.call(list, item));
  // A drained ring buffer keeps its length, but its slots are cleared.
  const isCleared = originalItems.every((_, at) => list[at] === undefined);
  return isReordered || isCleared ? { ...change, isReordered } : undefined;
}

/** What the task's calls did to the reordered lists, once these had their original leading items back. */
export interface RestoreOutcome {
  /** The calls changed a restored list again. */
  readonly isUsed: boolean;
  /** They changed it by sorting it. */
  readonly isSortedInPlace: boolean;
}

/**
 * Tests whether the task sorts its input in place. It calls the task once, restores the original items of the reordered
 * lists, and calls the task `calls` more times. The reason for a list's reordering shows in how the calls treat it:
 *
 *     reason                      a call before restoring   the calls after restoring
 *     sorted once, as an index    leaves it                 leave it
 *     shuffled by every call      changes it                change it
 *     refilled by every call      leaves it                 bring back exactly the items from before restoring
 *     sorted by every call        leaves it                 change it, to other items
 */
export async function restoreOrderAndCall(
  changes: readonly Change[],
  call: Call,
  calls: number,
): Promise<RestoreOutcome> {
  const lists = changes.map((change) => ({
    list: change.list,
    originalItems: change.first,
    reorderedItems: leadingItems(change.list),
  }));
  await call(1);
  const shuffled = lists.filter(({ list, reorderedItems }) => !startsWith(list, reorderedItems));
  for (const { list, originalItems } of lists) {
    originalItems.forEach((item, at) => Reflect.set(list, at, item));
  }
  await call(calls);
  const changedAgain = lists.filter(({ list, originalItems }) => !startsWith(list, originalItems));
  // These lists belong to the last three rows of the table. Those that are neither shuffled nor refilled are sorted.
  const isSortedInPlace = changedAgain.some((entry) => {
    const isRefilled = startsWith(entry.list, entry.reorderedItems);
    return !shuffled.includes(entry) && !isRefilled;
  });
  return { isUsed: changedAgain.length > 0, isSortedInPlace };
}

/**
 * Whether the calls go on taking items from the collections that the first call shrank, until few are left and nothing
 * changes any more. A pool that is refilled does not.
 */
export async function runsDry(changes: readonly Change[], call: Call): Promise<boolean> {
  const shrunk = changes.filter(({ isReordered }) => !isReordered);
  const itemsLeft = (): number => sum(shrunk, ({ list }) => sizeOf(list));
  // With the wall clock, a busy machine would end the search early, and the flaw would pass.
  const now = runningClock();
  const end = now() + DRAIN_MS_MAX;
  for (let steady = 0; shrunk.length > 0 && now() < end;) {
    const before = itemsLeft();
    await call(1);
    if (itemsLeft() > before) return false;
    steady = itemsLeft() === before ? steady + 1 : 0;
    if (steady === STEADY_CALLS) return before < sum(shrunk, ({ sizeAfter }) => sizeAfter) / 2;
  }
  return false;
}

/** Whether further calls try to delete from a map or set that the first call drained, and never change it. */
export async function deletesNothing(
  changes: readonly Change[],
  call: Call,
  calls: number,
): Promise<boolean> {
  const writesByCollection = changes
    .map(({ list }) => list)
    .filter((one) => types.isMap(one) || types.isSet(one))
    .map(spyOnWrites);
  if (writesByCollection.length > 0) await call(calls);
  return writesByCollection.some(
    ({ hasRemovedNothing, hasChanged }) => hasRemovedNothing && !hasChanged,
  );
}

interface Writes {
  /** Some write inserted or removed an item. */
  hasChanged: boolean;
  /** Some `delete` or `clear` found nothing to remove. */
  hasRemovedNothing: boolean;
}

/**
 * Wraps the methods that write to a map or set.
 * @returns an object that the wrappers update on every later write
 */
function spyOnWrites(collection: object): Writes {
  const writes = { hasChanged: false, hasRemovedNothing: false };
  for (const name of ["set", "add", "delete", "clear"].filter((one) => one in collection)) {
    const method = Reflect.get(collection, name) as (...args: unknown[]) => unknown;
    const spy = (...args: unknown[]): unknown => {
      const sizeBefore = sizeOf(collection);
      const result = method.apply(collection, args);
      const isInsertion = name === "set" || name === "add";
      if (isInsertion || sizeOf(collection) < sizeBefore) writes.hasChanged = true;
      else writes.hasRemovedNothing = true;
      return result;
    };
    Reflect.defineProperty(collection, name, { value: spy });
  }
  return writes;
}

/**
 * The number of items in a collection, or 0 for any other object. Byte arrays count as empty, because an overwritten
 * buffer may still contain every byte value and so look reordered.
 */
function sizeOf(object: object): number {
  if (Array.isArray(object)) return object.length;
  if (types.isTypedArray(object)) return object.BYTES_PER_ELEMENT > 1 ? object.length : 0;
  if (types.isMap(object)) return Reflect.get(Map.prototype, "size", object);
  return types.isSet(object) ? Reflect.get(Set.prototype, "size", object) : 0;
}

/** Asks the inspector for every object on the heap that inherits from Object.prototype, even in a closure. */
export function allObjects(session: Session): object[] {
  const objectGroup = "hearsay-objects";
  const { result } = post<Runtime.EvaluateReturnType>(session, "Runtime.evaluate", {
    expression: "Object.prototype",
    objectGroup,
  });
  const { objects } = post<Runtime.QueryObjectsReturnType>(session, "Runtime.queryObjects", {
    prototypeObjectId: result.objectId,
    objectGroup,
  });
  // The inspector returns only an id, so the list is passed through a global variable.
  const functionDeclaration = `function () { globalThis["${objectGroup}"] = this; }`;
  post(session, "Runtime.callFunctionOn", { objectId: objects.objectId, functionDeclaration });
  post(session, "Runtime.releaseObjectGroup", { objectGroup });
  const all = Reflect.get(globalThis, objectGroup) as object[];
  Reflect.deleteProperty(globalThis, objectGroup);
  return all;
}
