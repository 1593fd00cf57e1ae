/** Filters the index of reports by the words and the kind that the reader enters. */
import { byId } from "./dom.js";

const form = byId("find");
const words = byId<HTMLInputElement>("find-words");
const kind = byId<HTMLSelectElement>("find-kind");
const found = byId("find-count");
const items = [...document.querySelectorAll<HTMLElement>(".index > li")];

function update(): void {
  const wanted = words.value.toLowerCase().split(/\s+/);
  for (const item of items) {
    const text = item.textContent.toLowerCase();
    const isOfKind =
      kind.value === "" || [item.dataset["kind"], item.className].includes(kind.value);
    item.hidden = !isOfKind || !wanted.every((word) => text.includes(word));
  }
  found.textContent = `${items.filter((item) => !item.hidden).length} of ${items.length} reports`;
}

form.hidden = false;
form.addEventListener("input", update);
update();
document.documentElement.classList.add("live", "ready");
