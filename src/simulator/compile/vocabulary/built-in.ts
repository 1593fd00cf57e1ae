/**
 * The built-in types ("shapes") and globals available to every model's steps. Each member has a template for the code
 * that it compiles to: `node.hops` becomes `$hops(c$, node)`.
 *
 * - `c$` is the worker's context, from which `contextWord` reads a u32. `$name` is a function of the engine.
 * - In a member, `%0` is the owner, and `%1`, `%2`, … are the arguments. The member `[INDEX]` is `owner[%1]`, and its
 *   `bound` is the code of the length that the index must stay below.
 * - `method` takes the return type, the template, and the parameters, each as "name type" or "name type default".
 * - A `scope` is a type that is only a namespace. The member that leads to one has the template "" or "%0".
 *
 * A shape's `each` describes a `for…of` loop over `%0`. A loop has no arguments, so there `%1` is the counter and `%2`
 * is the value of `end`. With `isOpen`, the test is `!=` instead of `<`.
 *
 *     for (%1 = from; %1 < %2; %1 = next) { const x = item; … }
 */
import { INDEX, NONE, contextWord, method, range, scope } from "./shapes.js";
import type { Member, Shape } from "./shapes.js";

/** Code for the bounds of the current shard's node ids, [FIRST, END). */
const FIRST = contextWord("FIRST");
const END = contextWord("END");
/**
 * Repeating a draw within a tick returns the same number, which is usually a mistake. In steps that are compiled with
 * checks, `checkedSelf` replaces `%0` and warns about it. `%p` is the location in the source.
 */
const WARNS_IF_REPEATED = { checkedSelf: "check$drawn($drawTick(c$), %0, %1, %p)" };
/** A read-only property. With "%0" as its template it only gives the owner another type, as in `node.send`. */
const property = (type: string, get: string): Member => ({ type, get });

function nodeMembers(): Shape["members"] {
  return {
    id: property("u32", "%0"),
    isUp: property("bool", "($isUp(c$, %0) == 1)"),
    isUpAnywhere: property("bool", "($isUpAnywhere(c$, %0) == 1)"),
    isAwake: property("bool", "($isAwake(c$, %0) == 1)"),
    isInformed: property("bool", "$isInformed(c$, %0)"),
    wasInformed: property("bool", "$knewAtStart(c$, %0)"),
    informedFor: property("u32", "$informedFor(c$, %0)"),
    hops: property("u32", "$hops(c$, %0)"),
    inform: method("bool", "($receiveRumor(c$, %0, %1) == 1)", "hopsOfSender u32 0"),
    random: method("f64", "$nextRandom(c$)"),
    draw: { ...method("f64", "$draw(c$, %1, %0)", "number u32"), ...WARNS_IF_REPEATED },
    drawBelow: {
      ...method("u32", "$drawWhole(c$, %1, %0, %2)", "number u32", "bound u32"),
      ...WARNS_IF_REPEATED,
    },
    // `node.pick(number, list)` returns a random entry of the list. The template only draws its index.
    pick: { ...method("u32", "$drawWhole(c$, %1, %0, %2)"), ...WARNS_IF_REPEATED, picks: true },
    choosePeers: {
      ...method("Peers", "$choosePeers(c$, %0)"),
      checkedSelf: "check$chose($drawTick(c$), %0, 0, %p)",
    },
    neighbours: property("node.neighbours", "%0"),
    links: property("node.links", "%0"),
    dialled: property("node.dialled", "%0"),
    callers: property("node.callers", "%0"),
    send: property("node.send", "%0"),
    gossip: property("node.gossip", "%0"),
    later: property("node.later", "%0"),
    inTicks: property("node.inTicks", "%0"),
  };
}

/**
 * `node.neighbours`. The engine stores a node's neighbours at the positions [from, end).
 * @param hasLinks whether the trial stores the links of a node in place of its edges
 */
function neighbours(hasLinks: boolean): Shape {
  const from = hasLinks ? "$firstLink(c$, %0)" : "$firstNeighbourPlace(c$, %0)";
  const end = hasLinks ? "$endLink(c$, %0)" : "$endNeighbourPlace(c$, %0)";
  const neighbourAt = (position: string): string =>
    hasLinks ? `$peerOf(c$, ${position})` : `$neighbourInPlace(c$, %0, ${position})`;
  const length = property("u32", `(${end} - ${from})`);
  const entry = { ...property("Node", neighbourAt(`${from} + %1`)), bound: length.get };
  const each = { type: "Node", from, end, item: neighbourAt("%1") };
  return { ...scope({ length, [INDEX]: entry }), each };
}

/** An iterable over nodes or messages that the engine returns one by one, until the sentinel `end`. */
function stream(type: string, from: string, next: string, end: string): Shape {
  return { ...scope(), each: { type, from, next, end, isOpen: true } };
}

/** Random numbers that depend only on the seed and their arguments. */
function seeded(): Shape {
  const drawParameters = ["purpose u32", "first u32", "second u32"];
  const permuteParameters = ["purpose u32", "number u32", "index u32", "count u32"];
  const word = `$threefry(${contextWord("SEED")}, %1, %2, %3)`;
  return scope({
    word: method("u32", word, ...drawParameters),
    fraction: method("f64", `($toF64(${word}) / 4294967296.0)`, ...drawParameters),
    below: method(
      "u32",
      `$drawBelow(${contextWord("SEED")}, %1, %2, %3, %4)`,
      ...drawParameters,
      "bound u32",
    ),
    exponential: method("f64", "$seededExponential(c$, %1, %2, %3)", ...drawParameters),
    permute: method("u32", "$seededPermute(c$, %1, %2, %3, %4)", ...permuteParameters),
    unpermute: method("u32", "$seededUnpermute(c$, %1, %2, %3, %4)", ...permuteParameters),
  });
}

/**
 * The result of `shard.nodesAtPhase(ticks)`: the nodes whose period began that many ticks ago. The call compiles to
 * just its argument, so `%0` here is `ticks`. The loop's counter is an index into the node list sorted by phase.
 */
function nodesAtPhase(): Shape {
  const each = {
    type: "Node",
    from: "$firstAtPhase(c$, %0, %2)",
    next: "$nextAtPhase(c$, %1 + 1, %2)",
    end: "$endOfPhase(c$, %0)",
    item: `$getU32(${contextWord("PHASE_NODES_AT")}, %1)`,
  };
  return { ...scope(), each };
}

/** The types of the batches that hooks receive; see entry.ts. A model's own types may shadow these names. */
export function batchShapes(): Record<string, Shape> {
  // A batch is the address of its first entry. The context holds the address at which the current batch ends.
  const end = contextWord("TAKEN_END");
  // A TurnBatch has 4 bytes per node.
  const length = property("u32", `((${end} - %0) >>> 2)`);
  const entry = { ...property("Node", "$getU32(%0, %1)"), bound: length.get };
  const next = `%1 + ${contextWord("MESSAGE_BYTES")}`;
  return {
    TurnBatch: {
      isAddress: true,
      members: { length, [INDEX]: entry },
      each: { type: "Node", from: "0", end: length.get, item: entry.get },
    },
    MessageBatch: {
      isAddress: true,
      members: {},
      each: { type: "Message", from: "%0", next, end, isOpen: true },
    },
  };
}

export function builtInShapes(hasLinks: boolean): Record<string, Shape> {
  const upNodes = { from: `$nextUp(c$, ${FIRST}, %2)`, next: "$nextUp(c$, %1 + 1, %2)", end: END };
  return {
    Node: { members: nodeMembers() },
    Link: {
      members: {
        peer: property("Node", "$peerOf(c$, %0)"),
        mirror: property("Link", "$mirrorOf(c$, %0)"),
      },
    },
    Message: {
      isAddress: true,
      members: {
        from: property("Node", "$messageFrom(%0)"),
        to: property("Node", "$messageTo(%0)"),
        kind: property("Kind", "$messageKind(%0)"),
        isOwn: property("bool", "$isOwnMessage(%0)"),
        reply: property("m.reply", "%0"),
      },
    },
    // The result of `choosePeers`. Its value is the number of peers; the engine holds the peers themselves.
    Peers: {
      members: {
        length: property("u32", "%0"),
        [INDEX]: property("Node", "$chosenAmong(c$, %0, %1)"),
      },
      each: { type: "Node", from: "0", end: "%0", item: "$chosenPeer(c$, %1)" },
    },
    "node.neighbours": neighbours(hasLinks),
    "node.links": range("Link", "$firstLink(c$, %0)", "$endLink(c$, %0)"),
    // A node's links begin with those that it opened ("dialled"). Those that other nodes opened ("callers") follow.
    "node.dialled": range("Link", "$firstLink(c$, %0)", "$firstCaller(c$, %0)"),
    "node.callers": range("Link", "$firstCaller(c$, %0)", "$endLink(c$, %0)"),
    // letters.ts fills these five with one method per message or timer.
    "node.send": scope(),
    "node.gossip": scope(),
    "node.later": scope(),
    "node.inTicks": scope(),
    "m.reply": scope(),
    nodes: range("Node", "0", contextWord("NODES")),
    "shard.nodes": range("Node", FIRST, END),
    "shard.upNodes": { ...scope(), each: { type: "Node", ...upNodes } },
    "shard.nodesAtPhase": nodesAtPhase(),
    shard: scope({
      nodes: property("shard.nodes", ""),
      upNodes: property("shard.upNodes", ""),
      nodesAtPhase: method("shard.nodesAtPhase", "%1", "ticks u32"),
      first: property("Node", FIRST),
      end: property("u32", END),
      index: property("u32", contextWord("SHARD")),
      isFirst: property("bool", `(${FIRST} == 0)`),
      has: method("bool", `(((%1 - ${FIRST}) >>> 0) < ${END} - ${FIRST})`, "node u32"),
    }),
    seeded: seeded(),
    inbox: stream("Message", "$firstOfInbox(c$)", "$nextMessage(c$)", "0"),
    // The shard's nodes that act in this tick.
    actors: stream("Node", "$firstActor(c$)", "$nextActor(c$, %1)", NONE),
    // `settings`, `world` and the other DECLARED_SCOPES start empty.
    ...Object.fromEntries(DECLARED_SCOPES.map((name) => [name, scope()])),
  };
}

/** Globals whose members come from the protocol's declaration. */
const DECLARED_SCOPES = "settings sizes world count scratch cells firstCells lastCells".split(" ");

export function builtInGlobals(): Record<string, Member> {
  const scopes = ["nodes", "shard", "seeded", "inbox", "actors", ...DECLARED_SCOPES];
  return {
    c: property("u32", "c$"),
    now: property("u32", contextWord("TICK")),
    round: property("u32", contextWord("ROUND")),
    arrivalRound: property("u32", contextWord("ARRIVAL_ROUND")),
    hasRounds: property("bool", `(${contextWord("EVENT_CLOCK")} == 0)`),
    period: property("u32", contextWord("PERIOD")),
    origin: property("Node", contextWord("ORIGIN")),
    ticks: method("u32", "$toTicks(c$, %1)", "ms f64"),
    stayActive: method("void", "$countSent(c$, $ACTIVE)"),
    countRedundant: method("void", "$countArrived(c$, $REDUNDANT)"),
    popcount: method("u32", "$popcount(%1)", "word u32"),
    lowestBit: method("u32", "$lowestBit(%1)", "word u32"),
    deliver: method("void", "deliver$(c$, %1, %2)", "node Node", "m Message"),
    ...Object.fromEntries(scopes.map((name) => [name, property(name, "")])),
  };
}

/** Makes it a compile error to use the members that this model has no memory for. They would touch unrelated memory. */
export function refuseMissing(node: Shape, isRumor: boolean, hasLinks: boolean): void {
  const refuse = (names: string, refusal: string): void => {
    for (const name of names.split(" ")) node.members[name] = { ...node.members[name]!, refusal };
  };
  if (!isRumor)
    refuse("isInformed wasInformed informedFor hops inform", 'needs measuredAs: "rumor"');
  if (hasLinks)
    refuse(
      "choosePeers gossip",
      "cannot be used in a model with `link`: choose peers from node.links instead",
    );
  else
    refuse("links dialled callers", "needs `link` in the model; without it, use node.neighbours");
}
