/**
 * Small pages whose controls a test drives in one call. The test triggers the animation frames, and
 * saved files stay in the page.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { BrowserContextOptions, Page } from "playwright-core";
import { expect, onTestFinished } from "vitest";
import { recordingPen } from "../documents/pen.js";
import { findChromium, launch, openFile } from "./browser.js";

export const chromium = findChromium();

/** Functions for the scripts of tests. In a page they are `globalThis.tools`. */
function toolsOf() {
  const frames = new Map<number, FrameRequestCallback>();
  let count = 0;
  let blob: Blob;
  let onSave: (saved: [name: string, blob: Blob]) => void = () => undefined;
  globalThis.requestAnimationFrame = (callback) => (frames.set(++count, callback), count);
  globalThis.cancelAnimationFrame = (id) => void frames.delete(id);
  URL.createObjectURL = (given) => ((blob = given as Blob), "blob:kept");
  HTMLAnchorElement.prototype.click = function (this: HTMLAnchorElement) {
    onSave([this.href === "blob:kept" ? this.download : "", blob]);
  };
  const byId = <E = HTMLElement>(id: string): E => document.getElementById(id) as E;
  return {
    byId,
    /** Runs the pending frames, and returns their number. */
    frame: (now: number): number => {
      const waiting = [...frames.values()];
      frames.clear();
      for (const callback of waiting) callback(now);
      return waiting.length;
    },
    choose: (id: string, value: string, type = "change"): void => {
      byId<HTMLInputElement>(id).value = value;
      byId(id).dispatchEvent(new Event(type, { bubbles: true }));
    },
    /** @returns whether the page handled the key */
    press: (target: Element, key: string, held: KeyboardEventInit = {}): boolean => {
      const event = new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true, ...held });
      return !target.dispatchEvent(event);
    },
    saved: (button: HTMLElement): Promise<[name: string, blob: Blob]> => {
      return new Promise((resolve, reject) => {
        onSave = resolve;
        setTimeout(() => reject(new Error("nothing was saved")), 20_000);
        button.click();
      });
    },
    pixelsOf: async (source: ImageBitmapSource): Promise<{ size: number[]; pixels: string[] }> => {
      const image = await createImageBitmap(source);
      const ctx = new OffscreenCanvas(image.width, image.height).getContext("2d")!;
      ctx.drawImage(image, 0, 0);
      const words = new Uint32Array(ctx.getImageData(0, 0, image.width, image.height).data.buffer);
      const pixels =
        words.length > 100 ? [words[0]!, words.at(-1)!, new Set(words).size > 2] : words;
      return {
        size: [image.width, image.height],
        pixels: [...pixels].map((each) => each.toString(16)),
      };
    },
    until: async (isDone: () => boolean): Promise<void> => {
      for (let turn = 0; turn < 3000 && !isDone(); turn++) {
        await new Promise((resolve) => setTimeout(resolve, 4));
      }
    },
  };
}

declare global {
  var tools: ReturnType<typeof toolsOf> & { readonly recordingPen: typeof recordingPen };
}

/** Opens the page until the end of the test. It must log no error meanwhile. */
export async function drive(
  html: string,
  options: BrowserContextOptions = {},
  hash = "",
): Promise<Page> {
  const folder = mkdtempSync(join(tmpdir(), "hearsay-driven-"));
  const file = join(folder, "page.html");
  writeFileSync(file, html);
  const { page, complaints } = await openFile(await launch(chromium!), `${file}${hash}`, options);
  onTestFinished(async () => {
    await page.context().close();
    rmSync(folder, { recursive: true, force: true });
    expect(complaints).toEqual([]);
  });
  await page.evaluate(
    `void (globalThis.tools = { ...(${String(toolsOf)})(), recordingPen: ${String(recordingPen)} })`,
  );
  return page;
}
