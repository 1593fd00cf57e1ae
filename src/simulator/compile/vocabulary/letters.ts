/**
 * Adds "letters" (messages and timers) to the vocabulary: their types, and the methods that send
 * them.
 */
import { HEADER_WORDS, STARTED_AT, type Layout } from "../../../protocols/model-layout.js";
import {
  hasLength,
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
  const { layout, shapes, aliases } = draft;
  const kinds = layout.letters.map(({ name, kind }) => [name, kind] as const);
  addEnumeration(draft, "Kind", [["turn", 0], ...kinds]);
  if (layout.link !== undefined) {
    shapes["Message"]!.members["link"] = { type: "Link", get: "$messagePayload(%0)" };
  }
  for (const letter of layout.letters) {
    checkLetter(draft, letter);
    const isTypeNameTaken = Object.hasOwn({ ...shapes, ...aliases }, capitalised(letter.name));
    const typeName = `${capitalised(letter.name)}${isTypeNameTaken ? "Message" : ""}`;
    // `like` names the message whose members this one reuses. The two then share one type.
    const sameShapeAs = draft.letters.find(({ name, isOverLink }) => {
      return name === letter.like && isOverLink === letter.isOverLink;
    });
    if (sameShapeAs !== undefined) aliases[typeName] = sameShapeAs.shape;
    else
      shapes[typeName] = {
        base: "Message",
        isAddress: true,
        members: membersOf(draft, letter.type, "%0"),
      };
    if (sameShapeAs === undefined && layout.link !== undefined && !letter.isOverLink) {
      refuseLink(draft, typeName, letter);
    }
    // A timer may store its node's start time, which reveals whether the node has restarted since.
    const stamp = letter.type.slots.find(({ name }) => name === STARTED_AT);
    // The engine itself sets the broken-connection timer, without the node's start time.
    const isStamped = stamp !== undefined && letter.name !== transport.onBreak;
    const startedAt = isStamped ? slotMember(draft, stamp, "m").get : undefined;
    const shape = sameShapeAs?.shape ?? typeName;
    draft.letters.push({ ...letter, shape, startedAt });
    addSending(draft, letter, shape, transport);
  }
}

/**
 * Disallows `m.link` on a message that is not sent over a link, because that word holds the message's first member.
 * Models with custom loops are exempt, as they may store a link there.
 */
function refuseLink({ model, shapes }: Draft, shape: string, { name }: Letter): void {
  const hasCustomLoops = model.measuredAs === undefined;
  if (hasCustomLoops) return;
  const refusal = `does not exist: ${name} is not sent over a link`;
  shapes[shape]!.members["link"] ??= { type: "Link", get: "", refusal };
}

/** The send options that are invalid for this message kind, with reasons. Options can add flags but not remove them. */
function optionRefusals(letter: Letter, { overTcp = false, inOrder }: Transport) {
  const isConnected = Array.isArray(overTcp)
    ? overTcp.includes(letter.kind) || overTcp.includes(letter.name)
    : overTcp === true;
  const isOrdered = letter.isOverLink || (isConnected && inOrder !== false);
  return {
    ...(overTcp === false && {
      overTcp: `needs overTcp: [] in the declaration; or add ${letter.name} to connections`,
    }),
    ...(isConnected && { overTcp: `has no effect: ${letter.name} always uses a connection` }),
    ...(isConnected && { isLossless: `has no effect: ${letter.name} is already lossless` }),
    ...(isOrdered && { inOrder: `has no effect: ${letter.name} is always delivered in order` }),
  };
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
    return {
      name,
      type: nameOf(draft, type),
      isOptional: isView || (type.sort !== "number" && !hasLength(type)),
    };
  });
  // A view overlays another member, so it adds nothing to the wire size.
  const sizes = slots
    .filter(({ isView }) => !isView)
    .map(({ name, type }) => {
      // A bounded list's entries start after its length word. Only the used ones count towards the wire size.
      const isBoundedList = type.sort === "list" && type.start > 0;
      return isBoundedList
        ? `4 + $mul32($getU32(${name}_, 0), ${extentCode(draft, type.entry.bytes)})`
        : extentCode(draft, type.bytes);
    });
  const bytes = draft.sizesMembers ? `(${sizes.join(" + ") || "0"})` : "0";
  // Besides the members that the caller gives, a timer's hidden member STARTED_AT is written, if it has one.
  const writes = (given: readonly string[]) => writesOf(draft, letter.type, [...given, STARTED_AT]);
  const refusals = optionRefusals(letter, transport);
  // Code for the message flags that the send option `overTcp` adds.
  const connection = transport.inOrder === true ? "($OVER_TCP | $IN_ORDER)" : "$OVER_TCP";
  const add = (owner: string, route: Sending["route"], ...takes: Argument[]): void => {
    const member = {
      type: `${shape}?`,
      get: "",
      takes,
      sends: { letter, route, members, bytes, refusals, connection, writes },
    };
    addAll(draft.shapes[`${owner}.${route}`]!.members, { [letter.name]: member });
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

/**
 * Generates the writes of a message's members, with one store per word. Member `x` is read from the variable `x_`.
 * @returns code for the `payload` word, and the statements that write the `rest` into the message `m`
 */
function writesOf(draft: Draft, type: RecordType, given: readonly string[]) {
  const slots = type.slots.filter(({ name }) => given.includes(name));
  const isPacked = (slot: Slot): boolean => slot.type.sort === "number" && slot.type.name !== "f64";
  /** The address and the word index of a slot, as arguments of `$setU32`. */
  const placeOf = ({ base, bit }: Slot): string =>
    `m${base === 0 ? "" : ` + ${extentCode(draft, base)}`}, ${bit >>> 5}`;
  // For each word that holds packed numbers: code for its value, keyed by `placeOf`, such as "m, 5".
  const words = new Map<string, string>();
  for (const [place, inWord] of Map.groupBy(slots.filter(isPacked), placeOf)) {
    const parts = inWord.map((slot) =>
      packCode(slot.type as NumberType, `${slot.name}_`, slot.bit & 31),
    );
    words.set(place, `(${parts.join(" | ")}) >>> 0`);
  }
  // The payload is word HEADER_WORDS of `m`, the first after the header. It is an argument of the call that posts the
  // message, so it needs no store.
  const payload = words.get(`m, ${HEADER_WORDS}`) ?? "0";
  words.delete(`m, ${HEADER_WORDS}`);
  const unpackedWrites = slots
    .filter((slot) => !isPacked(slot))
    .map((slot) => {
      const { get, set } = slotMember(draft, slot, "m");
      if (set !== undefined) return `${set.replace("%v", `${slot.name}_`)};`;
      const [copy, size] =
        slot.type.sort === "set" ? ["bitsCopy", slot.type.words] : ["copyShort", slot.type.bytes];
      return `if (m != 0) $${copy}(${get}, ${slot.name}_, ${extentCode(draft, size)});`;
    });
  const rest = [
    ...[...words].map(([place, word]) => `$setU32(${place}, ${word});`),
    ...unpackedWrites,
  ];
  return { payload, rest: rest.join(" ") };
}
