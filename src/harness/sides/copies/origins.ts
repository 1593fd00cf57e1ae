/** Maps the folder in which a side runs back to the user's original folders. */
import { pathToFileURL } from "node:url";
import { terminalOnly } from "../../../shared/terminal-only.js";
import { isIn } from "../../project/disk.js";

/** A project or other data of the user, and what replaces it for one side. */
export interface CopiedTree {
  readonly original: string;
  readonly copy: string;
}

/** What a process needs to know to stay inside its side. */
export interface SideGuard {
  /** The folder that stands for the root of the file system. */
  readonly mirror: string;
  readonly trees: readonly CopiedTree[];
  /** The new values of the variables that name an original. */
  readonly variables: Readonly<Record<string, string>>;
  /** The data for which no disk had room. */
  readonly leftOut: readonly CopiedTree[];
  /** The user's files and folders that git ignores, if the side is a commit. */
  readonly ignored: readonly string[];
}

export interface OpenCopy {
  /** Whether the side has links to data beyond the limit of a copy. */
  readonly hasLinkedData: boolean;
  readonly trees: readonly CopiedTree[];
  /** @param scripted the variables that the project's script adds */
  guard(scripted: NodeJS.ProcessEnv): Promise<SideGuard>;
}

/** The sides that exist now, by their mirror. side.ts maintains it. */
export const openCopies = new Map<string, OpenCopy>();

/** The folders to which a process in `root` may write: its side's mirror. Undefined if `root` is in no side. */
export function writableIn(root: string): string[] | undefined {
  const mirror = openCopies.keys().find((each) => isIn(each, root));
  return mirror === undefined ? undefined : [mirror];
}

/** Undefined if `root` is in no side, as for hearsay's own kernels. */
export async function guardOf(
  root: string,
  scripted: NodeJS.ProcessEnv,
): Promise<SideGuard | undefined> {
  return openCopies.get(writableIn(root)?.[0] ?? "")?.guard(scripted);
}

/** Makes a message name the user's files instead of their copies. */
export function shownMessage(message: string): string {
  let text = message;
  for (const [mirror, { trees }] of openCopies) {
    for (const { original, copy } of trees) {
      text = text.replaceAll(pathToFileURL(copy).href, () => pathToFileURL(original).href);
      text = text.replaceAll(copy, () => original);
    }
    text = text.replaceAll(mirror, "");
  }
  return text;
}

/** The fields of a process's reply that hold messages. Other texts are names, paths and hashes, which must stay. */
const MESSAGE_FIELD = /^(refusal|notes|warnings|input)$/;
/** These hold the message of an error, which may be the project's own. */
const ERROR_FIELD = /^(failure|cleanUpError)$/;

/**
 * Applies `shownMessage` to every message in a process's reply, at any depth. It changes the reply.
 * @param isOfProject whether the process runs a project's code, whose errors no record may have
 */
export function withShownMessages<T>(reply: T, isOfProject: boolean, field = ""): T {
  if (typeof reply === "string" && ERROR_FIELD.test(field))
    return (isOfProject ? terminalOnly(shownMessage(reply)) : shownMessage(reply)) as T;
  const isMessage = MESSAGE_FIELD.test(field);
  if (typeof reply === "string") return isMessage ? (shownMessage(reply) as T) : reply;
  if (typeof reply !== "object" || reply === null) return reply;
  for (const inner in reply)
    reply[inner] = withShownMessages(reply[inner], isOfProject, isMessage ? field : inner);
  return reply;
}
