/**
 * Lowers (compiles to portable code) the calls with which steps send a message or set a timer. Each becomes a call to a
 * small generated function. For example, `node.send.ping(peer, { round: 3 })` becomes
 * `send$ping$to$round_$(c$, node, peer, 3)`. In outline, that function is
 *
 *     function send$ping$to$round_$(c$: u32, from: u32, to: u32, round_: u32): u32 {
 *       const m = $post(c$, from, to, KIND | FLAGS, PAYLOAD, BYTES); WRITE OTHER MEMBERS TO m; return m;
 *     }
 *
 * There `c$` is the worker's context, and `$name` is an export of assembly/internal.ts.
 *
 * A `Sending` describes the called method. Its `letter` is the message or timer, here `ping`. Its `route` is the word
 * before that: `send`, `gossip` or `reply` for a message, and `later` (in ms) or `inTicks` for a timer.
 */
import { STARTED_AT } from "../../../protocols/model-layout.js";
import {
  contextWord,
  portableType,
  type Argument,
  type Member,
  type Sending,
} from "../vocabulary/shapes.js";
import { checkedIndex, placeCode } from "./checks.js";
import { codeAs, lowerEach, type Frame } from "./frame.js";
import type { Value } from "./values.js";
import { argumentsOf } from "./members.js";
import type { Ast } from "./syntax.js";

/** The options that a message may have, as the last argument of the call. */
const OPTIONS: readonly Argument[] = [
  { name: "bytes", type: "u32" },
  { name: "after", type: "u32" },
  { name: "isCopy", type: "bool" },
  { name: "overTcp", type: "bool" },
  { name: "inOrder", type: "bool" },
  { name: "isLossless", type: "bool" },
];

/** A lowered entry of an object argument, such as `round: 3`. */
type Entry = Argument & { readonly code: string };

/** The entries of a call's object arguments: the members of the message or timer, and the options. */
interface ObjectArguments {
  readonly members: readonly Entry[];
  readonly options: readonly Entry[];
}

/** A runtime check: its statement in the generated function, and the source location to pass to it as `place$`. */
interface Check {
  readonly code: string;
  readonly place: string;
}

/** Lowers a call such as `sender.send.kind(to, { members }, { options })`. */
export function send(frame: Frame, call: Ast, method: Member, sender: Value): Value {
  const { type, takes: positionalParameters = [] } = method;
  const sending = method.sends!;
  const positionalCodes = positionalArguments(frame, call, positionalParameters);
  const objects = objectArguments(frame, call, sending, positionalParameters.length);
  const check = checkOf(frame, call, sending);
  const name = addFunction(frame, sending, positionalParameters, objects, check);
  const entryCodes = [...objects.members, ...objects.options].map(({ code }) => code);
  const codes = [sender.code, ...positionalCodes, ...entryCodes];
  if (check) codes.push(check.place);
  return { code: `${name}(c$, ${codes.join(", ")})`, type, acts: true };
}

/** Lowers the leading arguments: a receiver or a delay. With runtime checks, a receiver must be a valid node id. */
function positionalArguments(frame: Frame, call: Ast, parameters: readonly Argument[]): string[] {
  const values = argumentsOf(frame, call, parameters, call.args.slice(0, parameters.length));
  return values.map(({ code, type }) => {
    if (type !== "Node") return code;
    return checkedIndex(frame, call.args[0]!, code, {
      bound: contextWord("NODES"),
      isWrite: true,
      what: "the receiver ",
    });
  });
}

/** Lowers the arguments after the positional ones. A timer has no options, and a letter may have no members. */
function objectArguments(
  frame: Frame,
  call: Ast,
  { letter, route, members: knownMembers, refusals }: Sending,
  positionalCount: number,
): ObjectArguments {
  const remaining = call.args.slice(positionalCount);
  const members =
    knownMembers.length === 0 ? [] : entriesOf(frame, call, remaining.shift(), knownMembers);
  const knownOptions = OPTIONS.filter(({ name }) => name !== "after" || route === "send");
  const options = letter.isTimer ? [] : entriesOf(frame, call, remaining.shift(), knownOptions);
  if (remaining.length > 0)
    frame.file.fail(call, `${frame.file.source(call.expression)} has too many arguments`);
  // `refusals` has the options that would have no effect on this message, each with the reason.
  for (const { name } of options) {
    if (name in refusals) frame.file.fail(call, `the option ${name} ${refusals[name]}`);
  }
  return { members, options };
}

/** A key that an object argument may have. It is optional unless `isOptional` is false. */
type Key = Argument & { readonly isOptional?: boolean };
const isRequired = ({ isOptional }: Key): boolean => isOptional === false;

/**
 * Lowers the entries of an object argument of `call`, in source order.
 * @param node the object literal, or undefined if the call omits it
 */
function entriesOf(frame: Frame, call: Ast, node: Ast | undefined, known: readonly Key[]): Entry[] {
  const { file } = frame;
  const list = known.map((key) => (isRequired(key) ? key.name : `${key.name}?`));
  const failUsage = (): never =>
    file.fail(node ?? call, `${file.source(call.expression)} takes { ${list.join(", ")} }`);
  // Only an object with plain keys is an "ObjectLiteral". One with a spread, or a computed or quoted key, is an
  // "ObjectExpression", for which `refuse` has specific advice.
  if (node !== undefined && node.kind === "ObjectExpression") file.refuse(node);
  if (node !== undefined && node.kind !== "ObjectLiteral") failUsage();
  const names = node?.names.map(({ text }) => text) ?? [];
  const lacksRequired = known.some((key) => isRequired(key) && !names.includes(key.name));
  const hasDuplicates = new Set(names).size < names.length;
  if (lacksRequired || hasDuplicates) failUsage();
  return lowerEach(frame, names, (name, index) => {
    const { type } = known.find((each) => each.name === name) ?? failUsage();
    return { name, type, code: codeAs(frame, node!.values[index]!, type) };
  });
}

/**
 * Adds the generated function to `frame.functions`. Calls with the same route, letter and keys share one function.
 * @returns its name
 */
function addFunction(
  frame: Frame,
  sending: Sending,
  positionalParameters: readonly Argument[],
  { members, options }: ObjectArguments,
  check: Check | undefined,
): string {
  const { letter, route, writes } = sending;
  // The parameter of member `x` is named `x_`.
  const memberParameters = members.map((each) => ({ ...each, name: `${each.name}_` }));
  const parameters = [...positionalParameters, ...memberParameters, ...options];
  const name = [route, letter.name, ...parameters.map((each) => each.name), ""].join("$");
  const parameterList = parameters
    .map((each) => `, ${each.name}: ${portableType(each.type)}`)
    .join("");
  const head = `function ${name}(c$: u32, from: u32${parameterList}${check ? ", place$: string" : ""}): u32`;
  // The engine stores the payload when it creates the message `m`. The other members are written afterwards.
  const { payload, rest: writeOtherMembers } = writes(members.map((each) => each.name));
  const optionNames = options.map((each) => each.name);
  const post = postCode(sending, payload, optionNames);
  const stamp = startStamp(frame, sending);
  const beforePosting = `${check?.code ?? ""}${stamp}`;
  const body = `${beforePosting}const m = ${post}; ${writeOtherMembers} return m;`;
  frame.functions.set(name, `${head} { ${body} }`);
  return name;
}

/**
 * A timer that must be dropped after a restart has the hidden member STARTED_AT: the tick at which its node started.
 * @returns the statement that defines that member's value, or "" if the letter has no such member
 */
function startStamp(frame: Frame, { letter }: Sending): string {
  if (!letter.type.slots.some((slot) => slot.name === STARTED_AT)) return "";
  // In a member's code template, `%0` stands for the node.
  const started = frame.words.shapes["Node"]!.members["startedAt"]?.get.replace("%0", "from");
  return `const ${STARTED_AT}_ = ${started}; `;
}

/**
 * Generates the runtime call that posts a message or sets a timer.
 * @param options the names of the options that the send specifies, which are parameters of the generated function
 */
function postCode(sending: Sending, payload: string, options: readonly string[]): string {
  const { letter, route, bytes: defaultBytes } = sending;
  if (route === "later") return `$later(c$, from, ${letter.kind}, $toTicks(c$, ms), ${payload})`;
  if (route === "inTicks") return `$later(c$, from, ${letter.kind}, ticks, ${payload})`;
  const kind = kindWithFlags(sending, options);
  const bytes = options.includes("bytes") ? "bytes" : defaultBytes;
  const after = options.includes("after") ? "after" : "0";
  if (letter.isOverLink) return `$postOverLink(c$, from, to, ${kind}, ${bytes}, ${after})`;
  if (route === "gossip") return `$postToPeers(c$, from, ${kind}, ${payload}, ${bytes})`;
  if (route === "reply") return `$postReply(c$, from, ${kind}, ${payload}, ${bytes})`;
  const postArguments = `c$, from, to, ${kind}, ${payload}, ${bytes}`;
  return after === "0" ? `$post(${postArguments})` : `$postDelayed(${postArguments}, after)`;
}

/** Code for the word in which the engine takes the number of the message's kind, together with its flags. */
function kindWithFlags({ letter, connection }: Sending, options: readonly string[]): string {
  const parts = [String(letter.kind)];
  // A message is either a copy of the rumor or a control message. The option overrides what the model declares.
  if (options.includes("isCopy")) parts.push("(isCopy ? $COPY : $CONTROL)");
  else parts.push(letter.isCopy ? "$COPY" : "$CONTROL");
  if (options.includes("overTcp")) {
    // `connection` has the flags that TCP implies in this model. A call that specifies `inOrder` chooses for itself.
    const tcpFlags = options.includes("inOrder") ? "$OVER_TCP" : connection;
    parts.push(`(overTcp ? ${tcpFlags} : 0)`);
  }
  if (options.includes("inOrder")) parts.push("(inOrder ? $IN_ORDER : 0)");
  // The network does not lose a message that has the flag SPARED.
  if (options.includes("isLossless")) parts.push("(isLossless ? $SPARED : 0)");
  return parts.join(" | ");
}

/** The check of a message's receivers, if runtime checks are on (`checksIndexes`) and this route has one. */
function checkOf(frame: Frame, call: Ast, { route, letter }: Sending): Check | undefined {
  if (!frame.checksIndexes) return undefined;
  if (route === "gossip") {
    const code = `check$chose($drawTick(c$), from, ${letter.kind}, place$); `;
    return { code, place: placeCode(frame, call.expression) };
  }
  // Skip the neighbour check in a model with links, which declares the messages that may go to any node.
  if (route !== "send" || "link" in frame.words.shapes["Message"]!.members) return undefined;
  const place = placeCode(frame, call.args[0]!, "the receiver ");
  return { code: "checkNeighbour$(c$, from, to, place$); ", place };
}
