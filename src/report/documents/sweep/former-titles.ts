/**
 * Scripts find the columns of a sweep's CSV by title, so a reworded measure also keeps its former titles.
 * former-texts.json maps the current label or meaning of a measure to the wordings in version 1.2.0.
 */
import { capitalised } from "../../../shared/capital.js";
import type { Measure } from "../../../simulator/metrics/common.js";
import { measurePhrase } from "../../../simulator/metrics/measures.js";
import texts from "./former-texts.json" with { type: "json" };

const FORMER_TEXTS = new Map<string, readonly string[]>(Object.entries(texts));

export function formerTitles({ label = "", meaning, unit }: Measure): string[] {
  const labels = FORMER_TEXTS.get(label) ?? [];
  const meanings = FORMER_TEXTS.get(meaning) ?? [];
  const phrases = meanings.map((former) => measurePhrase({ unit, meaning: former }));
  return [...labels, ...phrases].map((title) => capitalised(title));
}
