/** One seed for all random tests: HEARSAY_TEST_SEED replays the property tests, too. */
import { configureGlobal } from "fast-check";
import { testSeed } from "./sample.js";

configureGlobal({ seed: testSeed });
