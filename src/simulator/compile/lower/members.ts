/** Lowers member accesses: looks the member up, and fills in its code template (see vocabulary/shapes.ts). */
import { meantName } from "../../../shared/check.js";
import { INDEX, PLACE, type Argument, type Member } from "../vocabulary/shapes.js";
import { FOR_MEMBERS, adviceFor } from "./advice.js";
import { checkedIndex, placeCode } from "./checks.js";
import { convert, lowerEach, indexCode, isChanged, shapeOf, shownType, valueOf } from "./frame.js";
import type { Frame } from "./frame.js";
import type { Value } from "./values.js";
import { after, inOrder } from "./order.js";
import type { Ast } from "./syntax.js";

/** The member that `value.name` or `value[i]` names. */
export function memberOf(frame: Frame, node: Ast, self: Value): Member {
  const name = node.kind === "ElementAccess" ? INDEX : node.property.text;
  const known: string[] = [];
  for (let shape = shapeOf(frame, self.type); shape; shape = shapeOf(frame, shape.base ?? "")) {
    if (Object.hasOwn(shape.members, name)) {
      const member = shape.members[name]!;
      if (member.refusal === undefined) return member;
      return frame.file.fail(node, `${frame.file.source(node)} ${member.refusal}`);
    }
    known.push(...Object.keys(shape.members));
  }
  const owner = shownType(self.type).replace("typeof ", "");
  if (name === INDEX) return frame.file.fail(node, `${owner} is not a list`);
  const advice = missingMemberAdvice(frame, self.type, name, known);
  return frame.file.fail(node, `${owner} has no ${name}${advice}`);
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

/**
 * Substitutes the owner (`self`) for `%0`, the arguments for `%1`, `%2`, …, and the address of the owner's row of
 * state for `%@`. If the member has a `bound`, checked steps test the first argument against it.
 */
export function fill(
  frame: Frame,
  node: Ast,
  template: string,
  self: Value,
  given: readonly string[],
  { row, bound }: Pick<Member, "row" | "bound"> = {},
): string {
  const withSelf = (code: string): string => code.replaceAll("%0", () => self.code);
  return template.replace(/%([@\d])/g, (_, placeholder: string) => {
    if (placeholder === "0") return self.code;
    if (placeholder === "1" && bound !== undefined) {
      const isWrite = isChanged(frame, node.kind === "Call" ? node.expression : node);
      return checkedIndex(frame, node, given[0]!, {
        bound: withSelf(bound),
        isWrite,
        what: "the index of ",
      });
    }
    if (placeholder !== "@") return given[Number(placeholder) - 1]!;
    // `%@` is a row address. For a variable that is never reassigned, it is computed once: registering it in
    // `rows` adds a constant to the variable's declaration.
    if (self.local?.isFixed !== true) return withSelf(row!.address);
    self.local.rows.set(row!.name, withSelf(row!.address));
    return `${self.code}$${row!.name}`;
  });
}

/** The template that reads a member. */
export function getterOf(frame: Frame, node: Ast, { get, checkedSelf }: Member): string {
  if (!frame.checksIndexes || checkedSelf === undefined) return get;
  // In checked steps, `checkedSelf` replaces the owner (`%0`). Its `%p` is the location in the source.
  return get.replace("%0", () => checkedSelf.replace("%p", () => placeCode(frame, node)));
}

/** The value of a member. The owner and the arguments are evaluated once, and in their order. */
export function apply(frame: Frame, node: Ast, member: Member, operands: readonly Value[]): Value {
  const before: string[] = [];
  const template = getterOf(frame, node, member);
  // Only checked steps use the bound, but checked and unchecked steps must get the same temporaries.
  const [self, ...given] = inOrder(frame, node, template + (member.bound ?? ""), operands, before);
  const code = fill(
    frame,
    node,
    template,
    self!,
    given.map((each) => each.code),
    member,
  );
  return after(before, { code, type: member.type, acts: operands.some(({ acts }) => acts) });
}

/** Lowers the arguments of a call, converting each to its parameter's type. */
export function argumentsOf(
  frame: Frame,
  call: Ast,
  takes: readonly Argument[],
  nodes = call.args,
): Value[] {
  const { file } = frame;
  const list = takes.map(({ name, type }) => `${name}: ${shownType(type)}`).join(", ");
  const failUsage = (): never => file.fail(call, `${file.source(call.expression)} takes (${list})`);
  if (nodes.length > takes.length) failUsage();
  return lowerEach(frame, takes, ({ name, type, otherwise: defaultCode }, index) => {
    const node = nodes[index];
    if (node === undefined) return { code: defaultCode ?? failUsage(), type };
    const value = valueOf(frame, node);
    // PLACE is the name of a parameter that is an index into a list.
    const isIndex = name === PLACE && type === "u32";
    const code = isIndex ? indexCode(frame, node, value) : convert(frame, node, value, type);
    return { code, type, acts: value.acts === true };
  });
}
