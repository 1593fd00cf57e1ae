/** Writes `measure` for a model with `measuredAs`. The cells are those of src/protocols/shared/offered.ts and measured.ts. */
import type { Model } from "../../../protocols/model.js";
import { convert, type Frame } from "./frame.js";
import { engineCall, startedAt } from "./handlers.js";

/** Code before the loop over the nodes that are up, within it, and after it. */
type Parts = readonly [before: string, each: string, after: string];

const add = (cell: number, amount = "1.0"): string => `$addCell(c$, ${cell}, ${amount});`;

function offeredParts(frame: Frame, sort: NonNullable<Model["measuredAs"]>): Parts {
  const { shapes } = frame.words;
  const setting = (name: string): string => shapes["settings"]!.members[name]!.get;
  const call = (name: string, result: string, ...takes: string[]): string =>
    engineCall(frame, name, result, ["node: Node", ...takes]).code;
  switch (sort) {
    case "rumor":
      return ["", `if ($since(c$, node) != 0) ${add(0)}`, ""];
    case "own":
      return ["", add(0), ""];
    case "estimate":
      return [
        `const truth$$ = ${engineCall(frame, "truth", "f64", []).code};`,
        `$noteEstimate(c$, ${call("estimateOf", "f64")}, truth$$, ${setting("tolerance")});`,
        "",
      ];
    case "election":
      return ["", `$noteFollower(c$, node, ${call("leaderOf", "Node?")});`, ""];
    case "detector": {
      const verdicts = shapes["Node"]!.members["lastVerdicts"]!.get.replace("%0", "node");
      // Until its onStart, a node that has restarted has only zeros. It believes nothing.
      const started = startedAt(frame)?.get.replace("%0", "node");
      const hasStarted = started === undefined ? "" : `${started} != 0xffffffff && `;
      const isDown = hasStarted + call("believesDown", "bool", "subject: Subject");
      return [
        `const subjects$$ = ${setting("subjects")}; $forgetBelievers(c$, subjects$$);`,
        "for (let subject: u32 = 0; subject < subjects$$; subject++) " +
          `$noteVerdict(c$, subjects$$, node, subject, ${verdicts}, ${isDown});`,
        "$measureBeliefs(c$, subjects$$);",
      ];
    }
  }
}

function gaugeParts(frame: Frame, { gauges = {} }: Model): string[] {
  const cells = frame.words.numbered.cell;
  const parts = Object.entries(gauges).map(([name, given]) => {
    const { node, ...value } = engineCall(frame, name, "f64 bool", ["node: Node"]);
    const code =
      value.type === "bool" ? `(${value.code} ? 1.0 : 0.0)` : convert(frame, node, value, "f64");
    const of = typeof given === "string" ? undefined : given.of;
    return `$${of === "min" ? "lower" : of === "max" ? "raise" : "add"}Cell(c$, ${cells.indexOf(name)}, ${code});`;
  });
  return cells.includes("upNodes") ? [add(cells.indexOf("upNodes")), ...parts] : parts;
}

/** "" for a model whose trials are measured by their informed nodes alone. */
export function measureText(top: Frame): string {
  const frame = { ...top, result: "void" };
  const { model, numbered } = frame.words;
  if (model.measuredAs === undefined || numbered.cell.length === 0) return "";
  const own = frame.file.find("measure");
  own?.file.fail(
    own.node.name,
    "a model with measuredAs has no function measure: use counts and gauges",
  );
  const [before, each, after] = offeredParts(frame, model.measuredAs);
  return `export function measure(c$: u32): void {
  addTallies$(c$); ${before}
  const end$$ = $getU32(c$, $END);
  for (let node = $nextUp(c$, $getU32(c$, $FIRST), end$$); node < end$$; node = $nextUp(c$, node + 1, end$$)) {
    ${[each, ...gaugeParts(frame, model)].join("\n    ")}
  }
  ${after}
}
`;
}
