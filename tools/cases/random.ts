/** Generates small random scenarios, and changes parts of them. Times are few ticks and limits are low, so that rare events happen. */
import type { ParameterSpec, Protocol } from "../../src/protocols/protocol.js";
import type { SeededStream } from "../../src/shared/seeded.js";
import type { Case } from "../../test/cases/run-case.js";
import { isLinked } from "../../test/engine/small-trial.js";

type Fields = Record<string, unknown>;

/** A case with one value for each setting. */
interface Draft {
  nodes: number;
  seed: number;
  observe?: false | undefined;
  parameters: Record<string, number>;
  network: Fields;
  environment: Fields;
  clock: { kind: "round" | "event"; tickMs?: number; periodMs?: number; timer?: string };
  stop: { maxRounds: number; coverage?: number };
}

const PERIOD_MS = 200;
const SHARD_NODES = 1024;
const TICKS_MAX = 12_000;

export class CaseMaker {
  readonly #protocol: Protocol;
  readonly #stream: SeededStream;
  #draft!: Draft;

  constructor(protocol: Protocol, stream: SeededStream) {
    this.#protocol = protocol;
    this.#stream = stream;
  }

  fresh(): Case {
    const clock = { kind: this.#pick(this.#protocol.clocks) };
    const rest = { parameters: {}, network: {}, environment: {}, clock, stop: { maxRounds: 1 } };
    this.#draft = { nodes: 2, seed: 1, ...rest };
    this.#nodes();
    this.#clock();
    this.#length();
    const share = this.#pick([0.3, 0.6, 0.9]);
    for (const name of Object.keys(this.#protocol.parameters)) {
      if (this.#chance(share)) this.#parameter(name);
    }
    this.#fitTick();
    this.#topology();
    this.#latency();
    for (const change of this.#troubles()) if (this.#chance(0.4)) change();
    return this.#finished();
  }

  changed(parent: Case): Case {
    const empty = { parameters: {}, network: {}, environment: {} };
    this.#draft = { ...empty, ...structuredClone(parent) } as Draft;
    const names = Object.keys(this.#protocol.parameters);
    const others = [
      ...this.#troubles(),
      () => this.#nodes(),
      () => this.#clock(),
      () => this.#length(),
      () => this.#topology(),
      () => this.#latency(),
    ];
    for (let left = this.#spread(1, 6); left > 0; left--) {
      if (this.#chance(0.55)) this.#parameter(this.#pick(names));
      else this.#pick(others)();
    }
    this.#fitTick();
    return this.#finished();
  }

  #troubles(): (() => void)[] {
    return [
      () => this.#losses(),
      () => this.#outages(),
      () => this.#outages(),
      () => this.#partitions(),
      () => this.#churn(),
      () => this.#links(),
      () => this.#selection(),
    ];
  }

  /** Without settings that are undefined or empty. */
  #finished(): Case {
    const draft = this.#draft;
    draft.seed = 1 + this.#stream.below(999);
    const ticksMax = draft.nodes > SHARD_NODES ? TICKS_MAX / 10 : TICKS_MAX;
    const roundsMax = Math.ceil(ticksMax / this.#periodTicks());
    draft.stop.maxRounds = Math.min(draft.stop.maxRounds, roundsMax);
    for (const [name, value] of Object.entries(draft.parameters)) {
      const isPeers = this.#protocol.parameters[name]!.distinctPeers === true;
      if (isPeers) draft.parameters[name] = Math.min(value, draft.nodes - 1);
    }
    const text = JSON.stringify(draft, (_, value) =>
      JSON.stringify(value) === "{}" ? undefined : (value as unknown),
    );
    return JSON.parse(text) as Case;
  }

  #nodes(): void {
    const sizes = [
      [2, 6],
      [4, 12],
      [4, 12],
      [8, 32],
      [8, 32],
      [31, 70],
      this.#chance(0.6) ? [64, 300] : [SHARD_NODES + 1, SHARD_NODES + 80],
    ] as const;
    const [least, most] = this.#pick(sizes);
    this.#draft.nodes = this.#chance(0.1) ? 1 + this.#nearPower(128) : this.#spread(least, most);
    this.#draft.observe = this.#chance(0.15) ? false : undefined;
  }

  #clock(): void {
    const { clock } = this.#draft;
    if (clock.kind === "round") return;
    const { timesInMs, periodMs } = this.#protocol;
    delete clock.periodMs;
    delete clock.timer;
    if ((timesInMs === true || periodMs === undefined) && this.#chance(0.4)) {
      clock.periodMs = this.#pick([100, 1000, 5000, 20_000, 60_000, 600_000]);
    }
    clock.tickMs = this.#periodMs() / this.#pick([4, 10, 20, 20, 50, 50, 100, 200, 1000]);
    if (this.#chance(0.15)) clock.timer = this.#pick(["poisson", "fresh"]);
  }

  #periodMs(): number {
    const { parameters, periodMs } = this.#protocol;
    const defaults = Object.entries(parameters).map(([name, spec]) => [name, spec.default]);
    const all = {
      ...Object.fromEntries(defaults),
      ...this.#draft.parameters,
    } as Draft["parameters"];
    return this.#draft.clock.periodMs ?? periodMs?.(all) ?? PERIOD_MS;
  }

  #periodTicks(): number {
    const { tickMs } = this.#draft.clock;
    return tickMs === undefined ? 1 : Math.max(1, Math.round(this.#periodMs() / tickMs));
  }

  /** A parameter may have changed the period, which must have a whole number of ticks. */
  #fitTick(): void {
    const { clock } = this.#draft;
    if (clock.kind === "round" || this.#periodMs() % clock.tickMs! === 0) return;
    const fitting = [2, 4, 5, 10, 20, 50, 100, 200, 1000].find((n) => n >= this.#periodTicks());
    clock.tickMs = this.#periodMs() / (fitting ?? 1000);
  }

  #length(): void {
    const maxRounds = this.#spread(3, this.#pick([20, 40, 100, 400]));
    this.#draft.stop = { maxRounds, ...(this.#chance(0.05) && { coverage: 0.8 }) };
  }

  #parameter(name: string): void {
    const spec = this.#protocol.parameters[name]!;
    const { parameters } = this.#draft;
    const value = this.#value(spec, parameters[name] ?? spec.default);
    const rounded = spec.integer ? Math.round(value) : Number(value.toPrecision(4));
    parameters[name] = Math.min(spec.max, Math.max(spec.min, rounded));
    if (parameters[name] === spec.default) delete parameters[name];
  }

  #value({ min, max, integer, unit, default: usual }: ParameterSpec, now: number): number {
    if (integer && max - min < 8) return min + this.#stream.below(max - min + 1);
    if (max <= 1) return this.#pick([min, max, usual, this.#share(), this.#share(), this.#share()]);
    const { tickMs = 1 } = this.#draft.clock;
    const step = unit === "ms" ? tickMs : 1;
    const ticks = this.#periodTicks() * this.#draft.stop.maxRounds;
    const small =
      unit === "ms"
        ? () => step * this.#spread(1, ticks)
        : () => min + (this.#spread(1, 20) - 1) * (integer ? 1 : this.#pick([0.001, 0.1, 0.5, 1]));
    return this.#pick([
      small,
      small,
      small,
      small,
      () => this.#pick([min, min, usual, max, this.#nearPower(Math.min(max, 1024))]),
      () => this.#spread(Math.max(1, min), Math.min(max, 4 * usual + 64)),
      () => this.#pick([now - step, now + step, now / 2, now * 2]),
    ])();
  }

  /** Replaces the settings of the network whose names match. */
  #network(names: RegExp, fields: Fields): void {
    const kept = Object.entries(this.#draft.network).filter(([name]) => !names.test(name));
    this.#draft.network = { ...Object.fromEntries(kept), ...fields };
  }

  #topology(): void {
    const isComplete = !isLinked(this.#protocol) && this.#chance(0.75);
    const degree = this.#spread(1, Math.max(1, Math.min(24, (this.#draft.nodes - 1) >>> 1)));
    const topology = this.#pick(["k-out", "k-out", "k-out", "ring", "scale-free", "reachable"]);
    const graph = { topology, degree, ...(topology === "reachable" && { reachable: 0.6 }) };
    const hasNone = isComplete || this.#protocol.findsPeers === true;
    this.#network(/^(topology|degree|reachable)/, hasNone ? {} : graph);
  }

  #latency(): void {
    const { tickMs } = this.#draft.clock;
    if (tickMs === undefined) return;
    const ms = (): number =>
      Number((tickMs * this.#spread(1, this.#pick([2, 4, 2 * this.#periodTicks()]))).toFixed(3));
    const [latencyMsMin, latencyMsMax] = [ms(), ms()].sort((a, b) => a - b);
    const constant = { latency: "constant", latencyMs: latencyMsMin };
    const uniform = { latency: "uniform", latencyMsMin, latencyMsMax };
    const rare = this.#pick([
      { latency: "lognormal", latencyMs: latencyMsMin, latencySigma: 1 },
      { latency: "zones", latencyMs: latencyMsMin, latencyMsAcross: latencyMsMax, dcs: 2 },
      { latency: "cities" },
    ]);
    this.#network(/^latency/, this.#pick([constant, constant, uniform, uniform, uniform, rare]));
  }

  #selection(): void {
    const zones = { dcs: this.#pick([2, 3]), racks: this.#pick([1, 2]) };
    const directedRounds = this.#pick([undefined, 3]);
    const ways =
      this.#draft.network["topology"] === undefined
        ? [
            { selection: "zones", ...zones, outsideDc: this.#share() },
            { selection: "spatial", space: this.#pick(["ring", "torus"]) },
            { selection: "nearest" },
          ]
        : [{ selection: "degree" }];
    const chooses = this.#protocol.choosesPeers !== false && this.#chance(0.3);
    const fields = chooses ? { ...this.#pick(ways), directedRounds } : this.#pick([{}, zones]);
    this.#network(/^(selection|dcs|racks|outside|space|directedRounds)/, fields);
  }

  #losses(): void {
    this.#draft.network["lossRatio"] = this.#pick([undefined, 0.02, 0.1, 0.2, 0.4, 0.7]);
    this.#draft.environment["duplicateRatio"] = this.#pick([undefined, undefined, 0.1, 0.4]);
    // Second copies reach more branches of steps that use connections.
    const hasDuplicates = this.#draft.environment["duplicateRatio"] !== undefined;
    this.#draft.environment["duplicated"] = hasDuplicates ? "all" : undefined;
  }

  #outages(): void {
    const { environment, nodes, clock } = this.#draft;
    const kept = ((environment["outages"] ?? []) as Fields[]).filter(() => this.#chance(0.6));
    const { from, until } = this.#span(0);
    const first = this.#pick([0, 0, 1, this.#stream.below(nodes)]);
    const who = this.#chance(0.5)
      ? { share: this.#share(), tracked: this.#pick([false, true]) }
      : { first, count: this.#spread(1, Math.max(1, (nodes - first) >>> 1)) };
    const every = this.#chance(0.3) ? until - from + this.#rounds() : undefined;
    const how = this.#pick([
      { notice: this.#pick([undefined, undefined, 1, 3]) },
      { until, every, notice: this.#pick([undefined, undefined, 1]) },
      { until, every, state: "lost" },
      { until, every, effect: clock.kind === "event" ? "pause" : undefined },
    ]);
    const outages = this.#chance(0.15) ? kept : [...kept.slice(-3), { from, ...who, ...how }];
    environment["outages"] = outages.length === 0 ? undefined : outages;
  }

  #partitions(): void {
    const first = { ...this.#span(0), share: this.#share() };
    const second = { ...this.#span(first.until), share: this.#share() };
    this.#draft.environment["partitions"] = this.#pick([undefined, [first], [first, second]]);
  }

  #churn(): void {
    const downtime = this.#chance(0.85) ? this.#spread(1, 10) : undefined;
    const state = this.#pick([undefined, "lost"]);
    const churn = { law: this.#pick(["exponential", undefined]), session: 2 * this.#rounds() };
    this.#draft.environment["churn"] = this.#pick([undefined, { ...churn, downtime, state }]);
  }

  #links(): void {
    const { environment, clock } = this.#draft;
    if (clock.kind === "round") return;
    const isNarrow = this.#chance(0.5);
    const kbps = (): number => this.#spread(1, 10_000);
    const sleeps = this.#chance(0.1);
    Object.assign(environment, {
      uplinkKbps: isNarrow ? kbps() : undefined,
      downlinkKbps: isNarrow && this.#chance(0.5) ? kbps() : undefined,
      queueMs: isNarrow
        ? Math.min(60_000, Math.ceil(clock.tickMs! * this.#spread(1, 100)))
        : undefined,
      awakeShare: sleeps ? 0.5 : undefined,
      wakeEvery: sleeps ? this.#spread(1, 4) : undefined,
    });
  }

  #span(earliest: number): { from: number; until: number } {
    const from = earliest + this.#rounds() - 1;
    return { from, until: from + this.#rounds() };
  }

  #rounds(): number {
    return this.#spread(1, Math.ceil(0.7 * this.#draft.stop.maxRounds));
  }

  #share(): number {
    return this.#pick([0.05, 0.1, 0.2, 0.25, 0.3, 0.4, 0.5, 0.6, 0.75, 0.9]);
  }

  /** Limits of words and of encodings are near powers of two. */
  #nearPower(most: number): number {
    const power = 2 ** this.#pick([3, 4, 5, 5, 6, 6, 7, 8, 10]);
    return Math.min(most, power) + this.#pick([-2, -1, 0, 0, 1]);
  }

  /** A whole number; each magnitude is equally likely. */
  #spread(least: number, most: number): number {
    return Math.floor(least * ((most + 1) / least) ** this.#stream.unit());
  }

  #chance(share: number): boolean {
    return this.#stream.unit() < share;
  }

  #pick<const T>(values: readonly T[]): T {
    return values[this.#stream.below(values.length)]!;
  }
}
