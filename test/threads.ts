/** The runs within a test's process share their threads. Commands in processes of their own start new ones, as for a user. */
import { reuseThreads } from "../src/workers/pool.js";

reuseThreads();
