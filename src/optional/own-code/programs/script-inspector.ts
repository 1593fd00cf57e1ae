/**
 * Looks into TypeScript nodes without affecting the trial. It runs two kinds of the user's code:
 * - A view function, which a node's `start` returns. Its result, the view, is the state that the node exposes.
 * - A property (also called a law): a condition on the views, which the node's definition (its default export) lists.
 */
import type { NodeBundle } from "../../../protocols/program.js";
import { TrialFailure } from "../../../shared/errors.js";
import { US_PER_MS } from "../../../shared/units.js";
import { loadAlone } from "../nodes/alone.js";
import { idleWorld } from "../nodes/idle-world.js";
import type { NodeDefinition } from "../nodes/definition.js";
import { running } from "../nodes/loop.js";
import { NO_VIEW, type NodeProcess } from "../nodes/node-process.js";
import { describeThrown } from "../nodes/stack.js";
import type { World } from "../nodes/world.js";
import { CALL } from "./deadline.js";
import type { RunnerParts } from "./runner.js";
import { stateText } from "./state-text.js";

export class ScriptInspector {
  readonly #parts: RunnerParts;
  readonly #processes: readonly (NodeProcess | undefined)[];
  /** A `World` is a process's link to the simulator. Inspected code gets this one, which drops packets and timers. */
  readonly #idleWorld: World;
  /** The nodes that have started at least once. */
  readonly #started = new Set<number>();
  /** The nodes that were seen running without a view function, and whether any was seen with one. */
  readonly #viewless = new Set<number>();
  #hasSeenView = false;
  /** Cached views, shared by all properties in a step unless a node runs or ends in between. */
  #cached: { readonly tick: number; readonly views: readonly unknown[] } | undefined;
  /** A separate copy of the node's code, outside the cluster, in which properties are evaluated. */
  #propertyProcess: NodeProcess | undefined;

  /** @param processes the runner's live list, with undefined for a node that is down */
  constructor(parts: RunnerParts, world: World, processes: readonly (NodeProcess | undefined)[]) {
    this.#parts = parts;
    this.#processes = processes;
    // `running()` is the event loop whose code is running now.
    const isInProperty = (): boolean => running() === this.#propertyProcess?.loop;
    this.#idleWorld = {
      ...idleWorld(world),
      // Properties run as node 0, but must not see that node's clock skew.
      skewMs: (node) => (isInProperty() ? 0 : world.skewMs(node)),
      setting: (name, otherwise) => world.setting(name, otherwise),
      noteRefusal: (message) => world.noteRefusal(message),
      print: (text) => world.print(isInProperty() ? `in a property: ${text}` : text),
    };
  }

  noteStart(node: number): void {
    this.#started.add(node);
  }

  /** Call this whenever a node has run or ended. */
  invalidateViews(): void {
    this.#cached = undefined;
  }

  /** The node definition, from a separate copy of the modules that does not run as a node. */
  definition(): NodeDefinition {
    return this.#loadPropertyProcess().definition!;
  }

  /** Each node's view: undefined while the node is down or starting, and null if it has none. */
  views(): readonly unknown[] {
    const { tick } = this.#parts.engine;
    if (this.#cached?.tick === tick) return this.#cached.views;
    const views = this.#processes.map((_, node) => this.readState(node, orNull));
    this.#cached = { tick, views };
    if (!this.#hasSeenView) this.#noteViewFunctions();
    return views;
  }

  #noteViewFunctions(): void {
    for (const [node, nodeProcess] of this.#processes.entries()) {
      if (nodeProcess?.view === NO_VIEW) this.#viewless.add(node);
      else if (nodeProcess?.view !== undefined) this.#hasSeenView = true;
    }
  }

  /**
   * Evaluates a property or a gauge on a copy of the views. Nodes need no view if it only counts them, or if they have
   * different roles or versions, of which another has a view.
   * @throws TrialFailure if it reads a view although no node has one, because it would then hold for any state
   */
  evaluateOn<T>(views: readonly unknown[], test: (views: unknown[]) => T, name: () => string): T {
    const { plan, program } = this.#parts.engine;
    const haveNoViews =
      !this.#hasSeenView && this.#viewless.size === plan.nodes && program.mixed === undefined;
    if (!haveNoViews) return this.evaluate(() => test([...views]), name);
    let hasReadView = false;
    const watched = new Proxy([...views], {
      get(target, key) {
        hasReadView ||= typeof key === "string" && /^\d+$/.test(key);
        return Reflect.get(target, key) as unknown;
      },
    });
    const result = this.evaluate(() => test(watched), name);
    if (!hasReadView) return result;
    throw new TrialFailure(
      `${name()} reads the nodes' views, but start() returns none; return a function such as () => state`,
    );
  }

  /** True while some node is up, but has no view function yet because its `start` has not returned. */
  isAnyStarting(): boolean {
    return this.#processes.some(
      (nodeProcess) => nodeProcess !== undefined && nodeProcess.view === undefined,
    );
  }

  /** Each node's view as text; null for a node that is down. */
  stateTexts(): (string | null)[] {
    return this.#processes.map((nodeProcess, node) => {
      const isUp = nodeProcess !== undefined;
      if (isUp) return this.readState(node, stateText) ?? "(still in start)";
      if (!this.#started.has(node)) return "(not started yet)";
      return null;
    });
  }

  /** Passes a node's view to `read`, without affecting the trial. Returns undefined while the node is down or starting. */
  readState<T>(node: number, read: (view: unknown) => T): T | undefined {
    const nodeProcess = this.#processes[node];
    const viewFunction = nodeProcess?.view;
    if (viewFunction === undefined) return undefined;
    return this.#observe(nodeProcess!, () => read(rejectPromise(viewFunction())), node);
  }

  /** Runs code of the definition, such as a property. It sees the simulated time, and has no effect on the trial. */
  evaluate<T>(read: () => T, propertyName?: () => string): T {
    return this.#observe(this.#loadPropertyProcess(), read, undefined, propertyName);
  }

  /** The bundle (the compiled script) whose code is running, either as a node or to evaluate a property. */
  runningBundle(): NodeBundle {
    const nodeProcess = this.#processes[running().id];
    // The process for properties has the id 0 too, so the id alone does not identify a node.
    if (nodeProcess?.loop === running()) return nodeProcess.bundle;
    return this.#propertyProcess!.bundle;
  }

  #loadPropertyProcess(): NodeProcess {
    const { engine } = this.#parts;
    if (this.#propertyProcess !== undefined) return this.#propertyProcess;
    // Loading runs the user's code, so record a call for the watchdog that detects hangs. Properties run as node 0.
    engine.openCall(0, CALL.law);
    this.#propertyProcess = loadAlone(
      engine.program.module as NodeBundle,
      engine.plan.nodes,
      this.#idleWorld.patches,
    );
    engine.closeCall();
    return this.#propertyProcess;
  }

  /**
   * Runs `read` on a process's event loop, with the idle world.
   * @param node the node whose view is read; undefined for a property
   * @param propertyName names the property in an error
   * @throws TrialFailure when `read` throws
   */
  #observe<T>(
    { loop, bundle }: NodeProcess,
    read: () => T,
    node: number | undefined,
    propertyName?: () => string,
  ): T {
    const { engine, calls } = this.#parts;
    const isProperty = node === undefined;
    // Attribute any output to this node. No message is being delivered, so the node is also the sender.
    calls.open(loop.id, loop.id);
    engine.openCall(loop.id, isProperty ? CALL.law : CALL.view);
    try {
      return loop.observe(this.#idleWorld, read);
    } catch (error) {
      const what = isProperty ? (propertyName?.() ?? "a property") : `the view of node ${node}`;
      const when = `after ${engine.now / US_PER_MS} ms (seed ${engine.seed})`;
      throw new TrialFailure(`${what} throws ${when}: ${describeThrown(bundle, error).cause}`);
    } finally {
      calls.endLine();
      engine.closeCall();
    }
  }
}

const orNull = (view: unknown): unknown => view ?? null;

/** Rejects a promise as a view: a property would find none of its fields, and might hold for any state. */
function rejectPromise(view: unknown): unknown {
  if (view instanceof Promise)
    throw new TypeError(
      "a view must not be a promise; remove async from the function that returns it",
    );
  return view;
}
