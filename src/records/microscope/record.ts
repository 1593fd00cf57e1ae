/**
 * All that happened in a small cluster, in order of time: what the microscope shows. A simulated trial makes such a
 * recording, and so can anything else that knows who sent what to whom. As a file it has the heading on the first line and
 * an event on each further one; docs/microscope.md describes it.
 */
import { z } from "zod";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { RECORD_SCHEMA } from "../head.js";

/** More nodes leave no room between their lines. */
export const RECORDED_NODES_MAX = 100;
/** A page of more is slow to open. */
export const RECORDED_MESSAGES_MAX = 50_000;
const NAME_CHARS_MAX = 200;

const name = z.string().max(NAME_CHARS_MAX);
const node = z
  .int()
  .min(0)
  .max(RECORDED_NODES_MAX - 1);
const time = z.number().min(0);
/** The number of a message. */
const message = z.int().min(1).max(RECORDED_MESSAGES_MAX);
const value = z.union([name, z.number(), z.boolean()]);

const headingSchema = z.strictObject({
  schema: z.literal(RECORD_SCHEMA),
  kind: z.literal("messages"),
  /** The protocol, as people and as commands call it. */
  title: name,
  protocol: name,
  nodes: z.int().min(1).max(RECORDED_NODES_MAX),
  /** Unit of all times. Rounds count from 0, the start; a message may take a part of one. */
  unit: z.enum(["ms", "rounds"]),
  /** When the recording ends. */
  until: time,
  /** false: the trial continued, but had too many messages. */
  isWhole: z.boolean(),
  seed: z.int().min(0).optional(),
  command: z.string().optional(),
  /** Descriptions of the kinds of messages whose names do not explain them. */
  kinds: z.record(name, z.string()).optional(),
});

const messageSchema = z.strictObject({
  at: time,
  /** Counts messages from 1, in the order of the file. */
  message,
  kind: name,
  from: node,
  to: node,
  /** When it arrives. */
  arrives: time.optional(),
  /** On its way, or at its receiver: that is down, or takes no more. */
  lost: z.enum(["on its way", "at its receiver"]).optional(),
  /** The message that its sender had just received, and sent this one for. */
  after: message.optional(),
});

/** A node knows something new; at the start all that it knows. */
const changeSchema = z.strictObject({
  at: time,
  node,
  /** Names and their values now. A name that is a whole number stands for the node of this number. */
  knows: z.record(name, value),
  /** The message that brought it; without it, the node changed by itself. */
  after: message.optional(),
});

const fateSchema = z.strictObject({
  at: time,
  node,
  is: z.enum(["up", "down", "paused"]),
  /** The fault of a program by which the node died. */
  cause: z.string().optional(),
});

/** From now on these nodes and all others do not reach each other; none: the partition has healed. */
const cutSchema = z.strictObject({ at: time, apart: z.array(node) });

/** A law of the protocol was broken. The recording ends here. */
const breachSchema = z.strictObject({ at: time, node, broken: z.string() });

export type RecordingHeading = Readonly<z.infer<typeof headingSchema>>;
export type SeenMessage = Readonly<z.infer<typeof messageSchema>>;
export type SeenChange = Readonly<z.infer<typeof changeSchema>>;
type SeenFate = Readonly<z.infer<typeof fateSchema>>;
type SeenCut = Readonly<z.infer<typeof cutSchema>>;
type SeenBreach = Readonly<z.infer<typeof breachSchema>>;
export type SeenEvent = SeenMessage | SeenChange | SeenFate | SeenCut | SeenBreach;
/** What a node knows. */
export type Known = SeenChange["knows"];

export interface Recording {
  readonly heading: RecordingHeading;
  readonly events: readonly SeenEvent[];
}

const eventSchema = (event: object): z.ZodType<SeenEvent> => {
  if ("message" in event) return messageSchema;
  if ("knows" in event) return changeSchema;
  if ("apart" in event) return cutSchema;
  return "broken" in event ? breachSchema : fateSchema;
};

/** @throws InputError, one line, that names the line of the file */
export function parseRecording(file: string, text: string): Recording {
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  const read = <T>(index: number, schemaOf: (value: object) => z.ZodType<T>): T => {
    const where = `${file}: line ${index + 1}`;
    const content = parsed(where, lines[index]!);
    const result = schemaOf(content).safeParse(content);
    if (result.success) return result.data;
    const { path, message: text } = result.error.issues[0]!;
    throw new InputError(`${where}: ${path.map(String).join(".") || "it"}: ${text}`);
  };
  const heading = read(0, () => headingSchema);
  const events = lines.slice(1).map((_, index) => read(index + 1, eventSchema));
  checkEvents(file, heading, events);
  return { heading, events };
}

function parsed(where: string, line: string): object {
  try {
    const value = JSON.parse(line) as unknown;
    if (typeof value === "object" && value !== null) return value;
  } catch {
    // Reported below, with the line.
  }
  throw new InputError(`${where} must be a JSON object, got ${shown(line)}`);
}

/** Events name nodes of the cluster and messages of the file, in order of time. */
function checkEvents(
  file: string,
  { nodes }: RecordingHeading,
  events: readonly SeenEvent[],
): void {
  let count = 0;
  let last = 0;
  for (const [index, event] of events.entries()) {
    const where = `${file}: line ${index + 2}`;
    const named =
      "message" in event ? [event.from, event.to] : "node" in event ? [event.node] : event.apart;
    const unknown = named.find((each) => each >= nodes);
    if (unknown !== undefined) throw new InputError(`${where}: there is no node ${unknown}`);
    if (event.at < last) throw new InputError(`${where}: at must not be before the line above`);
    last = event.at;
    if ("after" in event && event.after !== undefined && event.after > count) {
      throw new InputError(`${where}: after must be an earlier message, got ${event.after}`);
    }
    if (!("message" in event)) continue;
    if (event.message !== ++count) {
      throw new InputError(`${where}: message must be ${count}, got ${event.message}`);
    }
    if (event.arrives === undefined && event.lost === undefined) {
      throw new InputError(`${where}: a message needs arrives or lost`);
    }
  }
}
