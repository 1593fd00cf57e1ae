import { reproduces } from "./reproduces.js";

// The noise of the quick effort is a third of these cases' tolerance, so more runs would add
// nothing.
reproduces("kempe-2003-pushsum", "quick");
reproduces("jelasity-2005-aggregation", "quick");
