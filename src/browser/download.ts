/** Offers files generated in the page as downloads. */
import { make } from "./dom.js";

/** Saves a text when the element with this id is clicked. */
export function offerDownload(
  id: string,
  name: string,
  type: string,
  text: () => string | Promise<string>,
): void {
  const save = async (): Promise<void> => saveBlob(new Blob([await text()], { type }), name);
  document.getElementById(id)?.addEventListener("click", () => void save());
}

export function saveCanvas(canvas: HTMLCanvasElement, name: string): void {
  canvas.toBlob((blob) => blob && saveBlob(blob, `${name}.png`));
}

export function saveBlob(blob: Blob, name: string): void {
  const link = make("a", { href: URL.createObjectURL(blob), download: name });
  link.click();
  // Keep the URL alive for a second, so that the browser has time to start the download.
  setTimeout(() => URL.revokeObjectURL(link.href), 1000);
}
