/**
 * Lowers the list calls that no template can express: those with a callback or an object literal,
 * and the random pick. In each function, `self` is the value before the dot, and `before` collects the assignments
 * to temporaries that must run first (see order.ts). `hold` saves a value in such a temporary, and `fill` fills
 * in a member's code template with its owner and arguments. Only a member that is a method has `takes`, its parameters.
 */
import { INDEX, withoutNull, type Member } from "../vocabulary/shapes.js";
import { choose } from "./conditions.js";
import { codeAs, lowerEach, shapeOf, shownType, valueOf } from "./frame.js";
import type { Frame } from "./frame.js";
import { NULL, type Value } from "./values.js";
import { callback } from "./functions.js";
import { fill, getterOf } from "./members.js";
import { after, hold, sequence } from "./order.js";
import type { Ast } from "./syntax.js";

/** Lowers a call with a callback, such as `list.sort((a, b) => a - b)`. */
export function withCallback(frame: Frame, call: Ast, { type, loop }: Member, self: Value): Value {
  if (call.args.length !== 1)
    frame.file.fail(call, `${frame.file.source(call.expression)} takes one function`);
  // The variables that the callback captures go from the call site (`given`) to the loop function (`parameters`), and
  // from there to the callback (`passed`).
  const { name, parameters, passed, given } = callback(
    frame,
    call.args[0]!,
    loop!.takes,
    loop!.result,
  );
  // The method's loop becomes a function of its own. In its template, `%f(` calls the callback.
  const body = loop!.body.replaceAll("%f(", () => `${name}(c$${passed}, `);
  const result = ["i32", "bool"].includes(type) ? type : "u32";
  frame.functions.set(
    `${name}loop$`,
    `function ${name}loop$(c$: u32, list: u32${parameters}): ${result} { ${body} }`,
  );
  return { code: `${name}loop$(c$, ${self.code}${given})`, type, acts: true };
}

/** `list.push({ peer, age: 0 })`. Members that are left out are 0, false or null. */
export function pushLiteral(frame: Frame, call: Ast, { takes, grows }: Member, self: Value): Value {
  const { names, values } = call.args[0]!;
  const { type } = takes![0]!;
  const { members } = shapeOf(frame, type)!;
  const before: string[] = [];
  const list = hold(frame, call, self, before);
  const memberValues = lowerEach(frame, names, (name, index) => {
    const member = Object.hasOwn(members, name.text) ? members[name.text]! : undefined;
    if (member === undefined || member.takes !== undefined)
      return frame.file.fail(name, `${type} has no ${name.text}`);
    const code = codeAs(frame, values[index]!, member.type);
    return [member, hold(frame, name, { code, type: member.type }, before).code] as const;
  });
  // Appends a zeroed entry. Its address is 0 if the list is full, and `push` then returns 0 instead of the length.
  const entry = hold(frame, call, { code: fill(frame, call, grows!, list, []), type }, before);
  const writes = memberValues.map(([{ get, set, type: memberType }, code]) => {
    if (set !== undefined) return fill(frame, call, set, entry, []).replace("%v", () => code);
    // A member without a setter is a record, list or set, and is copied into the new entry.
    const copyTemplate = shapeOf(frame, memberType)!.members["copy"]!.get;
    const destination = { code: fill(frame, call, get, entry, []), type: memberType };
    return fill(frame, call, copyTemplate, destination, [code]);
  });
  const length = fill(frame, call, shapeOf(frame, self.type)!.members["length"]!.get, list, []);
  return after(before, {
    code: `((${entry.code} == 0) ? (0 as u32) : ${sequence(writes, length)})`,
    type: "u32",
    acts: true,
  });
}

/** `node.pick(number, list)`: the entry at `node.drawBelow(number, list.length)`, or null. */
export function pick(frame: Frame, call: Ast, member: Member, self: Value): Value {
  const { file } = frame;
  const [numberArgument, listArgument] = call.args;
  const failUsage = (): never =>
    file.fail(
      call,
      `${file.source(call.expression)} takes (number: u32, list), as in node.pick(0, node.neighbours)`,
    );
  if (call.args.length !== 2) failUsage();
  const before: string[] = [];
  const number = codeAs(frame, numberArgument!, "u32");
  const [node, drawNumber, list] = [
    self,
    { code: number, type: "u32" },
    valueOf(frame, listArgument!),
  ].map((each) => hold(frame, call, each, before));
  const { [INDEX]: entry, length } = shapeOf(frame, list!.type)?.members ?? {};
  if (entry === undefined || length === undefined) return failUsage();
  if (["f64", "i32", "bool"].includes(withoutNull(entry.type))) {
    const name = file.source(listArgument!);
    file.fail(
      call,
      `${shownType(entry.type)} cannot be null for an empty list; write ${name}[node.drawBelow(0, ${name}.length)]`,
    );
  }
  const count = fill(frame, call, length.get, list!, []);
  // The draw has its own list of assignments, so that it runs only if the list is not empty.
  const drawAssignments: string[] = [];
  const draw = fill(frame, call, getterOf(frame, call, member), node!, [drawNumber!.code, count]);
  const index = hold(frame, call, { code: draw, type: "u32" }, drawAssignments);
  const chosen = after(drawAssignments, {
    code: fill(frame, call, entry.get, list!, [index.code]),
    type: entry.type,
  });
  return after(
    before,
    choose(frame, call, { code: `(${count} != 0)`, type: "bool" }, chosen, NULL),
  );
}
