/** The system's Chromium, for the scripts that take pictures of pages. */
import { chromium, type Browser } from "playwright-core";
import { findChromium } from "../test/report/browser.ts";

export function launchChromium(): Promise<Browser> {
  const executablePath = findChromium();
  if (executablePath === undefined) throw new Error("no Chromium: apt-get install chromium");
  return chromium.launch({ executablePath, args: ["--disable-gpu"] });
}
