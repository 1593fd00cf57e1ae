/**
 * Adds "letters" (messages and timers) to the vocabulary, the table of types ("shapes") that steps can use. A letter
 * `ping` gets the type `Ping`, the value `Kind.ping`, and methods such as `node.send.ping`.
 *
 * A letter is a header followed by its members. A "slot" gives the type and position of one member. In code templates,
 * `%0` is the letter's address, `%v` is an assigned value, and `$name` is a function of the engine.
 */
import { HEADER_WORDS, STARTED_AT, type Layout } from "../../../protocols/model-layout.js";
import {
  containsBoundedList,
  type NumberType,
  type RecordType,
  type Slot,
} from "../../../protocols/model-types.js";
import type { Protocol } from "../../../protocols/protocol.js";
import { capitalised } from "../../../shared/capital.js";
import { extentCode, membersOf, nameOf, namedSlots, packCode, slotMember } from "./memory.js";
import type { Draft } from "./memory.js";
import { addAll, addEnumeration, type Argument, type Sending } from "./shapes.js";

type Letter = Layout["letters"][number];

/** A message kind has six bits. Kind 0 is reserved for a node's turn. */
const KIND_MAX = 63;

type Transport = Pick<Protocol, "overTcp" | "inOrder" | "onBreak">;

export function addLetters(draft: Draft, transport: Transport): void {
  const { layout, shapes } = draft;
  const kinds = layout.letters.map(({ name, kind }) => [name, kind] as const);
  addEnumeration(draft, "Kind", [["turn", 0], ...kinds]);
  if (layout.link !== undefined) {
    shapes["Message"]!.members["link"] = { type: "Link", get: "$messagePayload(%0)" };
  }
  for (const letter of layout.letters) {
    checkLetter(draft, letter);
    const shape = addLetterType(draft, letter);
    const startedAt = startedAtCode(draft, letter, transport);
    draft.letters.push({ ...letter, shape, startedAt });
    addSending(draft, letter, shape, transport);
  }
}

/** Adds the type of a letter, and returns the name of its shape. */
function addLetterType(draft: Draft, letter: Letter): string {
  const { layout, shapes, aliases } = draft;
  const isTypeNameTaken = Object.hasOwn({ ...shapes, ...aliases }, capitalised(letter.name));
  const typeName = `${capitalised(letter.name)}${isTypeNameTaken ? "Message" : ""}`;
  // `like` names the message whose members this one reuses. The two then share one shape.
  const original = draft.letters.find(
    ({ name, isOverLink }) => name === letter.like && isOverLink === letter.isOverLink,
  );
  if (original !== undefined) {
    aliases[typeName] = original.shape;
    return original.shape;
  }
  const members = membersOf(draft, letter.type, "%0");
  shapes[typeName] = { base: "Message", isAddress: true, members };
  if (layout.link !== undefined && !letter.isOverLink) refuseLink(draft, typeName, letter);
  return typeName;
}

/**
 * A timer may store its node's start time, which reveals whether the node has restarted since.
 * @returns code that reads this time from the timer `m`, or undefined if the letter does not store it
 */
function startedAtCode(draft: Draft, letter: Letter, transport: Transport): string | undefined {
  // The engine itself sets the broken-connection timer, without the node's start time.
  if (letter.name === transport.onBreak) return undefined;
  const slot = letter.type.slots.find(({ name }) => name === STARTED_AT);
  return slot === undefined ? undefined : slotMember(draft, slot, "m").get;
}

/**
 * Disallows `m.link` on a message that is not sent over a link, because that word holds the message's first member.
 * A model with its own message loops is exempt, as it may store a link there.
 */
function refuseLink({ model, shapes }: Draft, shape: string, { name }: Letter): void {
  // `measuredAs` selects standard measures, such as "rumor". Only models with their own loops go without it.
  const hasCustomLoops = model.measuredAs === undefined;
  if (hasCustomLoops) return;
  const refusal = `does not exist: ${name} is not sent over a link`;
  shapes[shape]!.members["link"] ??= { type: "Link", get: "", refusal };
}

/** The send options that are invalid for this message kind, with reasons. Options can add flags but not remove them. */
function optionRefusals(letter: Letter, { overTcp = false, inOrder }: Transport) {
  const { name, kind, isOverLink } = letter;
  const isConnected = Array.isArray(overTcp)
    ? overTcp.includes(kind) || overTcp.includes(name)
    : overTcp === true;
  const isOrdered = isOverLink || (isConnected && inOrder !== false);
  const refusals: Record<string, string> = {};
  if (overTcp === false)
    refusals["overTcp"] =
      `needs overTcp: [] in the declaration; alternatively, add ${name} to \`connections\``;
  if (isConnected) {
    refusals["overTcp"] = `has no effect: ${name} always uses a connection`;
    refusals["isLossless"] = `has no effect: ${name} is already lossless`;
  }
  if (isOrdered) refusals["inOrder"] = `has no effect: ${name} is always delivered in order`;
  return refusals;
}

function checkLetter({ letters }: Draft, { name, kind, members }: Letter): void {
  const other = letters.find((each) => each.kind === kind || each.name === name);
  if (other !== undefined)
    throw new Error(`${other.name} and ${name} have the same name or number`);
  if (!(kind >= 1 && kind <= KIND_MAX)) {
    throw new Error(`the number of ${name} must be from 1 to ${KIND_MAX}, got ${kind}`);
  }
  const taken = ["from", "to", "kind", "reply", "isOwn"].find((key) => Object.hasOwn(members, key));
  if (taken !== undefined)
    throw new Error(`${name}.${taken}: every message already has a member with this name`);
}

/** Adds the methods that send a message (`send`, `gossip`, `reply`) or set a timer (`later`, `inTicks`). */
function addSending(draft: Draft, letter: Letter, shape: string, transport: Transport): void {
  const slots = namedSlots(letter.type);
  const members = slots.map(({ name, type, isView }) => {
    // The sender must pass numbers, and members that contain a bounded list (a list of variable length). It may omit
    // other members, and any "view", which overlays an earlier member as in a union.
    const isOptional = isView || (type.sort !== "number" && !containsBoundedList(type));
    return { name, type: nameOf(draft, type), isOptional };
  });
  const bytesCode = wireBytesCode(draft, slots);
  // Generates the code that stores the members that one call passes, plus a timer's hidden member STARTED_AT, if any.
  const generateWrites = (given: readonly string[]) =>
    writesOf(draft, letter.type, [...given, STARTED_AT]);
  const refusals = optionRefusals(letter, transport);
  // Code for the message flags that the send option `overTcp` adds.
  const tcpFlagsCode = transport.inOrder === true ? "($OVER_TCP | $IN_ORDER)" : "$OVER_TCP";
  // Adds the method `OWNER.ROUTE.LETTER`, such as `node.send.ping`. Its code is generated from `sends`, not from `get`.
  const add = (owner: string, route: Sending["route"], ...takes: Argument[]): void => {
    const sendMethod = {
      type: `${shape}?`, // The method returns the letter. "?" means that there may be none.
      get: "",
      takes,
      sends: {
        letter,
        route,
        members,
        bytes: bytesCode,
        refusals,
        connection: tcpFlagsCode,
        writes: generateWrites,
      },
    };
    addAll(draft.shapes[`${owner}.${route}`]!.members, { [letter.name]: sendMethod });
  };
  if (letter.isTimer) {
    add("node", "later", { name: "ms", type: "f64" });
    add("node", "inTicks", { name: "ticks", type: "u32" });
    return;
  }
  add("node", "send", { name: "to", type: letter.isOverLink ? "Link" : "Node" });
  if (letter.isOverLink) return;
  add("node", "gossip");
  add("m", "reply");
}

/** Code for the bytes that a letter's members add to its wire size. Member `x` is read from the variable `x_`. */
function wireBytesCode(draft: Draft, slots: readonly Slot[]): string {
  // `sizesMembers` is false if the protocol gives its message sizes in another way.
  if (!draft.sizesMembers) return "0";
  const sizes = slots
    .filter(({ isView }) => !isView)
    .map(({ name, type }) => {
      // A bounded list's entries start after its length word. Only the used ones count towards the wire size.
      const isBoundedList = type.sort === "list" && type.start > 0;
      return isBoundedList
        ? `4 + $mul32($getU32(${name}_, 0), ${extentCode(draft, type.entry.bytes)})`
        : extentCode(draft, type.bytes);
    });
  return `(${sizes.join(" + ") || "0"})`;
}

/**
 * Generates the writes of a message's members, with one store per word. Member `x` is read from the variable `x_`.
 * @returns code for the `payload` word, and the statements that write the `rest` into the message `m`
 */
function writesOf(draft: Draft, type: RecordType, given: readonly string[]) {
  const slots = type.slots.filter(({ name }) => given.includes(name));
  const words = packedWords(draft, slots.filter(isPacked));
  // The payload is the first word after the header. It is an argument of the call that posts the message, so it needs
  // no store.
  const payloadPlace = `m, ${HEADER_WORDS}`;
  const payload = words.get(payloadPlace) ?? "0";
  words.delete(payloadPlace);
  const wordWrites = [...words].map(([place, word]) => `$setU32(${place}, ${word});`);
  const otherWrites = slots
    .filter((slot) => !isPacked(slot))
    .map((slot) => unpackedWrite(draft, slot));
  return { payload, rest: [...wordWrites, ...otherWrites].join(" ") };
}

/** Whether a member is a number of at most 32 bits, which may share its word with others. */
const isPacked = ({ type }: Slot): boolean => type.sort === "number" && type.name !== "f64";

/**
 * Code for the value of each word that holds packed numbers. The key is the word's "place": an address and a word
 * index, written as arguments of `$setU32`, such as "m, 5".
 */
function packedWords(draft: Draft, slots: readonly Slot[]): Map<string, string> {
  // A member starts `base` bytes plus `bit` bits into the message.
  const placeOf = ({ base, bit }: Slot): string => {
    const address = base === 0 ? "m" : `m + ${extentCode(draft, base)}`;
    const wordIndex = bit >>> 5;
    return `${address}, ${wordIndex}`;
  };
  const words = new Map<string, string>();
  for (const [place, slotsInWord] of Map.groupBy(slots, placeOf)) {
    const parts = slotsInWord.map(({ name, type, bit }) => {
      const bitInWord = bit & 31;
      return packCode(type as NumberType, `${name}_`, bitInWord);
    });
    words.set(place, `(${parts.join(" | ")}) >>> 0`);
  }
  return words;
}

/** A statement that stores an f64 in the message `m`, or copies a set, list or record into it. */
function unpackedWrite(draft: Draft, slot: Slot): string {
  const { name, type } = slot;
  const { get, set } = slotMember(draft, slot, "m");
  if (set !== undefined) return `${set.replace("%v", `${name}_`)};`;
  // Only numbers have `set`. For the other types, `get` is the member's address.
  if (type.sort === "set")
    return `if (m != 0) $bitsCopy(${get}, ${name}_, ${extentCode(draft, type.words)});`;
  return `if (m != 0) $copyShort(${get}, ${name}_, ${extentCode(draft, type.bytes)});`;
}
