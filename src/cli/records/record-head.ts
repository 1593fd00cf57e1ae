/** The first fields of a record that a command writes. */
import { randomUUID } from "node:crypto";
import { commandText } from "../../report/command-text.js";
import { readEnvironment } from "../../records/environment.js";
import { RECORD_SCHEMA, type Environment } from "../../records/run/record.js";

export interface RecordHead<Kind extends string> {
  readonly schema: typeof RECORD_SCHEMA;
  readonly kind: Kind;
  readonly id: string;
  readonly createdAt: string;
  readonly status: "complete" | "partial";
  readonly command: string;
  readonly environment: Environment;
}

/** @param isWhole false when the command was interrupted */
export function recordHead<Kind extends string>(
  kind: Kind,
  isWhole: boolean,
  args: readonly string[],
  now: Date,
): RecordHead<Kind> {
  return {
    schema: RECORD_SCHEMA,
    kind,
    id: randomUUID().slice(0, 8),
    createdAt: now.toISOString(),
    status: isWhole ? "complete" : "partial",
    command: commandText(args),
    environment: readEnvironment(),
  };
}
