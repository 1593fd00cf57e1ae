/** Runs the compressed script of a page. The page's policy allows it by the hash of its uncompressed text. */
import { inflate } from "./inflate.js";

void inflate(document.querySelector("[data-script]")!.textContent).then((bytes) => {
  const script = document.createElement("script");
  script.textContent = new TextDecoder().decode(bytes);
  document.body.appendChild(script).remove();
});
