/**
 * Generates `measure` for a model with `measuredAs`. It loops over a shard's live nodes and accumulates into cells (f64
 * counters), which are declared in src/protocols/shared/offered.ts and measured.ts. Per node it records the standard
 * measures that `measuredAs` selects, the model's gauges, and its `until` conditions.
 */
import type { Model } from "../../../protocols/model.js";
import { ASKED } from "../../../protocols/shared/conditions.js";
import { isGathered, sampleName } from "../../../protocols/shared/gathered.js";
import { withWarning } from "./checks.js";
import { convert, type Frame } from "./frame.js";
import { startStatement, engineCall, startedAt } from "./handlers.js";

/** Code before the loop over the nodes that are up, within it, and after it. */
type Parts = readonly [before: string, each: string, after: string];

const addToCell = (cell: number, amount = "1.0"): string => `$addCell(c$, ${cell}, ${amount});`;

/** The code for the standard measures. Cell 0 counts the informed nodes of a rumor, and all live nodes for "own". */
function measuredAsParts(frame: Frame, sort: NonNullable<Model["measuredAs"]>): Parts {
  const { shapes } = frame.words;
  const setting = (name: string): string => shapes["settings"]!.members[name]!.get;
  const call = (name: string, result: string, ...takes: string[]): string =>
    engineCall(frame, name, result, ["node: Node", ...takes]).code;
  switch (sort) {
    case "rumor":
      return ["", `if ($since(c$, node) != 0) ${addToCell(0)}`, ""];
    case "own":
      return ["", addToCell(0), ""];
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
      // A restarted node's state is all zeros until onStart, so its verdicts are ignored until then.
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

/** The statement that stores a node's value of a gauge, for statistics that need all values (see `isGathered`). */
function setSample({ words }: Frame, gauge: string, value: string): string {
  const { set } = words.shapes["Node"]!.members[sampleName(gauge)]!;
  return `${set!.replaceAll("%0", "node").replace("%v", () => value)};`;
}

/** Resets the per-node gauge samples to NaN, so that nodes that are down contribute no value. */
function clearedSamples(frame: Frame, { gauges = {} }: Model): string {
  const clears = Object.entries(gauges).flatMap(([name, gaugeSpec]) =>
    typeof gaugeSpec !== "string" && isGathered(gaugeSpec.of) ? setSample(frame, name, "NaN") : [],
  );
  if (clears.length === 0) return "";
  return `for (let node = $getU32(c$, $FIRST); node < end$$; node++) { ${clears.join(" ")} }`;
}

/** Statements that count, for each `until` condition, the nodes that satisfy it. Cell ASKED counts live nodes. */
function conditionParts(frame: Frame, { until = {} }: Model): string[] {
  const cells = frame.words.numbered.cell;
  const parts = Object.keys(until)
    .filter((name) => cells.includes(name))
    .map((name) => {
      const { code } = engineCall(frame, name, "bool", ["node: Node"]);
      return `if (${code}) ${addToCell(cells.indexOf(name))}`;
    });
  return cells.includes(ASKED) ? [addToCell(cells.indexOf(ASKED)), ...parts] : parts;
}

/** The header of a loop over the shard's nodes that are up. */
const EACH_UP =
  "for (let node = $nextUp(c$, $getU32(c$, $FIRST), end$$); node < end$$; node = $nextUp(c$, node + 1, end$$))";

/**
 * Generates code that starts all nodes before a measure reads their state. Until `onStart` runs, a node's state is all
 * zeros, so the nodes would seem to agree. The code runs in `measure`, and in a generated `start`, whose messages the
 * engine sends.
 * @returns the generated start functions, and the call to insert in `measure`
 */
function startParts(frame: Frame, model: Model): readonly [functions: string, call: string] {
  const { measuredAs, gauges, until } = model;
  const readsState =
    frame.words.hasInvariants ||
    measuredAs === "election" ||
    measuredAs === "estimate" ||
    Object.keys({ ...gauges, ...until }).length > 0;
  // If this very file exports a `start`, the engine calls that one, and a generated one would clash with it.
  const userStart = frame.file.find("start");
  const isStartExported =
    userStart !== undefined && userStart.file.source(userStart.node).startsWith("export");
  const exportsOwnStart = isStartExported && userStart.file === frame.file;
  if (!readsState || exportsOwnStart) return ["", ""];
  const startCode = frame.file.find("onStart") === undefined ? "" : startStatement(frame, "node");
  const informOrigin =
    measuredAs === "rumor"
      ? "if ($getU32(c$, $ORIGIN) >= $getU32(c$, $FIRST) && $getU32(c$, $ORIGIN) < $getU32(c$, $END)) $informOrigin(c$);"
      : "";
  if (startCode === "" && informOrigin === "") return ["", ""];
  const functions = `function beginAll$(c$: u32): void {
  ${startCode && `const end$$ = $getU32(c$, $END); ${EACH_UP}${startCode}`}
}
function start$(c$: u32): void { ${informOrigin} beginAll$(c$); }
export { start$ as start };
`;
  return [functions, "beginAll$(c$); "];
}

/** Statements that record each gauge for one node: as a per-node sample, or in a sum, minimum or maximum. */
function gaugeParts(frame: Frame, { gauges = {} }: Model): string[] {
  const cells = frame.words.numbered.cell;
  const parts = Object.entries(gauges).map(([name, gaugeSpec]) => {
    const { node, ...value } = engineCall(frame, name, "f64 bool", ["node: Node"]);
    const code =
      value.type === "bool" ? `(${value.code} ? 1.0 : 0.0)` : convert(frame, node, value, "f64");
    // A gauge's `of` names the statistic over all nodes that it reports.
    const statistic = typeof gaugeSpec === "string" ? undefined : gaugeSpec.of;
    if (isGathered(statistic)) return setSample(frame, name, code);
    if (statistic !== "min" && statistic !== "max") return addToCell(cells.indexOf(name), code);
    const found = frame.file.find(name);
    const checked = found
      ? withWarning({ ...frame, file: found.file }, found.node.name, "extreme", code)
      : code;
    return `$${statistic === "min" ? "lower" : "raise"}Cell(c$, ${cells.indexOf(name)}, ${checked});`;
  });
  return cells.includes("upNodes") ? [addToCell(cells.indexOf("upNodes")), ...parts] : parts;
}

/** The source of `measure`, or "" if the model needs no generated one, as when only informed nodes are counted. */
export function measureText(top: Frame): string {
  const frame = { ...top, result: "void" };
  // `numbered.cell` lists the names of the model's cells, in the order of their numbers.
  const { model, numbered } = frame.words;
  const onStart = frame.file.find("onStart");
  if (frame.words.hasInvariants && numbered.cell.length === 0)
    onStart?.file.fail(
      onStart.node.name,
      "`always` would be checked before onStart has run: add a gauge or a condition, which starts all nodes at time 0",
    );
  if (model.measuredAs === undefined || numbered.cell.length === 0) return "";
  const userMeasure = frame.file.find("measure");
  userMeasure?.file.fail(
    userMeasure.node.name,
    "a model with measuredAs cannot define measure(): use counts and gauges",
  );
  const [before, each, after] = measuredAsParts(frame, model.measuredAs);
  const [functions, startCode] = startParts(frame, model);
  return `${functions}export function measure(c$: u32): void {
  ${startCode}addTallies$(c$); ${before}
  const end$$ = $getU32(c$, $END); ${clearedSamples(frame, model)}
  ${EACH_UP} {
    ${[each, ...gaugeParts(frame, model), ...conditionParts(frame, model)].join("\n    ")}
  }
  ${after}
}
`;
}
