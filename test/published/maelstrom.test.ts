import { isFull } from "../sample.js";
import { reproduces } from "./reproduces.js";

// A flood over all links sends ten times as many messages as the other cases.
reproduces("maelstrom-broadcast", "quick", 2, ({ topology }) => isFull || topology !== "total");
