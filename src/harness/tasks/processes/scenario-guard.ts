/**
 * Guards a process that simulates a user's code. Node loads this file first in each of its threads, since the permission
 * model gives a new thread all rights of the command line, and publishes a refusal only in the thread that has met it.
 */
import threads, { type WorkerOptions } from "node:worker_threads";
import { SERVICE_THREAD } from "../../../shared/service-thread.js";
import { installGuard, isOneAtATime, relayThreads, restrict, startEsbuildOf } from "./guard.js";

relayThreads();
// The parent knows the scenario's name.
installGuard(() => "", {});
if (process.permission !== undefined) {
  // The process starts within the call. A required file cannot await.
  if (threads.isMainThread) void startEsbuildOf(import.meta.url);
  // A thread with flags of its own would run without the permission model.
  threads.Worker = class extends threads.Worker {
    constructor(file: string | URL, options: WorkerOptions = {}) {
      const { execArgv, name } = options;
      const inherited = execArgv && name !== SERVICE_THREAD && [...process.execArgv, ...execArgv];
      super(file, inherited ? { ...options, execArgv: inherited } : options);
    }
  };
  restrict({ keepsThreads: true });
}
// The user's listeners of "exit" may restore real data.
if (isOneAtATime && threads.isMainThread) process.on("disconnect", () => process.exit(0));
