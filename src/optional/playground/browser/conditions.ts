/** Carries a run's conditions, such as its size, loss and crashes, over to another model or size. */
import { PART, valuesOf, withValues, type Command } from "../../../report/playground/address.js";

/** The flags that belong to one model. All others are conditions. */
const OF_MODEL = ["set", PART, "backend"];

/** An entry with the conditions in which `current` differs from `given`. */
export function withChangesOf(entry: Command, current: Command, given: Command): Command {
  const textOf = (command: Command, name: string) => JSON.stringify(valuesOf(command, name));
  const command = [...current.flags, ...given.flags]
    .filter(([name]) => !OF_MODEL.includes(name) && textOf(given, name) !== textOf(current, name))
    .reduce((each, [name]) => withValues(each, name, valuesOf(current, name)), entry);
  return withCrashesBelow(command, Number(valuesOf(command, "nodes").at(-1)));
}

/**
 * Moves crashes of nodes that do not exist to the last node. With 50 nodes, "70@2s" becomes "49@2s", and "40..60@2s"
 * becomes "40..49@2s".
 * @param nodes NaN if the scenario sets its own size
 */
export function withCrashesBelow(command: Command, nodes: number): Command {
  const within = (node: string): string => (Number(node) >= nodes ? String(nodes - 1) : node);
  const crashes = valuesOf(command, "crash").map((crash) =>
    crash.replace(/^\d+(\.\.\d+)?(?=@)/, (ids) =>
      [...new Set(ids.split("..").map(within))].join(".."),
    ),
  );
  return withValues(command, "crash", [...new Set(crashes)]);
}
