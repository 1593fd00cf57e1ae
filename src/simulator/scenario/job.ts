/**
 * A scenario as a job for any machine: plain settings, and a key that is made from everything that decides the result.
 */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import type { PlainSettings } from "./schema.js";

export interface Job {
  /** 32 hex digits. Equal keys give equal results. */
  readonly key: string;
  /** All settings that were given, each with one value. resolveScenario makes the scenario from them. */
  readonly settings: PlainSettings;
}

/** @param engine identifies the version of the package and of the models */
export function jobOf(settings: PlainSettings, engine: string): Job {
  const {
    name: _name,
    title: _title,
    observe: _observe,
    workers: _workers,
    ...deciding
  } = settings;
  const files = [settings.network?.file, settings.environment?.churn?.file].map((file) =>
    file === undefined ? "" : createHash("sha256").update(readFileSync(file)).digest("hex"),
  );
  const hash = createHash("sha256").update(JSON.stringify([engine, files, sorted(deciding)]));
  return { key: hash.digest("hex").slice(0, 32), settings };
}

/** The same content with its fields in alphabetical order and without undefined fields. */
function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).filter(([, inner]) => inner !== undefined);
  return entries.sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, inner]) => [key, sorted(inner)]);
}
