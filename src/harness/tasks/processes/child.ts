/**
 * Entry point of a timing process. It loads one benchmark variant from a built checkout, and runs a block of calls only
 * when the parent asks, so only one variant runs at a time.
 */
import { beginQuickStart } from "./quick-start.js";

beginQuickStart();
await import("./serve.js");
