/**
 * Lowers (compiles to portable code) the list calls that need more than one code template: those with a callback or an
 * object literal, and the random pick.
 * - A `Member` describes a method or property. Its `get` template calls or reads it.
 * - `fill` puts the value before the dot (`self`) and the arguments into a template.
 * - A `Value` is the code of an expression, with its type. It `acts` if it may have side effects.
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

/**
 * Lowers a call with a callback. The callback and the method's `loop` each become a top-level function, and variables
 * that the callback captures are passed through both. `list.some((x) => x > limit)` becomes, in outline:
 *
 *     callback$12$loop$(c$, list, limit)
 *     function callback$12$loop$(c$, list, outer$0) { … callback$12$(c$, outer$0, entry) … }
 *
 * `c$` is the worker's context, which every generated function takes.
 */
export function withCallback(frame: Frame, call: Ast, { type, loop }: Member, self: Value): Value {
  if (call.args.length !== 1)
    frame.file.fail(call, `${frame.file.source(call.expression)} takes one function`);
  // Three pieces of code carry the captured variables. Each is empty or starts with a comma. In the example, the call
  // site adds `given` (", limit"), the loop declares `parameters`, and the callback gets `passed` (", outer$0").
  const { name, parameters, passed, given } = callback(
    frame,
    call.args[0]!,
    loop!.takes,
    loop!.result,
  );
  // In the loop's template, `%f(` calls the callback.
  const body = loop!.body.replaceAll("%f(", () => `${name}(c$${passed}, `);
  const result = ["i32", "bool"].includes(type) ? type : "u32";
  frame.functions.set(
    `${name}loop$`,
    `function ${name}loop$(c$: u32, list: u32${parameters}): ${result} { ${body} }`,
  );
  return { code: `${name}loop$(c$, ${self.code}${given})`, type, acts: true };
}

/**
 * Lowers `list.push({ peer, age: 0 })`. The code evaluates the fields, appends a zeroed entry, writes the fields to it,
 * and yields the new length, or 0 if the list is full. Fields that are left out are 0, false or null.
 */
export function pushLiteral(frame: Frame, call: Ast, push: Member, self: Value): Value {
  const { takes: parameters, grows: appendTemplate } = push;
  const { names, values } = call.args[0]!;
  const { type } = parameters![0]!;
  const { members } = shapeOf(frame, type)!;
  // `hold` saves a value in a temporary, so that it is evaluated once and in order. It adds the assignment to `before`,
  // and `after` puts those assignments in front of the result.
  const before: string[] = [];
  const list = hold(frame, call, self, before);
  const fields = lowerEach(frame, names, (name, index) => {
    const member = Object.hasOwn(members, name.text) ? members[name.text]! : undefined;
    const isMethod = member?.takes !== undefined;
    if (member === undefined || isMethod)
      return frame.file.fail(name, `${type} has no ${name.text}`);
    const code = codeAs(frame, values[index]!, member.type);
    return { member, value: hold(frame, name, { code, type: member.type }, before) };
  });
  // This yields the address of the new entry, or 0 if the list is full.
  const append = fill(frame, call, appendTemplate!, list, []);
  const entry = hold(frame, call, { code: append, type }, before);
  const writes = fields.map(({ member, value }) => writeField(frame, call, entry, member, value));
  const length = fill(frame, call, shapeOf(frame, self.type)!.members["length"]!.get, list, []);
  return after(before, {
    code: `((${entry.code} == 0) ? (0 as u32) : ${sequence(writes, length)})`,
    type: "u32",
    acts: true,
  });
}

/** Code that writes `value` to a field of `entry`. */
function writeField(frame: Frame, call: Ast, entry: Value, field: Member, value: Value): string {
  const { get, set, type } = field;
  // In a setter's template, `%v` is the assigned value.
  if (set !== undefined) return fill(frame, call, set, entry, []).replace("%v", () => value.code);
  // A field without a setter is a record, list or set, and is copied into the entry.
  const copyTemplate = shapeOf(frame, type)!.members["copy"]!.get;
  const destination = { code: fill(frame, call, get, entry, []), type };
  return fill(frame, call, copyTemplate, destination, [value.code]);
}

/**
 * Lowers `node.pick(number, list)` to `list.length != 0 ? list[node.drawBelow(number, list.length)] : null`.
 * `number` tells a node's random draws apart.
 */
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
  const numberCode = codeAs(frame, numberArgument!, "u32");
  const listValue = valueOf(frame, listArgument!);
  const node = hold(frame, call, self, before);
  const drawNumber = hold(frame, call, { code: numberCode, type: "u32" }, before);
  const list = hold(frame, call, listValue, before);
  // The member `INDEX` describes `list[i]`.
  const { [INDEX]: entry, length } = shapeOf(frame, list.type)?.members ?? {};
  if (entry === undefined || length === undefined) return failUsage();
  if (["f64", "i32", "bool"].includes(withoutNull(entry.type))) {
    const name = file.source(listArgument!);
    file.fail(
      call,
      `pick returns null for an empty list, but ${shownType(entry.type)} cannot be null; write ${name}[node.drawBelow(0, ${name}.length)]`,
    );
  }
  const count = fill(frame, call, length.get, list, []);
  // The draw has its own list of assignments, so that it runs only if the list is not empty.
  const drawAssignments: string[] = [];
  const draw = fill(frame, call, getterOf(frame, call, member), node, [drawNumber.code, count]);
  const index = hold(frame, call, { code: draw, type: "u32" }, drawAssignments);
  const chosen = after(drawAssignments, {
    code: fill(frame, call, entry.get, list, [index.code]),
    type: entry.type,
  });
  const isNotEmpty = { code: `(${count} != 0)`, type: "bool" };
  return after(before, choose(frame, call, isNotEmpty, chosen, NULL));
}
