/**
 * Adapts a user's program (a WebAssembly module or a TypeScript node) to the `Protocol` interface, so that it can be
 * run, measured and compared like a built-in model. What is measured depends on the program:
 * - If it `spreads` a rumor, the time that the rumor takes to reach the nodes.
 * - If it is a failure detector, what its nodes believe about a sample of the nodes, the `subjects`.
 * - For a TypeScript node, also the properties and the workload in its definition, which `declared` holds.
 */
import { PARAMETERS_MAX } from "../../../../assembly/runtime/layout/context.js";
import { PACKET } from "../../../../assembly/runtime/layout/message.js";
import type { FieldSpec } from "../../../shared/memory/layout.js";
import type { ParameterSpec, Protocol, ProtocolSettings } from "../../../protocols/protocol.js";
import type { Program, ProgramLimits } from "../../../protocols/program.js";
import {
  detectorLength,
  detectorMeasures,
  believerField,
  subjects,
} from "../../../protocols/shared/detector.js";
import { believes, hasBit } from "../../../protocols/shared/knows.js";
import { LIVE_ARE_UP } from "../../../protocols/shared/laws.js";
import { rumorFields } from "../../../protocols/shared/rumor.js";
import { WORDS as BELIEF_WORDS_PER_NODE } from "./beliefs.js";
import { loadParameters } from "./clients/protocol.js";
import { checkNodes, defaultsAt } from "./defaults.js";
import { CALL_WORDS } from "./deadline.js";
import { declaredProtocol } from "./declared/measures.js";
import { INSTANCES_MAX, memoryOfNodes } from "./instances.js";
import { isRolling } from "./mix.js";

/** UDP over IPv4: 20 + 8 bytes. TypeScript nodes add what TCP needs beyond that (streams.ts). */
const HEADER_BYTES = 28;
/** One entry of the engine's parameter table is reserved for the number of subjects. */
export const SETTINGS_MAX = PARAMETERS_MAX - 1;
/** The words that follow the header of a packet or timer. */
const PAYLOAD_WORDS = 2;
/** The capacity for messages and timers in flight. Unused capacity costs only address space. */
const IN_FLIGHT_CAPACITY = { least: 2 ** 21, perNode: 32 } as const;
/** All nodes start within the first period. The length of a trial is counted in periods. */
const PERIOD_MS = 1000;
/** An undeliverable packet bounces back after this time, so that its payload can be freed. */
const RETURN_MS = 1000;

/** @param id the protocol's name, which must be unique within this run */
export function programProtocol(program: Program, id: string): Protocol {
  const { spreads, declared } = program;
  const isWebAssembly = declared === undefined;
  // A TypeScript node declares whether it reports its peers as up or down. A WebAssembly program is assumed to.
  const reportsMembers = isWebAssembly || declared.reportsMembers;
  const isFailureDetector = !spreads && reportsMembers;
  return {
    id,
    title: id,
    program,
    programLimits: limitsOf(program),
    // Whether nodes may exit or restart without a network fault, so that the engine must track which are up.
    mayEnd: !spreads || isRolling(program),
    summary: `the program ${program.file}`,
    source: program.file,
    parameters: parametersOf(program, isFailureDetector),
    defaultsAt: (nodes) => defaultsAt(program, nodes),
    clocks: ["event"],
    // Required of every protocol, but it only describes the round clock.
    roundTicks: 1,
    fields: (trialSettings) => fieldsOf(program, isFailureDetector, trialSettings),
    // What the message viewer shows: a name for each kind of message, and the state of a node (`knows`).
    messages: { [PACKET]: "message" },
    ...(isFailureDetector && { knows: believesDown }),
    payloadWords: PAYLOAD_WORDS,
    traffic: ({ nodes }: ProtocolSettings) => {
      const limit = Math.max(IN_FLIGHT_CAPACITY.least, IN_FLIGHT_CAPACITY.perNode * nodes);
      // The capacity is split evenly between `perTick` and `inFlight`.
      return { perTick: limit / 2, inFlight: limit / 2 };
    },
    periodMs: () => PERIOD_MS,
    // Another period does not scale the program's timers.
    timesInMs: true,
    // The longest delay of one alarm (the engine's WAIT_MAX). A longer timer is set again for the remainder.
    timerTicks: () => 2 ** 22 - 1,
    // The program picks its own peers.
    choosesPeers: false,
    // The engine treats all messages as going over a connection, so loss delays them instead of dropping them.
    overTcp: true,
    returns: { kind: PACKET, ms: RETURN_MS },
    // The engine's fixed size for both of its classes of messages. A packet's payload is added when it is sent.
    wireBytes: () => ({ rumor: HEADER_BYTES, control: HEADER_BYTES }),
    // A program may rest (send nothing for a step) and send again later, so silence does not end the trial.
    rests: () => true,
    ...(isWebAssembly
      ? webAssemblyMeasures(spreads)
      : declaredProtocol(program, declared, PERIOD_MS)),
  };
}

export function limitsOf(program: Program): ProgramLimits {
  // The nodes share one WASM instance only if the program declares the address range of their `state`.
  const needsInstancePerNode = program.state === undefined;
  return {
    bytesOf: (nodes) => memoryOfNodes(program, nodes),
    trialsMax: (nodes) => (needsInstancePerNode ? Math.floor(INSTANCES_MAX / nodes) : Infinity),
    check: (nodes, trials) => checkNodes(program, nodes, trials),
  };
}

/** The values that a user can set: the number of subjects, the options of the workload, and the program's settings. */
function parametersOf(program: Program, isFailureDetector: boolean): Protocol["parameters"] {
  const workload = program.declared?.workload;
  const settings: [string, ParameterSpec][] = Object.entries(program.settings).map(
    ([name, value]) => [name, specOf(value)],
  );
  return {
    ...(isFailureDetector && { subjects }),
    ...(workload && loadParameters(workload)),
    ...Object.fromEntries(settings),
  };
}

/** The named arrays that a trial needs in the engine's memory. Those with `digest` enter the hash of its final state. */
function fieldsOf(
  program: Program,
  isFailureDetector: boolean,
  trialSettings: ProtocolSettings,
): FieldSpec[] {
  const fields: FieldSpec[] = [];
  // `observe` also records hops and load. That is cheap compared with a program, and saves a separate trial.
  if (program.spreads) fields.push(...rumorFields({ ...trialSettings, observe: true }));
  if (isFailureDetector) fields.push(...beliefFields(trialSettings));
  fields.push(...programFields(program));
  return fields;
}

/** A WebAssembly program declares nothing, so it is measured as a rumor or else as a failure detector. */
function webAssemblyMeasures(spreads: boolean): Partial<Protocol> {
  // The rumor begins after one period. `leadMs` leaves that period out of the measured times and traffic.
  if (spreads) return { leadMs: (_, periodMs) => periodMs };
  return {
    // There is no rumor whose spread could end the trial, so it runs for a fixed length.
    endless: true,
    length: detectorLength,
    measures: detectorMeasures(),
    eventually: LIVE_ARE_UP,
  };
}

/** Shows what a node believes about each subject, from the node's part of the field `downs`. */
const believesDown = believes(({ row }, subject) =>
  hasBit(row("downs"), subject) ? "down" : "up",
);

function beliefFields(trialSettings: ProtocolSettings): readonly FieldSpec[] {
  const meaning = "a bit for each subject that the node believes down";
  const downs = {
    name: "downs",
    type: "u32",
    count: BELIEF_WORDS_PER_NODE * trialSettings.nodes,
    meaning,
  } as const;
  return [believerField(trialSettings), { ...downs, digest: true }];
}

/** The fields that every program has. */
function programFields({ declared }: Program): readonly FieldSpec[] {
  // A `shared` field belongs to the whole network instead of one node. With "by shard", the shards do not read each
  // other's writes and may run ahead. With `true` they stay in step, which the clients of a workload need, because they
  // reach the nodes of all shards.
  const layout = { type: "u32", shared: declared?.workload ? true : "by shard" } as const;
  return [
    // Which node's code is being executed, in which kind of call, and whether that call has returned.
    { ...layout, name: "calls", count: CALL_WORDS, meaning: "the call that runs" },
    {
      ...layout,
      name: "packetHash",
      count: 1,
      meaning: "hash of all packets so far",
      digest: true,
    },
  ];
}

/** Describes one of the program's settings as an unbounded parameter with this default. */
function specOf(value: number): ParameterSpec {
  const limit = Number.MAX_VALUE;
  return {
    description: "a setting that the program reads",
    default: value,
    min: -limit,
    max: limit,
    integer: false,
    unit: "",
  };
}
