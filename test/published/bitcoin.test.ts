import { reproduces } from "./reproduces.js";

// 110,000 nodes: more trials are for `hearsay validate`.
reproduces("hyperion-bitcoin-flood", "quick", 1);
reproduces("bitcoin-closed-forms", "quick");
reproduces("txrelaysim-2022-erlay", "quick", 2);
reproduces("simblock-2019", "quick");
