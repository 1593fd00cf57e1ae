import { reproduces } from "./reproduces.js";

reproduces("hayashibara-2004-phi-accrual");
// The noise of the quick effort is a third of these cases' tolerance, so more runs would add
// nothing.
reproduces("cassandra-failure-detection", "quick");
