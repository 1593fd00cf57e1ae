/** Rounds of partial views on one thread, beside loops in C that start from the same rows and must end with them too. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { loadBuilt, temporaryFolder, type Library } from "../built.ts";
import { nativeLoop, numberIn, type Loop } from "./sides.ts";
import {
  count,
  figure,
  inTurn,
  loadRatioWithInterval,
  runsText,
  type Sizes,
  type Table,
} from "./table.ts";

/** Untimed rounds. HyParView's passive views take several to fill. */
const WARM_ROUNDS = { cyclon: 2, newscast: 2, hyparview: 6 };
type Overlay = keyof typeof WARM_ROUNDS;

/** As in bench/native/partial-views.c. */
function checksumOf(words: Uint32Array): number {
  let sum = 0;
  for (let i = 0; i < words.length; i++)
    sum = Math.imul(((sum << 5) | (sum >>> 27)) ^ words[i]!, 0x9e3779b1);
  return sum >>> 0;
}

/** @throws Error if a loop ends with other rows than WASM */
export async function viewsLimit({ nodes = 1e6, pairs }: Sizes): Promise<Table> {
  const { PeerSamplingService } = await loadBuilt<Library>("index.js");
  const ratio = await loadRatioWithInterval();
  const plain = nativeLoop("partial-views");
  const tuned = nativeLoop("partial-views-tuned", { needs: "gcc and a processor with AVX2" });
  const file = join(temporaryFolder("views"), "rows");
  const rows = (Object.keys(WARM_ROUNDS) as Overlay[]).map((protocol) => {
    const service = new PeerSamplingService({ protocol, nodes });
    service.run(WARM_ROUNDS[protocol]);
    const turns = Array.from({ length: pairs }, (_, turn) => {
      const round = service.rounds;
      writeFileSync(file, service.rows());
      const checksums = new Set<number>();
      const inC = (loop: Loop) => () => {
        const printed = loop(protocol, nodes, round, file);
        if (printed !== "") checksums.add(numberIn(printed, /checksum (\d+)/));
        return numberIn(printed, /([\d.]+) ns/);
      };
      const wasm = (): number => {
        const start = process.hrtime.bigint();
        service.run(1);
        return Number(process.hrtime.bigint() - start) / nodes;
      };
      const ns = inTurn(turn, { plain: inC(plain), wasm, tuned: inC(tuned) });
      checksums.add(checksumOf(service.rows()));
      if (checksums.size > 1) throw new Error(`${protocol}: the rows differ after round ${round}`);
      return ns;
    });
    service.dispose();
    const of = (side: keyof (typeof turns)[number]): number[] => turns.map((turn) => turn[side]);
    const times = [of("wasm"), of("plain"), of("tuned")].map(figure);
    return [protocol, ...times, ratio(of("wasm"), of("plain")), ratio(of("wasm"), of("tuned"))];
  });
  return {
    caption: `Partial views of ${count(nodes)} nodes. Nanoseconds per exchange (${runsText(pairs)}).\nRatios have 95 % intervals.`,
    head: ["", "WASM", "plain C", "tuned C", "WASM / plain C", "WASM / tuned C"],
    rows,
  };
}
