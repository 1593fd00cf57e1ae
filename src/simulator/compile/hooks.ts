/**
 * Hooks are optional functions that steps may export. They are listed in the order in which the engine calls them: once
 * for each shard and tick, or for each batch. Each belongs to one of the engine's two loops, and is unavailable to
 * steps that replace that loop.
 */
export const HOOKS = {
  beforeMessages: { loop: "receive", result: "void", takes: [] },
  previewMessages: { loop: "receive", result: "void", takes: ["batch: MessageBatch"] },
  handleMessages: { loop: "receive", result: "void", takes: ["batch: MessageBatch"] },
  afterMessages: { loop: "receive", result: "void", takes: [] },
  eachTick: { loop: "act", result: "void", takes: [] },
  hasTurns: { loop: "act", result: "bool", takes: [] },
  handleTurns: { loop: "act", result: "void", takes: ["batch: TurnBatch"] },
  afterTurns: { loop: "act", result: "void", takes: [] },
} as const;

/** The generated function that starts each node of a batch, in models whose nodes need initialising. */
export const START_NODE = "startNode$";

/** Whether the source exports or re-exports a function of this name. */
export function hasExport(text: string, name: string): boolean {
  return new RegExp(`(^|[;}] )export (function ${name}\\s*\\(|{[^}]*\\b${name}\\s*[,}])`, "m").test(
    text,
  );
}

/**
 * Whether the steps define a hook. A function that they call themselves, or that is an invariant,
 * is not a hook: steps that predate the hooks may use the same names.
 * @param text the portable source of the steps, including the generated calls to gauges and conditions
 * @param laws the names of the protocol's invariants
 */
export function hasHook(text: string, name: string, laws: readonly string[]): boolean {
  const code = text.replace(/\/\*[^]*?\*\/|\/\/.*/g, "");
  const isCalled = new RegExp(`(?<![\\w$.]|function )${name}\\$?\\(`).test(code);
  return hasExport(text, name) && !isCalled && !laws.includes(name);
}
