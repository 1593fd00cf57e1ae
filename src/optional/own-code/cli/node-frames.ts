/** Traces the samples of a profile to the source files of a user's TypeScript nodes. */
import { dirname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { Frame, Locate } from "../../../harness/measures/profile/stacks.js";
import type { Sampled } from "../../../harness/measures/profile/trial.js";
import type { Program } from "../../../protocols/program.js";
import { BUNDLE_URL, GENERATED, placeIn } from "../nodes/stack.js";
import { isBundle } from "../programs/interface.js";

/** A frame of the nodes' own code. */
type NodeFrame = Frame & { readonly isOfNodes?: true };

const label = (name: string): Frame => ({ name, file: "", line: null, url: "" });
/** Stands for code that the bundler has generated. */
const LOADING = label("(loading of modules)");
const SIMULATOR = label("(simulator)");

/** @returns undefined for a frame outside the nodes' bundle */
export function locateInNodes(
  program: Program,
  frame: Parameters<Locate>[0],
): NodeFrame | undefined {
  if (frame.url !== BUNDLE_URL || !isBundle(program.module)) return undefined;
  // `placeIn` counts from 1, but V8 from 0.
  const place = placeIn(program.module, frame.lineNumber + 1, frame.columnNumber + 1);
  const [, file, line] = /^(.*):(\d+):\d+$/.exec(place ?? "") ?? [];
  if (file === undefined || GENERATED.test(file)) return LOADING;
  const url = pathToFileURL(resolve(dirname(program.file), file)).href;
  return { name: frame.functionName, file, line: Number(line), url, isOfNodes: true };
}

/** Keeps the phase and the nodes' functions on each stack. Their time then includes the built-ins that they call. */
export function withNodesOnly(sampled: Sampled): Sampled {
  const shorten = ([phase, ...frames]: readonly NodeFrame[]): Frame[] => {
    const own = frames.filter(({ isOfNodes }) => isOfNodes);
    const other = frames.find((frame) => frame === LOADING || frame.name === "(garbage collector)");
    return [phase!, ...(own.length > 0 ? own : [other ?? SIMULATOR])];
  };
  return sampled.map((samples) =>
    samples.map(({ frames, weight }) => ({ frames: shorten(frames), weight })),
  );
}
