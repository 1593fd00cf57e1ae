/**
 * Lowers sends and timers. Each becomes a call to a small generated function, which passes the
 * message to the engine and writes its members.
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

const OPTIONS: readonly Argument[] = [
  { name: "bytes", type: "u32" },
  { name: "after", type: "u32" },
  { name: "isCopy", type: "bool" },
  { name: "overTcp", type: "bool" },
  { name: "inOrder", type: "bool" },
  { name: "isLossless", type: "bool" },
];

/** Lowers the entries of an object literal in source order. A key is required only if `isOptional` is false. */
function entriesOf(
  frame: Frame,
  call: Ast,
  node: Ast | undefined,
  known: readonly (Argument & { readonly isOptional?: boolean })[],
): (Argument & { readonly code: string })[] {
  const { file } = frame;
  const list = known.map(({ name, isOptional }) => `${name}${isOptional === false ? "" : "?"}`);
  const failUsage = (): never =>
    file.fail(node ?? call, `${file.source(call.expression)} takes { ${list.join(", ")} }`);
  if (node !== undefined && node.kind === "ObjectExpression") file.refuse(node);
  if (node !== undefined && node.kind !== "ObjectLiteral") failUsage();
  const names = node?.names.map(({ text }) => text) ?? [];
  const lacksRequired = known.some(
    ({ name, isOptional }) => isOptional === false && !names.includes(name),
  );
  if (lacksRequired || new Set(names).size < names.length) failUsage();
  return lowerEach(frame, names, (name, index) => {
    const { type } = known.find((each) => each.name === name) ?? failUsage();
    return { name, type, code: codeAs(frame, node!.values[index]!, type) };
  });
}

/**
 * Generates the runtime call that posts a message or sets a timer. `letter` describes that message or timer.
 * @param options the names of the options that the send specifies, which are parameters of the generated function
 */
function postCode(
  { letter, route, bytes: defaultBytes, connection }: Sending,
  payload: string,
  options: readonly string[],
): string {
  if (route === "later") return `$later(c$, from, ${letter.kind}, $toTicks(c$, ms), ${payload})`;
  if (route === "inTicks") return `$later(c$, from, ${letter.kind}, ticks, ${payload})`;
  // Code that chooses `on` or `off` by a bool option. The list is empty if the send does not specify that option.
  const flag = (name: string, on: string, off: string): string[] =>
    options.includes(name) ? [`(${name} ? ${on} : ${off})`] : [];
  const [copyFlag = letter.isCopy ? "$COPY" : "$CONTROL"] = flag("isCopy", "$COPY", "$CONTROL");
  // The engine takes the kind of message and its flags in one word.
  const kind = [
    letter.kind,
    copyFlag,
    ...flag("overTcp", options.includes("inOrder") ? "$OVER_TCP" : connection, "0"),
    ...flag("inOrder", "$IN_ORDER", "0"),
    ...flag("isLossless", "$SPARED", "0"),
  ].join(" | ");
  const bytes = options.includes("bytes") ? "bytes" : defaultBytes;
  const after = options.includes("after") ? "after" : "0";
  if (letter.isOverLink) return `$postOverLink(c$, from, to, ${kind}, ${bytes}, ${after})`;
  if (route === "gossip") return `$postToPeers(c$, from, ${kind}, ${payload}, ${bytes})`;
  if (route === "reply") return `$postReply(c$, from, ${kind}, ${payload}, ${bytes})`;
  const postArguments = `c$, from, to, ${kind}, ${payload}, ${bytes}`;
  return after === "0" ? `$post(${postArguments})` : `$postAfter(${postArguments}, after)`;
}

/** In checked steps: the statement that checks the receivers of a send, and the source location that it reports. */
function checkOf(frame: Frame, call: Ast, { route, letter }: Sending) {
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

/** Lowers a call such as `node.send.kind(to, { members }, { options })`. */
export function send(
  frame: Frame,
  call: Ast,
  { type, takes = [], sends }: Member,
  self: Value,
): Value {
  const { letter, route, members, refusals, writes } = sends!;
  // Lower the arguments: the positional ones (a receiver or a delay), the message's members, and the options.
  const positional = argumentsOf(frame, call, takes, call.args.slice(0, takes.length));
  const positionalCodes = positional.map(({ code, type: argumentType }) =>
    argumentType === "Node"
      ? checkedIndex(frame, call.args[0]!, code, {
          bound: contextWord("NODES"),
          isWrite: true,
          what: "the receiver ",
        })
      : code,
  );
  const objectArguments = call.args.slice(takes.length);
  const givenMembers =
    members.length === 0 ? [] : entriesOf(frame, call, objectArguments.shift(), members);
  const known = OPTIONS.filter(({ name }) => name !== "after" || route === "send");
  const options = letter.isTimer ? [] : entriesOf(frame, call, objectArguments.shift(), known);
  if (objectArguments.length > 0)
    frame.file.fail(call, `${frame.file.source(call.expression)} has too many arguments`);
  for (const { name } of options) {
    if (name in refusals) frame.file.fail(call, `the option ${name} ${refusals[name]}`);
  }

  // Generate one function per combination of arguments. The parameter of member `x` is named `x_`.
  const parameters = [
    ...takes,
    ...givenMembers.map((each) => ({ ...each, name: `${each.name}_` })),
    ...options,
  ];
  const name = [route, letter.name, ...parameters.map((each) => each.name), ""].join("$");
  const parameterList = parameters
    .map((each) => `, ${each.name}: ${portableType(each.type)}`)
    .join("");
  // `payload` is passed to the call that posts the message, and `rest` then writes the remaining members.
  const written = writes(givenMembers.map((each) => each.name));
  const post = postCode(
    sends!,
    written.payload,
    options.map((each) => each.name),
  );
  // A timer may record when its node started, so that it can be dropped after a restart.
  const started = frame.words.shapes["Node"]!.members["startedAt"]?.get.replace("%0", "from");
  const isStamped = letter.type.slots.some((slot) => slot.name === STARTED_AT);
  const stamp = isStamped ? `const ${STARTED_AT}_ = ${started}; ` : "";
  const check = checkOf(frame, call, sends!);
  const head = `function ${name}(c$: u32, from: u32${parameterList}${check ? ", place$: string" : ""}): u32`;
  frame.functions.set(
    name,
    `${head} { ${check?.code ?? ""}${stamp}const m = ${post}; ${written.rest} return m; }`,
  );
  const codes = [
    self.code,
    ...positionalCodes,
    ...[...givenMembers, ...options].map(({ code }) => code),
  ];
  if (check) codes.push(check.place);
  return { code: `${name}(c$, ${codes.join(", ")})`, type, acts: true };
}
