/**
 * The recording format of the microscope, which draws a small cluster's messages as a diagram. A recording lists all
 * events in time order, and can come from a simulated trial or from any program that sees the messages. The file is
 * JSON Lines: a heading, then one event per line. docs/optional/debugging.md describes it.
 */
import * as z from "zod";
import { shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { mappingIn } from "../../../shared/json.js";
import { RECORD_SCHEMA } from "../../../records/head.js";
import { checked, jsonLinesOf, type JsonLine } from "../../../records/json-text.js";

/** With more nodes, the lines of the diagram would be too close together. */
export const RECORDED_NODES_MAX = 100;
/** A page with more messages is slow to open. */
export const RECORDED_MESSAGES_MAX = 50_000;
const NAME_CHARS_MAX = 200;
/** The maximum length of a value that a node knows, and of a line of its log. */
export const VALUE_CHARS_MAX = 400;
/** A recording keeps this many of the first bytes of a message. */
export const CONTENT_BYTES_MAX = { text: 400, hex: 64 } as const;

const name = z.string().max(NAME_CHARS_MAX);
const node = z
  .int()
  .min(0)
  .max(RECORDED_NODES_MAX - 1);
const time = z.number().min(0);
/** The serial number of a message. */
const message = z.int().min(1).max(RECORDED_MESSAGES_MAX);
const text = z.string().max(VALUE_CHARS_MAX);
const value = z.union([text, z.number(), z.boolean()]);

const headingSchema = z.strictObject({
  schema: z.literal(RECORD_SCHEMA),
  kind: z.literal("messages"),
  /** The protocol's title for people, and its name in commands. */
  title: name,
  protocol: name,
  nodes: z.int().min(1).max(RECORDED_NODES_MAX),
  /** Unit of all times. Rounds count from 0, the start; a message may take a part of one. */
  unit: z.enum(["ms", "rounds"]),
  /** When the recording ends. */
  until: time,
  /** False if the recording was cut off because the trial had too many messages. */
  isWhole: z.boolean(),
  /** Set when the beginning had too many events. Before this time the recording has only the faults. */
  from: time.optional(),
  /** Sentences about the trial, such as the faults of a hunt. */
  notes: z.array(z.string()).optional(),
  seed: z.int().min(0).optional(),
  command: z.string().optional(),
  /** Descriptions of the kinds of messages whose names do not explain them. */
  kinds: z.record(name, z.string()).optional(),
});

const messageSchema = z.strictObject({
  at: time,
  /** The number of the message, from 1 in the order of the file. */
  message,
  kind: name,
  from: node,
  to: node,
  /** When it arrives. */
  arrives: time.optional(),
  /** Where the message was lost. A receiver loses it when it is down or full, or has no open socket for it. */
  lost: z.enum(["on its way", "at its receiver", "at a closed port"]).optional(),
  /** Set for a datagram whose receiver gets a duplicate right after it. */
  twice: z.literal(true).optional(),
  /** The number of the message whose arrival caused this one. */
  after: message.optional(),
  /** For a packet, the port of its receiver and the size of its payload. */
  port: z.int().min(0).optional(),
  bytes: z.int().min(0).optional(),
  /** For a TCP packet, the number of its connection, which is the same in both directions. */
  connection: z.int().min(0).optional(),
  /** The first bytes of the message: any binary prefix in hex, followed by the part that is JSON or other text. */
  hex: z
    .string()
    .max(2 * CONTENT_BYTES_MAX.hex)
    .optional(),
  json: z.json().optional(),
  text: z.string().max(CONTENT_BYTES_MAX.text).optional(),
});

/** A change of a node's knowledge. At the start it lists all that the node knows. */
const changeSchema = z.strictObject({
  at: time,
  node,
  /** The current values, by name. A name that is a whole number refers to the node with that number. */
  knows: z.record(name, value),
  /** The message that caused the change. Absent when the node changed by itself. */
  after: message.optional(),
});

/** A node goes down, pauses or comes back up. */
const fateSchema = z.strictObject({
  at: time,
  node,
  is: z.enum(["up", "down", "paused"]),
  /** The program's fault that killed the node. */
  cause: z.string().optional(),
});

/** A partition between these nodes and all others begins. An empty list means that the partition has healed. */
const partitionSchema = z.strictObject({ at: time, apart: z.array(node) });

/** A line that a node printed. */
const logSchema = z.strictObject({ at: time, node, log: text });

/**
 * An invariant was violated. Without `node`, it is a cluster-wide invariant. The recording ends
 * here.
 */
const violationSchema = z.strictObject({ at: time, node: node.optional(), broken: z.string() });

export type RecordingHeading = Readonly<z.infer<typeof headingSchema>>;
export type SeenMessage = Readonly<z.infer<typeof messageSchema>>;
export type SeenChange = Readonly<z.infer<typeof changeSchema>>;
type SeenFate = Readonly<z.infer<typeof fateSchema>>;
type SeenPartition = Readonly<z.infer<typeof partitionSchema>>;
export type SeenLog = Readonly<z.infer<typeof logSchema>>;
type SeenViolation = Readonly<z.infer<typeof violationSchema>>;
export type SeenEvent =
  | SeenMessage
  | SeenChange
  | SeenFate
  | SeenPartition
  | SeenLog
  | SeenViolation;
/** What a node knows. */
export type Known = SeenChange["knows"];

export interface Recording {
  readonly heading: RecordingHeading;
  readonly events: readonly SeenEvent[];
}

/** Events have no type tag. Each kind is recognised by a field that only it has. */
const eventSchema = (event: object): z.ZodType<SeenEvent> => {
  if ("message" in event) return messageSchema;
  if ("knows" in event) return changeSchema;
  if ("apart" in event) return partitionSchema;
  if ("log" in event) return logSchema;
  return "broken" in event ? violationSchema : fateSchema;
};

/** @throws InputError, one line, that names the line of the file */
export function parseRecording(file: string, text: string): Recording {
  const [headingLine = { text: "", number: 1 }, ...eventLines] = jsonLinesOf(text);
  const read = <T>(line: JsonLine, schemaOf: (value: object) => z.ZodType<T>): T => {
    const where = `${file}: line ${line.number}`;
    const content = mappingIn(line.text);
    if (content === undefined)
      throw new InputError(`${where} must be a JSON object, got ${shown(line.text)}`);
    return checked(where, schemaOf(content), content, "it");
  };
  const heading = read(headingLine, () => headingSchema);
  const events = eventLines.map((line) => read(line, eventSchema));
  checkEvents(heading, events, (index) => `${file}: line ${eventLines[index]!.number}`);
  return { heading, events };
}

/** The nodes that an event refers to. A cluster-wide violation gives node 0, which always exists. */
function nodesIn(event: SeenEvent): readonly number[] {
  if ("message" in event) return [event.from, event.to];
  return "apart" in event ? event.apart : [event.node ?? 0];
}

/** Checks that events are in order of time, and refer to existing nodes and messages. */
function checkEvents(
  { nodes }: RecordingHeading,
  events: readonly SeenEvent[],
  placeOf: (index: number) => string,
): void {
  let messageCount = 0;
  let previousTime = 0;
  for (const [index, event] of events.entries()) {
    const where = placeOf(index);
    const unknown = nodesIn(event).find((each) => each >= nodes);
    if (unknown !== undefined) throw new InputError(`${where}: there is no node ${unknown}`);
    if (event.at < previousTime)
      throw new InputError(`${where}: "at" must not be earlier than on the previous line`);
    previousTime = event.at;
    if ("after" in event && event.after !== undefined && event.after > messageCount) {
      throw new InputError(
        `${where}: "after" must be the number of an earlier message, got ${event.after}`,
      );
    }
    if (!("message" in event)) continue;
    if (event.message !== ++messageCount) {
      throw new InputError(`${where}: "message" must be ${messageCount}, got ${event.message}`);
    }
    if (event.arrives === undefined && event.lost === undefined) {
      throw new InputError(`${where}: a message needs an "arrives" or a "lost" field`);
    }
  }
}
