/**
 * The clients that run a workload. They send requests to the nodes, and record each request and its outcome as one
 * operation in a history. A client is colocated with its node, so its messages are instant and never lost, but it
 * lives in the host, so it survives a crash. The phases are Maelstrom's:
 * 1. Setup: the nodes answer `init` and `topology`.
 * 2. Load: idle clients send generated requests at random times.
 * 3. Recovery: the clients wait for the faults to end, and then for a further delay.
 * 4. Final requests: each live node gets a last request, such as a read, if the workload has one.
 * 5. Verdict: the workload's checkers judge the history.
 *
 * A workload may be the user's code. The host's `inspector` runs such code outside the nodes.
 */
import { isMapping } from "../../../../shared/json.js";
import * as CONTEXT from "../../../../../assembly/runtime/layout/context.js";
import { BrokenLaw } from "../../../../shared/errors.js";
import { seededStream, type SeededStream } from "../../../../shared/seeded.js";
import { MS_PER_S } from "../../../../shared/units.js";
import { workloadOf } from "../../workloads/all.js";
import type { BuiltInWorkload } from "../../workloads/built-in.js";
import {
  extraFieldIn,
  mistakeIn,
  operationText,
  outcomeOf,
  secondsText,
} from "../../workloads/replies.js";
import { shortened, withArrays, type Body } from "../../workloads/replies.js";
import { failedFinals, FOLLOWS_PROTOCOL, judge, measure } from "../../workloads/verdict.js";
import { measuresOfTime, timedOutMeasures, type Measured } from "../../workloads/verdict.js";
import type { Operation, Workload, WorkloadRequest } from "../../workloads/workload.js";
import { CALL } from "../deadline.js";
import { summarizeSet, type ClientsOutput } from "./clients-output.js";
import { faultsEnd, type FaultsEnd } from "./faults-end.js";
import { ProbeClient } from "./probe-client.js";
import { CELLS, FINAL_TRIES, SETUP_MS, type Load } from "./protocol.js";
import type { ClientHost, ReplySink, Message } from "./server.js";
import { Servers } from "./servers.js";

/** Separate random streams, so that every implementation under test gets the same requests at the same times. */
const STREAM = {
  gaps: 0x636c00,
  clients: 0x636c01,
  requests: 0x636c02,
  servers: 0x636c03,
} as const;
const PROOF_LINES_MAX = 12;
const LINE_CHARS_MAX = 300;

/** An operation that is filled in when it completes. While it is pending, its `end` is NaN. */
type MutableOperation = { -readonly [Key in keyof Operation]: Operation[Key] };

/** The state of a client. Its name in messages is "c1" for client 0. */
interface Client {
  readonly node: number;
  /** The `msg_id` of its last request. */
  lastMsgId: number;
  /** The operation whose reply the client is waiting for. */
  pending?: MutableOperation | undefined;
}

export class Clients implements ReplySink {
  readonly #host: ClientHost;
  /** The run's parameters for the workload. Its durations are in seconds. */
  readonly #load: Load;
  /** The nodes that take requests. */
  readonly #servers: Servers;
  /** Draws the time between two requests. */
  readonly #gapStream: SeededStream;
  /** Draws the idle client that sends the next request. */
  readonly #clientStream: SeededStream;
  readonly #faultsEnd: FaultsEnd;
  readonly #history: MutableOperation[] = [];
  readonly #clients: Client[] = [];
  /** The indexes of the clients without a pending operation. */
  readonly #idle: number[] = [];
  /** Clients that have just finished. They wait a tick, so that checkers see their operations as strictly ordered. */
  readonly #idleFromNextTick: number[] = [];
  /** The types of requests that have succeeded. */
  readonly #succeeded = new Set<string>();
  #workload!: BuiltInWorkload;
  #isBuiltIn = false;
  /** Sends probe reads: extra reads, outside the history, that time the spreading of values. Only some trials do. */
  #probes: ProbeClient | undefined;
  #warning: string | undefined;
  #replies = 0;
  #generate!: ReturnType<Workload["generator"]>;
  /** When the load begins. It moves forward while nodes are still being set up. */
  #beginMs: number;
  #hasBegun = false;
  #nextRequestMs = 0;
  /** The index in the history before which all operations have completed. */
  #firstPending = 0;
  #successes = 0;
  /** How often the final requests have been sent. */
  #finalTries = 0;
  #firstViolation: BrokenLaw | undefined;
  /** undefined until the history has been checked. */
  #output: Omit<ClientsOutput, "workload" | "successes" | "messages"> | undefined;

  constructor(host: ClientHost, load: Load) {
    const { seed, plan } = host.engine;
    this.#host = host;
    this.#load = load;
    this.#gapStream = seededStream(seed, STREAM.gaps);
    this.#clientStream = seededStream(seed, STREAM.clients);
    this.#faultsEnd = faultsEnd(plan.environment);
    this.#beginMs = load.warmup * MS_PER_S;
    this.#servers = new Servers(host, load, this, seededStream(seed, STREAM.servers));
  }

  /**
   * Sends and delivers the requests that are due. Call it in each tick, once per shard (range of nodes).
   * @throws BrokenLaw if a property (a "law") is violated
   */
  act(): void {
    const { engine } = this.#host;
    if (!this.#isJudged && this.#isFirstShard) this.#advance();
    this.#servers.deliver();
    const isLastShard = engine.at(CONTEXT.END) === engine.plan.nodes;
    if (!this.#isJudged && isLastShard) this.#probes?.step(this.#nowMs);
    if (this.#firstViolation !== undefined) throw this.#firstViolation;
  }

  /**
   * Writes the workload's counters ("cells") into the engine's memory, at the end of a step.
   * @throws BrokenLaw if a node has died
   */
  measure(): void {
    const { engine } = this.#host;
    this.#checkAlive();
    if (!this.#isFirstShard) return;
    const cells = new Float64Array(engine.words.buffer, engine.at(CONTEXT.CELLS_AT), CELLS.length);
    cells[CELLS.indexOf("unjudged")] = Number(!this.#isJudged);
    cells[CELLS.indexOf("successes")] = this.#successes;
  }

  /** The event that the host runs on a node's event loop: it hands that node the request that is due. */
  readonly event = (): void => this.#servers.passOn();

  output(): ClientsOutput {
    const reason = "the trial ended before its history was checked; raise --max-rounds";
    return {
      workload: this.#host.engine.program.declared!.workload!.name,
      successes: this.#successes,
      messages: this.#servers.requests + this.#replies,
      warning: this.#warning,
      ...(this.#output ?? { metrics: {}, curves: {}, undecided: { reason } }),
    };
  }

  /**
   * Handles a node's message to a client.
   * @param line the message as printed, if the node is a Maelstrom program that replies on stdout
   */
  reply(node: number, message: Message, line?: string): void {
    const { dest, body } = message;
    // Probes and setup requests have clients of their own. `takesReply` handles a message to those, and returns true.
    if (this.#probes?.takesReply(message) === true) return;
    this.#replies++;
    if (this.#servers.takesReply(node, message, line)) return;
    const clientIndex = Number(dest.slice("c".length)) - 1;
    const client = this.#clients[clientIndex];
    if (client === undefined)
      return this.mistake(node, `sent a message to unknown client ${dest}`, line);
    const id = body["in_reply_to"];
    // Like Maelstrom's clients, ignore messages that are not replies, and late or duplicate replies.
    const isReply = id !== undefined || /^error$|_ok$/.test(String(body["type"]));
    if (!isReply) return;
    const isIdOfRequest = Number.isInteger(id) && Number(id) >= 1 && Number(id) <= client.lastMsgId;
    if (!isIdOfRequest)
      return this.mistake(
        node,
        `sent a reply whose "in_reply_to" is not the msg_id of a request`,
        line,
      );
    const { pending } = client;
    if (pending === undefined || id !== client.lastMsgId) return;
    const { type } = pending.request;
    if (!this.accepts(node, body, type, line)) return;
    pending.reply = withArrays(body, this.#workload.replies[type]!);
    this.#complete(pending, outcomeOf(body));
  }

  /** Checks that a reply has the fields that its request's `type` calls for. If not, records a mistake. */
  accepts(node: number, reply: Body, type: string, line?: string): boolean {
    // A node can answer `topology` in the first tick, before `#workload` is set.
    const fields = this.#hasBegun ? this.#workload.replies[type] : {};
    // Look for extra fields only where Maelstrom would: in a line that a program prints, under a built-in workload.
    const extra = this.#isBuiltIn && line !== undefined ? extraFieldIn(reply, fields) : undefined;
    if (extra !== undefined) this.#warning ??= `warning: Maelstrom would reject a reply: ${extra}`;
    const wrong = mistakeIn(reply, type, fields) ?? (this.#load.strictReplies ? extra : undefined);
    if (wrong !== undefined)
      this.mistake(node, `sent an invalid reply: ${wrong}`, line ?? JSON.stringify(reply));
    return wrong === undefined;
  }

  /** Records that a node broke Maelstrom's protocol. `act` then fails the trial. */
  mistake(node: number, what: string, line?: string): void {
    const proof = line === undefined ? [] : [`the line: ${shortened(line, LINE_CHARS_MAX)}`];
    this.#firstViolation ??= this.#violation(FOLLOWS_PROTOCOL, `node ${node} ${what}`, proof);
  }

  get #isJudged(): boolean {
    return this.#output !== undefined;
  }

  /** The engine's current shard is the nodes from FIRST up to END. */
  get #isFirstShard(): boolean {
    return this.#host.engine.at(CONTEXT.FIRST) === 0;
  }

  /** Rounded to nanoseconds, which removes floating-point noise such as 0.30000000000000004. */
  get #nowMs(): number {
    const { tick, plan } = this.#host.engine;
    return Number((tick * plan.clock.tickMs).toFixed(6));
  }

  get #endMs(): number {
    return this.#beginMs + this.#load.timeLimit * MS_PER_S;
  }

  /** The time by which all faults have ended and TCP has delivered the data that they delayed. */
  get #faultsOverMs(): number {
    return (
      Math.max(this.#faultsEnd.tick, this.#host.heldUntil()) * this.#host.engine.plan.clock.tickMs
    );
  }

  /** The time until the next request: uniformly distributed with a mean of 1 / rate, like Jepsen's `stagger`. */
  #nextGapMs(): number {
    return (2 * MS_PER_S * this.#gapStream.unit()) / this.#load.rate;
  }

  /** Runs the current phase for one tick: setup, load, recovery, final requests or verdict. */
  #advance(): void {
    const { engine } = this.#host;
    if (engine.tick === 0) this.#setUpWorkload();
    const nowMs = this.#nowMs;
    const endMs = this.#endMs;
    const faultsOverMs = this.#faultsOverMs;
    // The clients that finished in the last tick may send again.
    if (this.#idleFromNextTick.length > 0) this.#idle.push(...this.#idleFromNextTick.splice(0));
    this.#expire(nowMs);
    // A node fails the trial if it leaves `init` or `topology` unanswered for `SETUP_MS` after the faults end.
    const overdueIfSentBeforeMs = nowMs - SETUP_MS;
    const noSetupIsPending = this.#servers.checkSetup(overdueIfSentBeforeMs, faultsOverMs);
    if (!this.#hasBegun && !this.#tryBeginLoad(nowMs, faultsOverMs)) return;
    if (nowMs < endMs) return this.#issueDueRequests(nowMs);
    const hasPendingOperations = this.#firstPending < this.#history.length;
    if (noSetupIsPending && !hasPendingOperations)
      this.#advanceAfterLoad(nowMs, Math.max(endMs, faultsOverMs));
  }

  /** Waits out the recovery time, then sends and retries the final requests, and then judges the history. */
  #advanceAfterLoad(nowMs: number, recoveryBeginMs: number): void {
    const { final, clientsPerNode = 1 } = this.#workload;
    if (final === undefined) return this.#judge();
    if (this.#finalTries > 0) return this.#retryFinalsOrJudge();
    if (nowMs < recoveryBeginMs + this.#load.recovery * MS_PER_S) return;
    this.#sendFinals(final, clientsPerNode);
  }

  /** Sends the final request to each live node for the first time, from new clients. */
  #sendFinals(final: WorkloadRequest, clientsPerNode: number): void {
    const { engine } = this.#host;
    this.#finalTries = 1;
    for (let node = 0; node < this.#servers.count; node++) {
      // A node that is permanently down does not have to answer.
      if (engine.kernels.isUpAnywhere(engine.context, node) === 0) continue;
      for (let count = 0; count < clientsPerNode; count++)
        this.#sendRequest(this.#addClient(node), final, { isFinal: true });
    }
  }

  /** @returns the index of the new client */
  #addClient(node: number): number {
    return this.#clients.push({ node, lastMsgId: 0 }) - 1;
  }

  /** Resends the final requests that failed. If there is nothing to resend, checks the history instead. */
  #retryFinalsOrJudge(): void {
    if (this.#workload.finalMayFail === true) return this.#judge();
    const wasLastTry = this.#finalTries === FINAL_TRIES;
    this.#finalTries++;
    const toResend = wasLastTry ? [] : failedFinals(this.#history);
    if (toResend.length === 0) this.#judge();
    for (const { client, request } of toResend)
      this.#sendRequest(client, request, { isFinal: true });
  }

  /**
   * Starts the load once all nodes are set up, as Maelstrom does: programs rely on getting their topology before any
   * value. The wait is bounded, because a pause may never end.
   */
  #tryBeginLoad(nowMs: number, faultsOverMs: number): boolean {
    if (nowMs < this.#beginMs) return false;
    const latestMs = Math.max(this.#load.warmup * MS_PER_S, faultsOverMs) + SETUP_MS;
    this.#hasBegun = nowMs >= latestMs || !this.#servers.areStarting;
    if (this.#hasBegun) this.#nextRequestMs = this.#beginMs + this.#nextGapMs();
    else this.#beginMs = nowMs;
    return this.#hasBegun;
  }

  /** Creates the workload, its request generator and its clients, in the first tick. */
  #setUpWorkload(): void {
    const { scripts, engine } = this.#host;
    const requests = seededStream(engine.seed, STREAM.requests);
    const declaredWorkload = scripts.inspector.definition().workload;
    const workload = workloadOf(declaredWorkload);
    const { count } = this.#servers;
    // A concurrency of 0 asks for the workload's default number of clients.
    const clients = this.#load.concurrency || count * (workload.clientsPerNode ?? 1);
    const random = (below: number): number => requests.below(below);
    this.#workload = workload;
    this.#isBuiltIn = typeof declaredWorkload === "string";
    if (engine.program.probedNodes !== undefined)
      this.#probes = new ProbeClient(this.#host, this.#servers, workload.setLog!);
    this.#generate = scripts.inspector.evaluate(() => workload.generator({ clients, random }));
    for (let client = 0; client < clients; client++)
      this.#idle.push(this.#addClient(client % count));
  }

  #issueDueRequests(nowMs: number): void {
    const idle = this.#idle;
    while (this.#nextRequestMs <= nowMs && idle.length > 0) {
      // Take a random idle client, and fill its slot with the last one.
      const at = this.#clientStream.below(idle.length);
      const client = idle[at]!;
      idle[at] = idle.at(-1)!;
      idle.pop();
      this.#nextRequestMs += this.#nextGapMs();
      const request = this.#host.scripts.inspector.evaluate(() => this.#generateRequest(client));
      this.#sendRequest(client, request);
    }
    // While all clients wait, no backlog builds up.
    if (idle.length === 0) this.#nextRequestMs = Math.max(this.#nextRequestMs, nowMs);
  }

  #generateRequest(client: number): WorkloadRequest {
    const request = this.#generate(client);
    if (isMapping(request) && Object.hasOwn(this.#workload.replies, request.type)) return request;
    throw new TypeError('the generator must return a request whose type is listed in "replies"');
  }

  #sendRequest(
    clientIndex: number,
    request: WorkloadRequest,
    more?: Pick<Operation, "isFinal">,
  ): void {
    const client = this.#clients[clientIndex]!;
    const { node } = client;
    const start = this.#nowMs;
    const operation: MutableOperation = {
      client: clientIndex,
      node,
      request,
      start,
      end: NaN,
      outcome: "unknown",
      ...more,
    };
    client.pending = operation;
    this.#history.push(operation);
    // Only a set workload, such as `broadcast`, has a `setLog`. It tracks which reads saw each added value.
    this.#workload.setLog?.started(operation);
    const body: Body = { ...request, msg_id: ++client.lastMsgId };
    const isSent = this.#servers.send(node, `c${clientIndex + 1}`, body);
    if (!isSent) this.#complete(operation, "failed");
  }

  #complete(operation: MutableOperation, outcome: Operation["outcome"]): void {
    operation.end = this.#nowMs;
    operation.outcome = outcome;
    this.#clients[operation.client]!.pending = undefined;
    this.#idleFromNextTick.push(operation.client);
    const { setLog, mustSucceed } = this.#workload;
    if (outcome !== "ok" && mustSucceed && this.#load.strictReplies) {
      const cause = `node ${operation.node} did not answer every ${operation.request.type} request`;
      this.#firstViolation ??= this.#violation(FOLLOWS_PROTOCOL, cause, [operationText(operation)]);
    }
    if (outcome !== "ok") return;
    // The log records the reply, and returns the part of it that the history needs to keep.
    if (setLog !== undefined) operation.reply = setLog.succeeded(operation, operation.reply!);
    this.#successes++;
    this.#succeeded.add(operation.request.type);
  }

  /** Times out overdue operations, and moves `#firstPending` past all that have completed. */
  #expire(nowMs: number): void {
    for (; this.#firstPending < this.#history.length; this.#firstPending++) {
      const operation = this.#history[this.#firstPending]!;
      const isPending = Number.isNaN(operation.end);
      if (!isPending) continue;
      if (nowMs < operation.start + this.#load.clientTimeout * MS_PER_S) return;
      this.#complete(operation, "unknown");
    }
  }

  /**
   * Checks the history, computes its measures and sets `#output`.
   * @throws BrokenLaw if a property is violated
   */
  #judge(): void {
    const workload = this.#workload;
    const history = this.#history;
    const isLastStep = true;
    this.#probes?.step(this.#nowMs, isLastStep);
    this.#checkAlive();
    // Blame the code only in a trial without faults, because a fault may keep the nodes from reaching `serve`.
    if (this.#servers.isEmpty && this.#faultsEnd.tick === 0)
      return this.mistake(0, "never called context.serve()");
    const finding = this.#runChecker(() => judge(workload, history, this.#faultsEnd.allFaultsEnd));
    if (finding !== undefined && !finding.isUndecided)
      throw this.#violation(finding.law, finding.message, proofLines(finding.proof));
    const timeoutMs = this.#load.clientTimeout * MS_PER_S;
    const measured = this.#runChecker(() => measure(workload, history, timeoutMs));
    // A node that rejects every write violates no property, but must not pass.
    const typeWithoutSuccess = Object.keys(workload.replies).find(
      (type) => !this.#succeeded.has(type),
    );
    let undecided: ClientsOutput["undecided"];
    if (finding) undecided = { reason: finding.message };
    else if (typeWithoutSuccess !== undefined)
      undecided = { reason: `no ${typeWithoutSuccess} succeeded`, isIdle: true };
    this.#output = { ...measured, undecided, ...this.#markInexactMeasures(measured) };
  }

  /** Runs a checker. A built-in one is announced to the watchdog, which gives it a time limit of its own. */
  #runChecker<T>(check: () => T): T {
    const { scripts, engine } = this.#host;
    if (!this.#isBuiltIn) return scripts.inspector.evaluate(check);
    // The watchdog times calls into nodes, so the checker counts as a call into node 0.
    engine.openCall(0, CALL.checker);
    const result = check();
    engine.closeCall();
    return result;
  }

  /** Returns the fields of the output that say which measures are lower bounds or unsure. */
  #markInexactMeasures({ metrics }: Measured): Partial<ClientsOutput> {
    const { setLog, times = {} } = this.#workload;
    // The names of the workload's own time measures, such as "stableMsP50".
    const timeMeasures = Object.keys(times).flatMap(measuresOfTime);
    // A percentile of the response time that includes a timeout is a lower bound.
    const timedOut = timedOutMeasures(this.#history);
    // In a set workload, clients read too rarely to see when a value has spread, so its times are lower bounds too.
    // If run/probed-trial.ts then repeats the trial with probe reads, it resets `withoutProbes` to 0.
    if (setLog !== undefined) {
      return {
        set: summarizeSet(setLog, this.#history),
        lowerBounds: [...timeMeasures, ...timedOut],
        metrics: { ...metrics, withoutProbes: 1 },
      };
    }
    const bounds = timedOut.length === 0 ? {} : { lowerBounds: timedOut };
    // No client watches between the load and the final requests, so faults that outlast the load make times unsure.
    if (timeMeasures.length === 0 || this.#faultsOverMs <= this.#endMs) return bounds;
    const why = `faults last until ${secondsText(this.#faultsOverMs)}, but the load ends at ${secondsText(this.#endMs)}, so the workload's times are underestimated; raise --time-limit`;
    return { ...bounds, unsure: { measures: timeMeasures, why } };
  }

  /** A node that dies fails the trial, as in Maelstrom. */
  #checkAlive(): void {
    const [crash] = this.#host.crashes;
    if (crash === undefined) return;
    const { node, ms, cause, stack = [] } = crash;
    const message = `node ${node} dies after ${secondsText(ms)} (seed ${this.#host.engine.seed}): ${cause}`;
    throw new BrokenLaw(message, { law: cause, at: ms, node, stack });
  }

  #violation(law: string, cause: string, operations: readonly string[]): BrokenLaw {
    const { engine, scripts } = this.#host;
    const at = this.#nowMs;
    const title = `property ${JSON.stringify(law)} was violated after ${secondsText(at)} (seed ${engine.seed})`;
    // A view is the state that a node exposes. Its text is null if the node is down, and "null" if it exposes none.
    // If no node has one, an empty `views` keeps the report from listing them.
    const hasViews = scripts.inspector
      .stateTexts()
      .some((view) => view !== null && view !== "null");
    const breach = { law, at, proof: [cause, ...operations], ...(!hasViews && { views: [] }) };
    return new BrokenLaw(`${title}: ${cause}`, breach);
  }
}

/** Prints the operations that prove a violation. A long proof shows its first line, a count, and its end. */
function proofLines(operations: readonly Operation[]): string[] {
  const lines = operations.map(operationText);
  const excess = lines.length - PROOF_LINES_MAX;
  if (excess > 1) lines.splice(1, excess, `${excess} more operations`);
  return lines;
}
