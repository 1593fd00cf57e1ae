/** The database operations behind the `queue` and `runner` commands. They are injected, so tests can replace them. */
import { QueueDatabase, readQueue } from "./database.js";
import { engineName } from "./jobs.js";
import { serveQueue } from "./runner.js";
import { cancelAll, connectedRunners, failedTrials, retryAll, versionStates } from "./state.js";

export const QUEUE = {
  open: QueueDatabase.open.bind(QueueDatabase),
  cancelAll,
  connectedRunners,
  engineName,
  failedTrials,
  readQueue,
  retryAll,
  serveQueue,
  versionStates,
} as const;

export type QueueOperations = typeof QUEUE;
