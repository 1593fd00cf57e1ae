/**
 * Finds the lines of AssemblyScript that convert integers to f64 and back. `Math.min`, `Math.abs` and `Math.imul` do that
 * without a sign in the source, and can take most of a loop's time. No compiler flag removes it.
 */
import { readFileSync } from "node:fs";
import { SourceMap, type SourceMapPayload, type SourceMapping } from "node:module";
import { dirname, join } from "node:path";
import type { SideProfile } from "../../../records/wasm/record.js";
import { relativePath } from "../../../shared/paths.js";
import { WasmModule } from "../../../shared/wasm/module.js";
import { instructionsOf } from "../../measures/binary/instructions.js";
import { compileAssemblyScript } from "../../tasks/wasm/assemblyscript.js";
import type { Settings } from "../../tasks/wasm/changes.js";

/** A function with this share of the profile is hot. Its callees, such as bounds checks, may have most of the rest. */
const HOT_SHARE_MIN = 0.03;

/** f64.convert of each type of integer. */
const TO_FLOAT = new Set([0xb7, 0xb8, 0xb9, 0xba]);
/** trunc and trunc_sat of f64, to each type of integer. */
const TO_INTEGER = new Set([0xaa, 0xab, 0xb0, 0xb1, 0xfc02, 0xfc03, 0xfc06, 0xfc07]);
/** f64's load, store, sqrt, mul and div: such code computes with fractions, and needs its conversions. */
const NEEDS_FLOAT = new Set([0x2b, 0x39, 0x9f, 0xa2, 0xa3]);

/** @returns each place as "file:line", relative to `root`. Empty unless hearsay compiles the function. */
export function hotConversions(root: string, written: Settings, profile: SideProfile | null) {
  const { source, ascFlags = [] } = written;
  const hot = (profile?.functions ?? []).filter(({ share }) => share >= HOT_SHARE_MIN);
  if (source === null || hot.length === 0) return [];
  const built = compileAssemblyScript(source, { ascFlags: [...ascFlags, "--sourceMap"] });
  const inBuild = (name: string): Buffer => readFileSync(join(dirname(built.module), name));
  const bytes = inBuild("module.named.wasm");
  const map = new SourceMap(JSON.parse(String(inBuild("module.wasm.map"))) as SourceMapPayload);
  const placeAt = (offset: number): string[] => {
    // A WASM source map has only line 0, whose columns are byte offsets in the module.
    const { originalSource = "~", originalLine } = map.findEntry(0, offset) as SourceMapping;
    // The paths of the standard library begin with a tilde.
    if (originalSource.startsWith("~")) return [];
    return [`${relativePath(root, join(dirname(source), originalSource))}:${originalLine + 1}`];
  };
  const places = new WasmModule(bytes).functions
    .filter(({ name }) => hot.some((each) => name.endsWith(`/${each.name}`)))
    .flatMap(({ body }) =>
      roundTripsIn(body).flatMap((trip) =>
        trip.flatMap((at) => placeAt(body.byteOffset - bytes.byteOffset + at)).slice(0, 1),
      ),
    );
  return [...new Set(places)];
}

/** The offsets of the conversions of each round trip. In a function with loops, only those in a loop count. */
function roundTripsIn(body: Uint8Array): number[][] {
  const all = [...instructionsOf(body)];
  const inLoops = all.filter(({ isInLoop }) => isInLoop);
  const trips: number[][] = [];
  let conversions: number[] = [];
  let needsFloat = false;
  for (const { opcode, at } of inLoops.length > 0 ? inLoops : all) {
    if (TO_FLOAT.has(opcode)) conversions.push(at);
    needsFloat ||= NEEDS_FLOAT.has(opcode);
    if (!TO_INTEGER.has(opcode)) continue;
    if (conversions.length > 0 && !needsFloat) trips.push([at, ...conversions]);
    conversions = [];
    needsFloat = false;
  }
  return trips;
}
