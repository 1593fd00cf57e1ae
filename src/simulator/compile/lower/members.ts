/** Members of values: finds them in the vocabulary, and fills their templates. */
import { meantName } from "../../../shared/check.js";
import { INDEX, type Argument, type Member } from "../vocabulary/shapes.js";
import {
  checkedIndex,
  convert,
  shapeOf,
  shownType,
  valueOf,
  type Frame,
  type Value,
} from "./frame.js";
import type { Ast } from "./syntax.js";

/** The member that `value.name` or `value[i]` names. */
export function memberOf(frame: Frame, node: Ast, self: Value): Member {
  const name = frame.file.kind(node) === "ElementAccess" ? INDEX : node.property.text;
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
  if (name === INDEX) return frame.file.fail(node, `${owner} is no list`);
  return frame.file.fail(node, `${owner} has no ${name}${meantName(name, known)}`);
}

/** Puts a value and its arguments into a template of one of its members. */
export function fill(
  frame: Frame,
  node: Ast,
  template: string,
  self: Value,
  given: readonly string[],
  { row, bound }: Pick<Member, "row" | "bound"> = {},
): string {
  if (self.acts === true && template.match(/%[0@]/g)?.length !== 1) {
    frame.file.fail(node, "give the result of the call a name first");
  }
  const own = (code: string): string => code.replaceAll("%0", () => self.code);
  return template.replace(/%([@\d])/g, (_, what: string) => {
    if (what === "0") return self.code;
    if (what === "1" && bound !== undefined) {
      return checkedIndex(frame, node, given[0]!, own(bound), "the index of ");
    }
    if (what !== "@") return given[Number(what) - 1]!;
    if (self.local?.isFixed !== true) return own(row!.address);
    self.local.rows.set(row!.name, own(row!.address));
    return `${self.code}$${row!.name}`;
  });
}

/** The arguments of a call, each as the type that is asked for. */
export function argumentsOf(
  frame: Frame,
  call: Ast,
  takes: readonly Argument[],
  nodes = call.args,
): Value[] {
  const { file } = frame;
  const list = takes.map(({ name, type }) => `${name}: ${shownType(type)}`).join(", ");
  const wrong = (): never => file.fail(call, `${file.source(call.expression)} takes (${list})`);
  if (nodes.length > takes.length) wrong();
  return takes.map(({ type, otherwise }, index) => {
    const node = nodes[index];
    if (node === undefined) return { code: otherwise ?? wrong(), type };
    const value = valueOf(frame, node);
    return { code: convert(frame, node, value, type), type, acts: value.acts === true };
  });
}
