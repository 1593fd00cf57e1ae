/** Identifies a scenario across machines, by hashing everything that affects its result. */
import { readFileSync } from "node:fs";
import { sha256 } from "../../shared/sha256.js";
import type { PlainSettings } from "./schema.js";

/**
 * Hashes the settings and their input files to 32 hex digits. Scenarios with equal keys give equal results.
 * @param engine identifies the version of the package and of the models
 */
export function jobKey(settings: PlainSettings, engine: string): string {
  const {
    name: _name,
    title: _title,
    observe: _observe,
    workers: _workers,
    ...relevant
  } = settings;
  const files = [settings.network?.file, settings.environment?.churn?.file].map((file) =>
    file === undefined ? "" : sha256(readFileSync(file)),
  );
  return sha256(JSON.stringify([engine, files, canonicalForm(relevant)]), 32);
}

/** The same content with its fields in alphabetical order and without undefined fields. */
function canonicalForm(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(canonicalForm);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).filter(([, inner]) => inner !== undefined);
  return entries
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, inner]) => [key, canonicalForm(inner)]);
}
