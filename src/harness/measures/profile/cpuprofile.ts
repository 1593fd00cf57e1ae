/** Makes the content of a .cpuprofile file, with the functions at their places in the source. */
import type { Profiler } from "node:inspector";
import { sum } from "../../../shared/statistics/sum.js";
import type { Frame, Stack } from "./stacks.js";

/** The samples follow each other without pauses. Their weights are microseconds. */
export function cpuProfileOf(samples: readonly Stack<Frame>[]): Profiler.Profile {
  const nodes: (Profiler.ProfileNode & { hitCount: number; children: number[] })[] = [];
  const byPath = new Map<string, (typeof nodes)[number]>();
  // Chrome's DevTools tells functions apart by their script.
  const scriptIds = new Map([["", "0"]]);
  const addNode = ({ name: functionName, url, line }: Omit<Frame, "file">) => {
    const scriptId = scriptIds.getOrInsert(url, String(scriptIds.size));
    const position = { lineNumber: (line ?? 0) - 1, columnNumber: line === null ? -1 : 0 };
    const callFrame = { functionName, url, scriptId, ...position };
    nodes.push({ id: nodes.length + 1, callFrame, hitCount: 0, children: [] });
    return nodes.at(-1)!;
  };
  const root = addNode({ name: "(root)", url: "", line: null });
  const ids = samples.map(({ frames }) => {
    let node = root;
    for (const frame of frames) {
      const key = `${node.id} ${frame.name} ${frame.url} ${frame.line}`;
      if (!byPath.has(key)) node.children.push(byPath.set(key, addNode(frame)).get(key)!.id);
      node = byPath.get(key)!;
    }
    node.hitCount++;
    return node.id;
  });
  // Viewers give a sample the time until the next one.
  const durations = samples.map(({ weight }) => weight);
  const endTime = sum(samples, ({ weight }) => weight);
  return { nodes, startTime: 0, endTime, samples: ids, timeDeltas: [0, ...durations.slice(0, -1)] };
}
