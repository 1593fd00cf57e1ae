/** Browser entry point for report pages without a playground. */
import { mountPage } from "./page.js";

mountPage();
