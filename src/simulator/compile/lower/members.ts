/**
 * Lowers (compiles to portable code) a member access in a protocol's steps, such as `list[i]` or `set.has(x)`. Each
 * type has a "shape", which lists its members, and each member has a code template with these placeholders:
 *
 *     %0         the owner, which is the value before the dot or bracket
 *     %1, %2, …  the arguments, or the index
 *     %@         the address of the owner's row, which is the record that holds the state of one node or link
 *
 * "Checked steps" are steps that are lowered with runtime checks (`frame.checksIndexes`).
 */
import { meantName } from "../../../shared/check.js";
import { INDEX, INDEX_PARAMETER, type Argument, type Member } from "../vocabulary/shapes.js";
import { FOR_MEMBERS, adviceFor } from "./advice.js";
import { checkedIndex, placeCode } from "./checks.js";
import { convert, lowerEach, indexCode, isChanged, shapeOf, shownType, valueOf } from "./frame.js";
import type { Frame } from "./frame.js";
import type { Value } from "./values.js";
import { after, inOrder } from "./order.js";
import type { Ast } from "./syntax.js";

/** Finds the member that `owner.name` or `owner[i]` names, in the owner's type or its base types. */
export function memberOf(frame: Frame, node: Ast, owner: Value): Member {
  const name = node.kind === "ElementAccess" ? INDEX : node.property.text;
  const known: string[] = [];
  for (let shape = shapeOf(frame, owner.type); shape; shape = shapeOf(frame, shape.base ?? "")) {
    if (Object.hasOwn(shape.members, name)) {
      const member = shape.members[name]!;
      // A `refusal` says why the member is unavailable in this model.
      if (member.refusal === undefined) return member;
      return frame.file.fail(node, `${frame.file.source(node)} ${member.refusal}`);
    }
    known.push(...Object.keys(shape.members));
  }
  const typeName = shownType(owner.type).replace("typeof ", "");
  if (name === INDEX) return frame.file.fail(node, `${typeName} is not a list`);
  const advice = missingMemberAdvice(frame, owner.type, name, known);
  return frame.file.fail(node, `${typeName} has no ${name}${advice}`);
}

/** The suffix for the error that `type` has no member `name`. `known` lists the members that it has. */
function missingMemberAdvice(frame: Frame, type: string, name: string, known: string[]): string {
  const isSet = known.includes("isEmpty") && known.includes("add");
  const isListMember = /^(push|remove|includes|length)$/.test(name);
  if (isSet && isListMember) return "; a set has add, delete, has and count()";
  const isIterable = shapeOf(frame, type)?.each !== undefined;
  const collectionAdvice = isIterable ? adviceFor(FOR_MEMBERS, name) : "";
  return collectionAdvice || meantName(name, known);
}

/** Replaces the placeholders of a template. Checked steps also test that `%1` is below the member's `bound`, if any. */
export function fill(
  frame: Frame,
  node: Ast,
  template: string,
  owner: Value,
  argumentCodes: readonly string[],
  { row, bound }: Pick<Member, "row" | "bound"> = {},
): string {
  return template.replace(/%([@\d])/g, (_, placeholder: string) => {
    if (placeholder === "0") return owner.code;
    if (placeholder === "@") return rowAddress(owner, row!);
    const argument = argumentCodes[Number(placeholder) - 1]!;
    if (placeholder !== "1" || bound === undefined) return argument;
    // This is `%1` of a member with a bound, so it is an index. `checkedIndex` adds the test, in checked steps only.
    const isWrite = isChanged(frame, node.kind === "Call" ? node.expression : node);
    return checkedIndex(frame, node, argument, {
      bound: withOwner(bound, owner),
      isWrite,
      what: "the index of ",
    });
  });
}

const withOwner = (template: string, owner: Value): string =>
  template.replaceAll("%0", () => owner.code);

/**
 * Code for the address of the owner's row. If the owner is a variable that is never reassigned, the address is computed
 * only once: this function records it in the variable's `rows`, for which `block` in statements.ts then declares
 * `const VARIABLE$ROW = address` next to the variable.
 */
function rowAddress(owner: Value, row: NonNullable<Member["row"]>): string {
  const address = withOwner(row.address, owner);
  if (owner.local?.isFixed !== true) return address;
  owner.local.rows.set(row.name, address);
  return `${owner.code}$${row.name}`;
}

/** The template that reads a member: its `get`, in which checked steps may wrap the owner (`%0`) in a runtime check. */
export function getterOf(frame: Frame, node: Ast, { get, checkedSelf }: Member): string {
  if (!frame.checksIndexes || checkedSelf === undefined) return get;
  // `checkedSelf` is the template of that check. Fill in its `%p`, the location to report, and put it in place of `%0`.
  return get.replace("%0", () => checkedSelf.replace("%p", () => placeCode(frame, node)));
}

/**
 * Lowers the reading of a property or the call of a method.
 * @param operands the owner, then the arguments. The generated code runs their side effects once, and in this order.
 */
export function apply(frame: Frame, node: Ast, member: Member, operands: readonly Value[]): Value {
  const template = getterOf(frame, node, member);
  // The bound may use an operand too. It counts even in unchecked steps, so that both kinds get the same temporaries.
  const allUses = template + (member.bound ?? "");
  // `inOrder` may move operands into temporaries. It appends the assignments here, and `after` puts them first.
  const assignments: string[] = [];
  const [owner, ...args] = inOrder(frame, node, allUses, operands, assignments);
  const argumentCodes = args.map((each) => each.code);
  const code = fill(frame, node, template, owner!, argumentCodes, member);
  const hasSideEffects = operands.some(({ acts }) => acts);
  return after(assignments, { code, type: member.type, acts: hasSideEffects });
}

/** Lowers the arguments of a call, converting each to its parameter's type. */
export function argumentsOf(
  frame: Frame,
  call: Ast,
  parameters: readonly Argument[],
  nodes = call.args,
): Value[] {
  const { file } = frame;
  const list = parameters.map(({ name, type }) => `${name}: ${shownType(type)}`).join(", ");
  const failUsage = (): never => file.fail(call, `${file.source(call.expression)} takes (${list})`);
  if (nodes.length > parameters.length) failUsage();
  return lowerEach(frame, parameters, ({ name, type, otherwise: defaultCode }, index) => {
    const node = nodes[index];
    if (node === undefined) return { code: defaultCode ?? failUsage(), type };
    const value = valueOf(frame, node);
    // INDEX_PARAMETER is the name of a parameter that is an index into a list.
    const isIndex = name === INDEX_PARAMETER && type === "u32";
    const code = isIndex ? indexCode(frame, node, value) : convert(frame, node, value, type);
    return { code, type, acts: value.acts === true };
  });
}
