/**
 * Collects the standard measures that a model can select with `measuredAs`: those of an estimate, an election or a
 * failure detector. At each measurement, generated code calls the matching `note` function for the nodes. It updates
 * the cells from which src/protocols/shared/offered.ts computes the measures.
 */
import { clearBit, getBit, setBit, toF64 } from "../../memory";
import { countBeliever, countRetraction, countVerdict, trackedNode, trackedIndex } from "./tracked";
import { addCell, isWithin, lowerCell, raiseCell } from "./values";

const NOBODY: u32 = 0xffffffff;
/** The first cell counts the nodes whose estimate is within the tolerance or, in an election, all live nodes. */
const COVERED: u32 = 0;
/** The other cells of an estimate: the number of estimates, and the sum of their squared relative errors. */
const ESTIMATES: u32 = 1;
const ERROR_SQUARES: u32 = 2;
/** The other cells of an election. These two count the nodes that follow a leader, and those that follow themselves. */
const FOLLOWERS: u32 = 1;
const LEADERS: u32 = 2;
/** The lowest and the highest id that any node follows. They are equal when the followers agree. */
const LEAST_LEADER: u32 = 3;
const MOST_LEADER: u32 = 4;

/**
 * Counts the estimate of a node and its error. An estimate that is not a finite number is ignored.
 * @public Only users' translated steps call it.
 */
export function noteEstimate(c: u32, estimate: f64, truth: f64, tolerance: f64): void {
  if (!(estimate > -Infinity && estimate < Infinity)) return;
  const error = (estimate - truth) / truth;
  addCell(c, COVERED, toF64(isWithin(estimate, truth, tolerance)));
  addCell(c, ESTIMATES, 1.0);
  addCell(c, ERROR_SQUARES, error * error);
}

/**
 * Counts the leader that a node follows in an election, which may be NOBODY.
 * @public Only users' translated steps call it.
 */
export function noteFollower(c: u32, node: u32, leader: u32): void {
  addCell(c, COVERED, 1.0);
  if (leader == NOBODY) return;
  addCell(c, FOLLOWERS, 1.0);
  if (leader == node) addCell(c, LEADERS, 1.0);
  lowerCell(c, LEAST_LEADER, toF64(leader));
  raiseCell(c, MOST_LEADER, toF64(leader));
}

/**
 * Counts whether `node` believes that another node is down. A failure detector is measured on a sample of
 * `trackedCount` "tracked" nodes (tracked.ts). The counts of believers are reset before each measurement.
 * @param subject the index of the other node in the sample
 * @param verdicts address of a bit set: the subjects that `node` believed down at the last measurement; updated here
 * @param isDown whether `node` now believes that the subject is down
 * @public Only users' translated steps call it.
 */
export function noteVerdict(c: u32, trackedCount: u32, node: u32, subject: u32, verdicts: u32, isDown: bool): void {
  if (getBit(verdicts, subject) == 1) {
    // Count the old belief again. If the node has given it up, countRetraction subtracts it.
    countBeliever(c, trackedCount, subject);
    if (isDown) return;
    clearBit(verdicts, subject);
    countRetraction(c, trackedCount, subject);
  } else if (isDown && trackedNode(c, trackedCount, subject) != node) {
    // This is a new belief. A node's verdict about itself does not count.
    setBit(verdicts, subject);
    countVerdict(c, trackedCount, node, subject);
  }
}

/**
 * Returns the index of a node among the tracked nodes, or NOBODY.
 * @public Only users' translated steps call it.
 */
export function trackedOrNobody(c: u32, trackedCount: u32, node: u32): u32 {
  const subject = trackedIndex(c, trackedCount, node);
  return subject < trackedCount ? subject : NOBODY;
}
