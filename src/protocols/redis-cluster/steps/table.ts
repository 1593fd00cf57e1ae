/**
 * What a node of a Redis Cluster knows, as a table with a row for each node and a column for each
 * other one: all nodes up to a limit, tracked subjects and some others above it. Times are tenths
 * of a second. Fields in the order of src/protocols/redis-cluster/protocol.ts; all zero is a node
 * that has just been started.
 */
import {
  NODES, PERIOD, TICK, TRACKED_AT, acquit, addF64, clearBit, convict, div32, field, getBit, getU16, getU32, isDownNow,
  mul32, parameter, placeIn, setBit, setU16, setU32, setting, shardTallies, subjectNode, subjectOf, toF64, toU32,
} from "../../../../assembly/steps";
import { Cell, Field, Parameter } from "../names";

/**
 * A time by cell: the last pong, the open ping (or data since), FAIL, the last vote about this
 * master.
 */
export const PONGS: u32 = Field.pongs;
/** Who owns the slots of the group that the column's node began as master of: epoch, member. */
const OWNERS: u32 = Field.owners;
/** What all messages ask for, found once: see shapeTable. */
const SHAPE: u32 = Field.shape;

/** Words of the shape. */
const COLUMN_COUNT: u32 = 0;
/** Nodes between two subjects, and columns for each subject; a stride of 0 says that all nodes have columns. */
const STRIDE: u32 = 1;
const EACH: u32 = 2;
const TIMEOUT: u32 = 3;
const GROUP_SIZE: u32 = 4;
const ENTRIES: u32 = 5;
const ROW_BYTES: u32 = 6;
/** From here on the node of each column, when a table names the subjects. */
const COLUMN_NODES: u32 = 8;

/** Words of a node's row. */
export const CURRENT_EPOCH: u32 = 0;
export const LAST_VOTE_EPOCH: u32 = 1;
/** Tick of the election + 1, the epoch that votes are asked for, votes; 0 = none. */
export const AUTH_AT: u32 = 2;
export const AUTH_EPOCH: u32 = 3;
export const VOTES: u32 = 4;
/** What is being told to all, and to whom next; see failover.ts. */
export const TELLING: u32 = 5;
export const TELL_NEXT: u32 = 6;
/** The window that reports are counted in; see reports.ts. */
export const WINDOW: u32 = 7;
/** Pings that a node still owes to nodes without a cell; of a table of subjects. */
export const OWED: u32 = 8;
/** Behind these words six words for each 32 columns; first bits for PFAIL and FAIL. */
const ROW_WORDS: u32 = 9;
export const PFAILS: u32 = 0;
export const FAILS: u32 = 1;
/** FAIL still to be told, a ping without its pong, and whether there may be failure reports. */
export const UNTOLD: u32 = 2;
export const OPEN: u32 = 3;
export const REPORTED: u32 = 4;
/** No bits: the first time at which a pong can be older than half of the timeout. */
export const WATCHES: u32 = 5;
const ROW_PARTS: u32 = 6;

/** Sums of a shard: Cell.falsePfails and all cells after it; and the words that they take. */
export const TALLIES: u32 = Cell.mentions + 1 - Cell.falsePfails;
const SHARD_TALLIES: u32 = 8;

/** Owner: epoch above the index in its group. */
const MEMBER_BITS: u32 = 4;
const MEMBER_MASK: u32 = 15;
const EPOCH_MAX: u32 = 4095;

/** Entries of a section at least. */
const ENTRIES_MIN: u32 = 3;

/** Runs of the cron in a period, which is a second. */
export const RUNS: u32 = 10;
/** Stamps of times repeat after so many tenths of a second; 0 = never. */
const STAMPS: u32 = 65535;
/** What began before a trial has smaller stamps, too: they first repeat after an hour and a half. */
const FIRST_TIME: u32 = 665350;
const FIRST_REPEAT: u32 = 720885;
/** Age of what never was. */
const AGES_AGO: u32 = 65535;
/** Messages that all nodes together may send on purpose in one run of their crons. */
const BURST_TOTAL: u32 = 262144;
const BURST_MIN: u32 = 4;

export function tenths(c: u32): u32 {
  const runs = (toF64(getU32(c, TICK)) * toF64(RUNS)) / toF64(getU32(c, PERIOD));
  return FIRST_TIME + toU32(runs);
}
export function stampOf(time: u32): u32 {
  return (time % STAMPS) + 1;
}
/** Tenths of a second from a stamp to the stamp of now. */
export function ageOf(nowStamp: u32, stamp: u32): u32 {
  if (stamp == 0) return AGES_AGO;
  return nowStamp >= stamp ? nowStamp - stamp : nowStamp + STAMPS - stamp;
}
/** true as long as later times have larger stamps. */
export function areStampsOrdered(now: u32): bool {
  return now < FIRST_REPEAT;
}
/** node_timeout in tenths of a second. */
export function nodeTimeout(c: u32): u32 {
  return getU32(field(c, SHAPE), TIMEOUT);
}
/** Ticks of so many milliseconds of a cluster whose second is a period. */
export function ticksOfMs(c: u32, ms: f64): u32 {
  return toU32((ms * toF64(getU32(c, PERIOD))) / 1000.0);
}
export function timeoutMs(c: u32): f64 {
  return parameter(c, Parameter.nodeTimeout);
}

export function subjectsOf(c: u32): u32 {
  return setting(c, Parameter.subjects);
}
/** Columns of a node's table. */
export function columnsOf(c: u32): u32 {
  return getU32(field(c, SHAPE), COLUMN_COUNT);
}
/** Each worker writes the same. */
export function shapeTable(c: u32): void {
  const shape = field(c, SHAPE);
  const nodes = getU32(c, NODES);
  const columns = roomyColumns(c);
  setU32(shape, COLUMN_COUNT, columns);
  setU32(shape, STRIDE, columns == nodes ? 0 : div32(nodes, subjectsOf(c)));
  setU32(shape, EACH, div32(columns, subjectsOf(c)));
  setU32(shape, TIMEOUT, toU32(parameter(c, Parameter.nodeTimeout) / 100.0));
  setU32(shape, GROUP_SIZE, setting(c, Parameter.replicas) + 1);
  setU32(shape, ENTRIES, entriesOf(c));
  setU32(shape, ROW_BYTES, rowBytes(columns));
  if (columns < nodes && getU32(c, TRACKED_AT) != 0) listColumns(c, shape, columns);
}
/** Every subject needs a column. One that lies between the spread columns takes the place of the next free one. */
function listColumns(c: u32, shape: u32, columns: u32): void {
  const subjects = subjectsOf(c);
  let lacking: u32 = 0;
  for (let s: u32 = 0; s < subjects; s++) {
    if (spreadColumn(shape, columns, subjectNode(c, subjects, s)) == columns) lacking++;
  }
  let free = columns - (subjects - lacking);
  let owed: u32 = 0;
  let s: u32 = 0;
  let spread: u32 = 0;
  for (let column: u32 = 0; column < columns;) {
    const subject = s < subjects ? subjectNode(c, subjects, s) : getU32(c, NODES);
    const other = spread < columns ? spreadNode(shape, spread) : getU32(c, NODES);
    if (other <= subject) spread++;
    if (subject <= other) s++;
    if (subject < other) owed++;
    if (other < subject) {
      const isTaken = lacking > 0 && (owed > 0 || free == lacking);
      free--;
      if (isTaken) {
        lacking--;
        if (owed > 0) owed--;
        continue;
      }
    }
    setU32(shape, COLUMN_NODES + column, subject < other ? subject : other);
    column++;
  }
}
/** As src/protocols/redis-cluster/protocol.ts has it; rows of one line of cache do not begin within one. */
function rowBytes(columns: u32): u32 {
  return (((ROW_WORDS + mul32(ROW_PARTS, wordsOf(columns))) << 2) + 63) & ~63;
}
/** Entries of a section beside those about nodes that are PFAIL. */
export function entriesWanted(c: u32): u32 {
  return getU32(field(c, SHAPE), ENTRIES);
}
function entriesOf(c: u32): u32 {
  const nodes = getU32(c, NODES);
  const share = div32(nodes, setting(c, Parameter.gossipDivisor));
  const wanted = share < ENTRIES_MIN ? ENTRIES_MIN : share;
  const others = nodes > 2 ? nodes - 2 : 0;
  return wanted < others ? wanted : others;
}
/**
 * All nodes, or each subject and as many behind it as leave room for failure reports. The fewer,
 * the larger the waves in which nodes are pinged.
 */
function roomyColumns(c: u32): u32 {
  const nodes = getU32(c, NODES);
  const most = setting(c, Parameter.columns);
  if (nodes <= most) return nodes;
  const room = toU32(reportRoom(c) / (toF64(nodes) * toF64(windowWords(c) << 3)));
  const subjects = subjectsOf(c);
  const each = div32(room < most ? room : most, subjects);
  return each > 0 ? mul32(each, subjects) : subjects;
}
/** Bytes for failure reports; see reports.ts. */
export function reportRoom(c: u32): f64 {
  return parameter(c, Parameter.reportMegabytes) * 1048576.0;
}
/** Words with a bit for each master. */
export function windowWords(c: u32): u32 {
  return (groupsOf(c) + 31) >>> 5;
}
/** Column of a node, `columns` when it has none. */
export function columnOf(c: u32, columns: u32, node: u32): u32 {
  const shape = field(c, SHAPE);
  if (getU32(shape, STRIDE) == 0) return node;
  if (getU32(c, TRACKED_AT) != 0) return placeIn(shape + (COLUMN_NODES << 2), columns, node);
  return spreadColumn(shape, columns, node);
}
function spreadColumn(shape: u32, columns: u32, node: u32): u32 {
  const stride = getU32(shape, STRIDE);
  const each = getU32(shape, EACH);
  const s = div32(node, stride);
  const place = node - mul32(s, stride);
  const first = mul32(s, each);
  if (place == 0) return first < columns ? first : columns;
  if (each == 1) return columns;
  const index = div32(mul32(place, each) + stride - 1, stride);
  if (index >= each || div32(mul32(index, stride), each) != place) return columns;
  return first < columns ? first + index : columns;
}
export function columnNode(c: u32, columns: u32, column: u32): u32 {
  const shape = field(c, SHAPE);
  if (getU32(shape, STRIDE) == 0) return column;
  return getU32(c, TRACKED_AT) != 0 ? getU32(shape, COLUMN_NODES + column) : spreadNode(shape, column);
}
/** Subjects are spread over the ids, the other columns over the ids between them. */
function spreadNode(shape: u32, column: u32): u32 {
  const stride = getU32(shape, STRIDE);
  const each = getU32(shape, EACH);
  if (each == 1) return mul32(column, stride);
  return mul32(div32(column, each), stride) + div32(mul32(column % each, stride), each);
}
/** Subject that a column is counted as; `subjects` for none. */
export function subjectOfColumn(c: u32, columns: u32, column: u32): u32 {
  return subjectOf(c, subjectsOf(c), columnNode(c, columns, column));
}
/** Most messages that a node sends on its own in one run; what is left goes in the next. */
export function burstOf(c: u32): u32 {
  const burst = div32(BURST_TOTAL, getU32(c, NODES));
  return burst < BURST_MIN ? BURST_MIN : burst;
}

/** A master and its replicas stand side by side; the first begins as master. */
export function groupSize(c: u32): u32 {
  return getU32(field(c, SHAPE), GROUP_SIZE);
}
export function groupsOf(c: u32): u32 {
  return div32(getU32(c, NODES) + setting(c, Parameter.replicas), setting(c, Parameter.replicas) + 1);
}
export function groupOf(c: u32, node: u32): u32 {
  return div32(node, groupSize(c));
}
export function memberOf(c: u32, node: u32): u32 {
  return node % groupSize(c);
}
/** Masters that make a majority. */
export function quorumOf(c: u32): u32 {
  return (groupsOf(c) >>> 1) + 1;
}
/** Column of the node that `node`'s group began with as master. */
export function slotsColumn(c: u32, columns: u32, node: u32): u32 {
  return columnOf(c, columns, node - memberOf(c, node));
}

export function rowOf(c: u32, node: u32): u32 {
  return field(c, Field.rows) + mul32(node, getU32(field(c, SHAPE), ROW_BYTES));
}
export function cellOf(columns: u32, node: u32, column: u32): u32 {
  return mul32(node, columns) + column;
}
export function wordsOf(columns: u32): u32 {
  return (columns + 31) >>> 5;
}
/** Address of a node's bits. */
export function bitsAt(c: u32, bits: u32, columns: u32, node: u32): u32 {
  return rowOf(c, node) + ((ROW_WORDS + mul32(bits, wordsOf(columns))) << 2);
}
export function hasBit(c: u32, bits: u32, columns: u32, node: u32, column: u32): bool {
  return getBit(bitsAt(c, bits, columns, node), column) == 1;
}
export function putBit(c: u32, bits: u32, columns: u32, node: u32, column: u32): void {
  setBit(bitsAt(c, bits, columns, node), column);
}
export function dropBit(c: u32, bits: u32, columns: u32, node: u32, column: u32): void {
  clearBit(bitsAt(c, bits, columns, node), column);
}
export function stampIn(c: u32, times: u32, cell: u32): u32 {
  return getU16(field(c, times), cell);
}
export function setStamp(c: u32, times: u32, cell: u32, stamp: u32): void {
  setU16(field(c, times), cell, stamp);
}

export function ownerEpoch(c: u32, cell: u32): u32 {
  return getU16(field(c, OWNERS), cell) >>> MEMBER_BITS;
}
export function ownerMember(c: u32, cell: u32): u32 {
  return getU16(field(c, OWNERS), cell) & MEMBER_MASK;
}
/** The higher epoch owns the slots. @returns true when that is news */
export function adopt(c: u32, cell: u32, epoch: u32, member: u32): bool {
  if (epoch <= ownerEpoch(c, cell) || epoch > EPOCH_MAX) return false;
  setU16(field(c, OWNERS), cell, (epoch << MEMBER_BITS) | member);
  tally(c, Cell.adoptions, 1.0);
  return true;
}
/** true when `node` takes `other` for a master with slots. */
export function isMaster(c: u32, columns: u32, node: u32, other: u32): bool {
  const column = slotsColumn(c, columns, other);
  const owner: u32 = column < columns ? ownerMember(c, cellOf(columns, node, column)) : 0;
  return owner == memberOf(c, other);
}
/** The node's own verdict: no answer for node_timeout. */
export function suspect(c: u32, columns: u32, node: u32, column: u32): void {
  putBit(c, PFAILS, columns, node, column);
  if (subjectOfColumn(c, columns, column) >= setting(c, Parameter.subjects)) return;
  if (isDownNow(c, columnNode(c, columns, column)) == 0) tally(c, Cell.falsePfails, 1.0);
}
/** The cluster's verdict. */
export function condemn(c: u32, columns: u32, node: u32, column: u32, now: u32): void {
  dropBit(c, PFAILS, columns, node, column);
  putBit(c, FAILS, columns, node, column);
  setStamp(c, Field.failTimes, cellOf(columns, node, column), stampOf(now));
  const s = subjectOfColumn(c, columns, column);
  if (s < setting(c, Parameter.subjects)) convict(c, setting(c, Parameter.subjects), node, s);
}
export function pardon(c: u32, columns: u32, node: u32, column: u32): void {
  dropBit(c, FAILS, columns, node, column);
  dropBit(c, UNTOLD, columns, node, column);
  const s = subjectOfColumn(c, columns, column);
  if (s < setting(c, Parameter.subjects)) acquit(c, setting(c, Parameter.subjects), s);
}

export function talliesAt(c: u32): u32 {
  return shardTallies(c, Field.tallies, SHARD_TALLIES);
}
export function tally(c: u32, cell: u32, amount: f64): void {
  addF64(talliesAt(c), cell - Cell.falsePfails, amount);
}
/** Raises a word of a row to `value`. */
export function raise(row: u32, word: u32, value: u32): void {
  if (value > getU32(row, word)) setU32(row, word, value);
}
