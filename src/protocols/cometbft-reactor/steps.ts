/**
 * CometBFT: validators decide one block after the other in rounds of votes, and every node passes proposals, parts and votes
 * on to the peers that lack them. Rules of consensus: steps/rounds.ts; the reactor: steps/peers.ts.
 */
import {
  END, FIRST, NONE, TICK, addCell, getF64, getU32, messageKind, messagePayload, messageTo, nextMessage, nextUp, openInbox,
  setting, toF64,
} from "../../../assembly/steps";
import { Cell, Kind, Parameter } from "./names";
import {
  flushNotice, receivePart, receiveProposal, receiveState, receiveStored, receiveVotes, startLoops, takeDataTurn,
  takeVoteTurn,
} from "./steps/peers";
import { beginRound, progress, receiveTimeout } from "./steps/rounds";
import { HEIGHT, TALLIES, rowOf, talliesAt } from "./steps/rows";

export function receive(c: u32): void {
  openInbox(c);
  for (let m = nextMessage(c); m != 0; m = nextMessage(c)) {
    const node = messageTo(m);
    const kind = messageKind(m);
    if (kind == Kind.dataTurn) takeDataTurn(c, node, messagePayload(m));
    else if (kind == Kind.voteTurn) takeVoteTurn(c, node, messagePayload(m));
    else if (kind == Kind.state) receiveState(c, m, node);
    else if (kind == Kind.votes) receiveVotes(c, m, node);
    else if (kind == Kind.part) receivePart(c, m, node);
    else if (kind == Kind.proposal) receiveProposal(c, m, node);
    else if (kind == Kind.stored) receiveStored(c, m, node);
    else if (kind == Kind.flush) flushNotice(c, node);
    else if (kind == Kind.timeout) receiveTimeout(c, m, node);
  }
}

export function act(c: u32): void {
  if (getU32(c, TICK) != 0) return;
  for (let node = getU32(c, FIRST); node < getU32(c, END); node++) {
    startLoops(c, node);
    beginRound(c, node, 0);
    progress(c, node);
  }
}

/** All timers are messages. */
export function nextWork(_c: u32): u32 {
  return NONE;
}

export function measure(c: u32): void {
  const heights = setting(c, Parameter.heights);
  const end = getU32(c, END);
  let all: u32 = 0;
  for (let node = nextUp(c, getU32(c, FIRST), end); node < end; node = nextUp(c, node + 1, end)) {
    if (getU32(rowOf(c, node), HEIGHT) >= heights) all++;
  }
  addCell(c, Cell.knowingAll, toF64(all));
  const tallies = talliesAt(c);
  for (let i: u32 = 0; i < TALLIES; i++) addCell(c, Cell.freshVotes + i, getF64(tallies, i));
}
