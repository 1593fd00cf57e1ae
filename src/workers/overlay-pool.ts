/** Builds an overlay on several threads, which end before a trial starts its own. */
import { Piscina } from "piscina";
import type { BuiltOverlay, buildOverlay } from "../library/views/overlay.js";
import { artifact } from "../shared/artifacts.js";
import { isDebugged } from "../shared/debugged.js";
import { preferHugePages } from "../shared/memory/huge-pages.js";
import { checkBudget, layOut } from "../shared/memory/layout.js";
import { createMemory } from "../shared/memory/memory.js";
import { field } from "../protocols/shared/fields.js";
import { roundFields, rowsField } from "../simulator/engine/bits/view-rounds.js";
import { CONTROL_BYTES, resetControl } from "../simulator/engine/control.js";
import type { OverlayWork } from "./overlay-thread.js";

/** Gives the result of `buildOverlay`. */
export async function overlayOnThreads(
  workers: number,
  ...[name, nodes, seed, view, onRound]: Parameters<typeof buildOverlay>
): Promise<BuiltOverlay> {
  const library = await import("../library/views/overlay.js");
  const views = library.viewRules(name, nodes, view);
  if (views === undefined) return library.buildOverlay(name, nodes, seed, view, onRound);
  const control = field("control", "u8", CONTROL_BYTES, "coordinates the threads");
  const layout = layOut([
    control,
    rowsField(views.rowBytes, nodes),
    ...roundFields(nodes, workers),
  ]);
  checkBudget(layout.end, nodes);
  const fields = Object.fromEntries(layout.fields.map((each) => [each.name, each]));
  const memory = createMemory(layout.end);
  preferHugePages(memory, layout.end);
  const piscina = new Piscina({
    filename: artifact("workers", "overlay.js"),
    name: "runRound",
    minThreads: workers,
    maxThreads: workers,
    workerData: { views, nodes, seed, fields, workers, memory } satisfies OverlayWork,
    // With --inspect-brk each thread would wait for a debugger of its own.
    ...(isDebugged() && { execArgv: [] }),
  });
  try {
    for (let round = 0; round < views.rounds; round++) {
      onRound?.(round, views.rounds);
      resetControl(memory.buffer, fields.control!.at);
      await Promise.all(
        Array.from({ length: workers }, (_, thread) => piscina.run({ thread, round })),
      );
    }
  } finally {
    await piscina.destroy();
  }
  const { at, count } = fields.overlayRows!;
  return library.overlayOf({ ...views, rows: new Uint32Array(memory.buffer, at, count) });
}
