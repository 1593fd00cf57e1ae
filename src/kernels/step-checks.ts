/**
 * Runtime checks that src/simulator/compile/lower/checks.ts inserts into a protocol's handlers ("steps"). Only
 * TypeScript backend bundles include them. Most checks return their first argument or the node id, so that they can
 * wrap an expression. `place` is the file, line and source text of the checked expression.
 */

/** How steps represent a null integer, such as a missing node id. */
const NULL = 0xffffffff;
const NO_TICK = -1;
/**
 * A "draw" is a random value that is fixed by the node, the tick and a draw number below this limit. A node that
 * repeats a draw number within a tick gets the same value again, which is usually a mistake.
 */
const DRAW_NUMBERS = 256;
/** Choices of peers repeat in the same way. They are tracked as the draw numbers DRAW_NUMBERS + message kind. */
const KEYS_PER_NODE = 2 * DRAW_NUMBERS;
/** Maximum draws per tick that are tracked for repeats. Further nodes run the same code, so little is missed. */
const DRAWS_MAX = 2 ** 16;
/**
 * A step refers to a record, such as a list entry, by its address. The reference goes stale when a change to the list
 * moves its entries. This many moves are tracked; a step exceeds that only when it sorts a long list.
 */
const MOVES_MAX = 256;

let toleratesReads = false;
let warnings: Record<string, string> = {};
/** The draws made in `drawTick`, each a node id and a draw number packed into one key. */
const draws = new Set<number>();
let drawTick = NO_TICK;
let actingNode = NULL;
/** A ring buffer of the most recently moved address ranges, as (from, end) pairs. */
const moves = new Uint32Array(2 * MOVES_MAX);
let moveCount = 0;

/**
 * Collects the warnings and resets the checks.
 * @returns the first warning per kind and location since the last call
 */
export function takeWarnings(): Record<string, string> {
  const taken = warnings;
  [warnings, drawTick, actingNode] = [{}, NO_TICK, NULL];
  return taken;
}

function warn(kind: string, place: string, text: string): void {
  warnings[`${kind} ${place}`] ??= `${place} ${text}`;
}

/** Downgrades invalid reads from errors to warnings, since the steps may never use the value. */
export function tolerateReads(): void {
  toleratesReads = true;
}

/** Throws for an invalid access. After tolerateReads, an invalid read only warns. */
function fail(place: string, text: string, isWrite: boolean): void {
  // The main thread recognises this error by its name.
  if (isWrite || !toleratesReads)
    throw Object.assign(new Error(`${place} ${text}`), { name: "StepFault" });
  warn("read", place, `${text}; the result is wrong if the steps use that value`);
}

/** Fails if an index is out of bounds. */
export function index(value: number, length: number, place: string, isWrite: boolean): number {
  if (!(value < length))
    fail(place, `must be below ${length}, got ${value === NULL ? "null" : value}`, isWrite);
  return value;
}

/**
 * Fails if a value is null.
 * @param none the number that represents null in the value's type: NULL for an integer, 0 for a record's address
 */
export function present(value: number, none: number, place: string, isWrite: boolean): number {
  if (value === none) fail(place, "is null", isWrite);
  return value;
}

/**
 * Warns if a null is used as a number.
 * @param none as for `present`
 */
export function number(value: number, none: number, place: string): number {
  if (value === none) {
    const counted = none === NULL ? ", which counts as 4,294,967,295 in steps" : "";
    warn("null", place, `is null${counted}; test for null first, or use ??`);
  }
  return value;
}

/** Warns of a negative u32. It is not an error, because a hash may wrap on purpose. */
export function unsigned(value: number, place: string): number {
  if (value < 0) {
    const advice =
      "declare an i32, or use Math.max(0, x); to wrap around on purpose, write x >>> 0";
    warn("negative", place, `is ${value}, which a u32 cannot hold; ${advice}`);
  }
  return value;
}

/** Warns if a node id is out of range. */
export function node(value: number, nodes: number, place: string): number {
  if (value >= nodes) warn("node", place, `is ${value}, but there are only ${nodes} nodes`);
  return value;
}

export function divisor(value: number, place: string): number {
  if (value === 0) warn("zero", place, "divides by 0, which gives 0 in integer arithmetic");
  return value;
}

/** Warns if a minimum or maximum is taken of NaN. */
export function extreme(value: number, place: string): number {
  if (Number.isNaN(value)) warn("NaN", place, "gives NaN, so min and max gauges ignore that node");
  return value;
}

/** Warns of a message to a node that is not a neighbour of its sender. */
export function stranger(from: number, to: number, place: string): void {
  const text = `is not a neighbour of the sender (node ${from} sends to ${to}), but the message is delivered anyway`;
  warn("stranger", place, `${text}; use node.gossip or node.neighbours to follow the topology`);
}

/** Records a draw, and returns whether the node has already made it in this tick. */
function recordAndTestRepeat(tick: number, nodeId: number, drawNumber: number): boolean {
  if (tick !== drawTick) draws.clear();
  drawTick = tick;
  const key = nodeId * KEYS_PER_NODE + drawNumber;
  if (draws.has(key)) return true;
  if (draws.size < DRAWS_MAX) draws.add(key);
  return false;
}

/** Warns if a draw number is out of range, or if its node has used it in this tick. */
export function drawn(tick: number, nodeId: number, drawNumber: number, place: string): number {
  if (drawNumber >= DRAW_NUMBERS)
    warn(
      "draw",
      place,
      `uses draw number ${drawNumber}, but draw numbers must be from 0 to 255; use a lower one, or call node.random()`,
    );
  else if (recordAndTestRepeat(tick, nodeId, drawNumber)) {
    const text = `repeats draw ${drawNumber} on the same node in the same tick or round, so it gets the same random number`;
    warn("repeat", place, `${text}; node.random() gives a new one at each call`);
  }
  return nodeId;
}

/**
 * Warns if a node chooses peers twice in one tick.
 * @param kind the message kind, or 0 for `choosePeers`. Different kinds may deliberately go to the same peers
 */
export function chose(tick: number, nodeId: number, kind: number, place: string): number {
  if (recordAndTestRepeat(tick, nodeId, DRAW_NUMBERS + kind)) {
    const text = "chooses peers again in the same tick or round, so it gets the same peers";
    warn("repeat", place, `${text}; for an independent choice, use node.random()`);
  }
  return nodeId;
}

/** Records which node's handler is running; NULL outside handlers. */
export function acting(nodeId: number): void {
  actingNode = nodeId;
}

/** Warns if a handler changes the state of another node. */
export function changed(nodeId: number, place: string): number {
  if (actingNode !== NULL && nodeId !== actingNode)
    warn("foreign", place, "changes the state of another node directly; send a message instead");
  return nodeId;
}

/** Notes that the records between two addresses have moved or were removed, so that `unmoved` can detect stale uses. */
export function moved(from: number, end: number): void {
  const at = 2 * (moveCount++ % MOVES_MAX);
  [moves[at], moves[at + 1]] = [from, end];
}

export function movesSoFar(): number {
  return moveCount;
}

/**
 * Warns if the record at `address` has moved.
 * @param since `movesSoFar()` when the reference was taken
 */
export function unmoved(address: number, since: number, place: string): number {
  for (let move = Math.max(since, moveCount - MOVES_MAX); move < moveCount; move++) {
    const at = 2 * (move % MOVES_MAX);
    if (address < moves[at]! || address >= moves[at + 1]!) continue;
    warn(
      "moved",
      place,
      "refers to a list entry that has since moved; read its fields before the list changes",
    );
  }
  return address;
}
