import { reproduces } from "./reproduces.js";

reproduces("reductions", "quick", 5);
