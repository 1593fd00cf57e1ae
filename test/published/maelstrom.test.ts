import { reproduces } from "./reproduces.js";

reproduces("maelstrom-broadcast", "quick", 2);
