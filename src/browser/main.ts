/** The script of pages that run no simulation. */
import { mountPage } from "./page.js";

mountPage();
