/**
 * Generates the calls from the engine to the handlers in steps. For example, a ping is dispatched
 * to `onPing`. Also checks the signatures of handlers and hooks, and generates the code that starts a node.
 * vocabulary/shapes.ts explains the placeholders, such as `%0`, in the code templates.
 *
 * `frame.words` is the model's vocabulary. Its `letters` are the messages and timers, and its `laws` the names of the
 * invariants. `c$` is the context, which the lowering adds to each function as its first parameter.
 */
import { dirname } from "node:path";
import { meantName } from "../../../shared/check.js";
import { capitalised } from "../../../shared/capital.js";
import { relativePath } from "../../../shared/paths.js";
import { HOOKS, START_NODE, hasExport, hasHook } from "../hooks.js";
import { attempt, convert, fits, shownType, type Frame } from "./frame.js";
import type { Value } from "./values.js";
import { hidesContext, resultOf } from "./functions.js";
import { makeNode, type Ast } from "./syntax.js";
import { read } from "./variables.js";

/**
 * Generates a call to a function that the file declares, imports or re-exports. The function may omit trailing
 * parameters.
 * @param results the allowed return types, separated by spaces. Error messages show the first.
 * @param takes its parameters, as "name: Type". The call passes variables of these names.
 * @returns the call and the function's declaration (`node`), whose kind is "Missing" after an error
 */
export function engineCall(
  frame: Frame,
  name: string,
  results: string,
  takes: readonly string[],
): Call {
  const failed = {
    code: "",
    type: results.split(" ")[0]!,
    node: makeNode({ range: { start: 0, end: 0 } }, "Missing"),
  };
  return attempt(frame, () => checkedCall(frame, name, results, takes)) ?? failed;
}
type Call = Value & { readonly node: Ast };

function checkedCall(frame: Frame, name: string, results: string, takes: readonly string[]): Call {
  const { file } = frame;
  const signature = `${name}(${takes.join(", ")}): ${shownType(results.split(" ")[0]!)}`;
  const found = file.find(name) ?? file.fail(null, `must have a function ${signature}`);
  const failSignature = (): never => found.file.fail(found.node.name, `must be ${signature}`);
  // The function must be one whose context parameter the lowering adds (`hidesContext`).
  if (found.node.kind !== "FunctionDeclaration" || !hidesContext(found)) failSignature();
  const argumentCodes = found.node.parameters.map((each, index) => {
    const [variable = "", passedType = ""] = takes[index]?.split(": ") ?? failSignature();
    const type = found.file.parameterType(each);
    // A handler may narrow its node parameter to a group type.
    const isCompatible =
      passedType === "Node" ? fits(frame, type, passedType) : fits(frame, passedType, type);
    return isCompatible ? `, ${variable}` : failSignature();
  });
  const returned = resultOf(frame, found);
  const { type } = returned;
  const result =
    results.split(" ").find((each) => each === "void" || fits(frame, type, each)) ??
    failSignature();
  // A function of another file is imported under a name of its own.
  const localName = found.file === file ? name : `${name}$`;
  const from = relativePath(dirname(file.path), found.file.path).slice(0, -".ts".length);
  if (localName !== name)
    frame.functions.set(
      localName,
      `import { ${found.node.name.text} as ${localName} } from "./${from}";`,
    );
  const value = read(frame, `${localName}(c$${argumentCodes.join("")})`, returned);
  return {
    code:
      result === "void"
        ? value.code
        : convert({ ...frame, file: found.file }, found.node.name, value, result),
    type: result,
    node: found.node,
  };
}

/**
 * Rejects misspelt handlers such as `onTrun`, which would never be called, and an invariant or
 * `onTurn` with the wrong parameters.
 */
export function checkHandlers(frame: Frame): void {
  const { file, words } = frame;
  const { measuredAs, plainRumor } = words.model;
  const isMeasuredOrPlainRumor = measuredAs !== undefined || plainRumor === true;
  if (!isMeasuredOrPlainRumor) return;
  const handlerNames = [
    "turn",
    ...(plainRumor === true ? [] : ["start"]),
    "message",
    ...words.letters.map(({ name }) => name),
  ].map((name) => `on${capitalised(name)}`);
  const exportedFunctions = file.statements.filter(
    (each) => each.kind === "FunctionDeclaration" && file.source(each).startsWith("export"),
  );
  for (const node of exportedFunctions) {
    const name = node.name.text;
    if (/^on[A-Z]/.test(name) && !handlerNames.includes(name)) {
      const text = `${name} does not match any message or timer in the model${meantName(name, handlerNames)}`;
      attempt(frame, () => file.fail(node.name, text));
    }
  }
  // The functions that the engine calls with a node, each as [name, allowed return types].
  const invariants = words.laws.map((name) => [name, "bool u32"]);
  const nodeFunctions = [...(file.find("onTurn") ? [["onTurn", "void"]] : []), ...invariants];
  for (const [name = "", result = ""] of nodeFunctions) {
    const { node } = engineCall(frame, name, result, ["node: Node"]);
    const isExported = file.statements.includes(node) && file.source(node).startsWith("export");
    if (node.kind !== "Missing" && (!isExported || node.parameters.length === 0)) {
      attempt(frame, () => file.fail(null, `must export the function ${name}(node: Node)`));
    }
  }
}

/**
 * Rejects a hook with the wrong parameters, or one that is never called because the steps have
 * their own loop.
 * @param code the lowered steps
 */
export function checkHooks(frame: Frame, code: string): void {
  const { file, words } = frame;
  for (const [name, { loop, result, takes }] of Object.entries(HOOKS)) {
    if (!hasHook(code, name, words.laws)) continue;
    const { node } = engineCall(frame, name, result, takes);
    if (node.kind !== "Missing" && node.parameters.length < takes.length)
      file.fail(null, `must have a function ${name}(${takes.join(", ")}): ${result}`);
    if (hasExport(code, loop))
      file.fail(null, `${name} is never called, because the steps have their own ${loop}`);
  }
}

/**
 * Generates the function with which the engine starts all nodes of a batch before it calls a batch hook. `onStart` is
 * rejected with `handleMessages`: message batches depend on the worker count, and so would the order of its sends.
 * @returns the source of the function that starts a node, or "" if none is needed
 */
export function startNodeText(frame: Frame, has: (hook: keyof typeof HOOKS) => boolean): string {
  const { file } = frame;
  const begin = has("handleMessages") || has("handleTurns") ? startStatement(frame, "node") : "";
  if (begin === "") return "";
  const onStart = file.find("onStart");
  if (onStart !== undefined && has("handleMessages"))
    onStart.file.fail(onStart.node.name, "onStart and handleMessages cannot be used together");
  return `export function ${START_NODE}(c$: u32, node: u32): void {${begin} }\n`;
}

/** The `startedAt` member (the tick at which a node started), if the model needs it. Requires `measuredAs`. */
export function startedAt({ file, words }: Frame) {
  const isNeeded =
    words.letters.some(({ isTimer }) => isTimer) ||
    file.find("onStart") !== undefined ||
    "restart$" in words.functions;
  if (!isNeeded || words.model.measuredAs === undefined) return undefined;
  return (
    words.shapes["Node"]!.members["startedAt"] ??
    file.fail(
      null,
      "onStart has nothing to start: a model with `bitRounds` and no `node` has no state",
    )
  );
}

/**
 * Generates the statement that starts a node on its first turn or message, including after a restart.
 * @param nodeVariable the name of the variable that holds the node in the generated code
 * @returns "" if nodes need no initialisation
 */
export function startStatement(frame: Frame, nodeVariable: string): string {
  // The templates that read and write `startedAt`. Their node (`%0`) and new value (`%v`) are filled in below.
  const { get, set } = startedAt(frame) ?? {};
  if (get === undefined) return "";
  const onStart =
    frame.file.find("onStart") && engineCall(frame, "onStart", "void", ["node: Node"]).code;
  const restart = "restart$" in frame.words.functions ? "restart$(c$, node); " : "";
  // `startedAt` is null (0xffffffff) until the node has started.
  // Call isUp first: under churn, that call is what clears the state of a restarted node.
  const body = `if ($isUp(c$, node) == 1 && ${get} == 0xffffffff) { ${set}; ${restart}${onStart ?? ""}; }`;
  const filled = body.replaceAll("%0", "node").replace("%v", () => "$getU32(c$, $TICK)");
  frame.functions.set("begin$", `function begin$(c$: u32, node: u32): void { ${filled} }`);
  return ` begin$(c$, ${nodeVariable});`;
}

/**
 * Generates `deliver$`, which dispatches a message or timer to its handler. Unless a timer is listed in `whileDown`, it
 * has no effect at a node that is down, or that has restarted since it set the timer.
 */
export function deliverText(frame: Frame): string {
  const nodeStartedAt = startedAt(frame)?.get.replace("%0", "node");
  const cases = frame.words.letters.map(
    ({ name, kind, shape, needsUp, startedAt: timerStartedAt }) => {
      const notRestarted =
        timerStartedAt === undefined ? "" : ` && ${nodeStartedAt} == ${timerStartedAt}`;
      const { code } = engineCall(frame, `on${capitalised(name)}`, "void", [
        "node: Node",
        `m: ${shape}`,
      ]);
      return `if (kind == ${kind}) { ${needsUp ? `if ($isUp(c$, node) == 1${notRestarted}) ` : ""}${code}; }`;
    },
  );
  const body = `const kind = $messageKind(m);\n  ${cases.join("\n  else ")}`;
  return `function deliver$(c$: u32, node: u32, m: u32): void {\n  ${body}\n}`;
}
