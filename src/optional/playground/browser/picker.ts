/**
 * The model picker: featured runs in groups, and a search box for all models. The full list is fetched from a worker,
 * because the page's own bundle contains no models.
 */
import { parseAddress, type Command } from "../../../report/playground/address.js";
import { button, make } from "../../../browser/dom.js";
import type { Model } from "./jobs.js";
import { MENU } from "./menu.js";
import { Runner } from "./runner.js";

interface Entry {
  readonly group: string;
  readonly title: string;
  readonly command: Command;
}

const FEATURED: readonly Entry[] = Object.entries(MENU).flatMap(([group, entries]) =>
  entries.map(([title, address]) => ({ group, title, command: parseAddress(address) })),
);

function listModels(): Promise<readonly Model[]> {
  return new Promise((resolve) => {
    new Runner().start({ wants: "models" }, (reply) =>
      resolve(reply.kind === "models" ? reply.models : []),
    );
  });
}

function entryOf({ group, title, name, nodes }: Model): Entry {
  const flags = nodes === undefined ? [] : ([["nodes", String(nodes)]] as const);
  return { group, title, command: { name, flags } };
}

/** The featured entries and models whose title or model name contains every word. */
function entriesMatching(words: readonly string[], models: readonly Model[]): Entry[] {
  return [...FEATURED, ...models.map(entryOf)].filter(({ title, command }) =>
    words.every((word) => `${title} ${command.name}`.toLowerCase().includes(word)),
  );
}

/** What the dialog lists while the search box is empty. */
function defaultEntries(models: readonly Model[]): Entry[] {
  const userProtocols = models.filter(({ group }) => group === "Your protocols");
  return [...userProtocols.map(entryOf), ...FEATURED];
}

export class Picker {
  readonly opener = button("pg-picker", "Choose a model", () => this.#open());
  readonly #search = make("input", {
    type: "search",
    "aria-label": "Search all models",
    placeholder: "Search all models, systems and scenarios",
  });
  readonly #groups = make("div.pg-groups");
  readonly #emptyNotice = make("p.pg-found", { role: "status" });
  readonly #dialog = make(
    "dialog.pg-menu",
    { "aria-label": "Models" },
    make(
      "div.pg-search",
      {},
      this.#search,
      button("pg-close", "Close", () => this.#dialog.close()),
    ),
    this.#groups,
    this.#emptyNotice,
  );
  readonly element = make("div", {}, this.opener, this.#dialog);
  readonly #onPick: (command: Command) => void;
  /** The request for the list of all models, made when the dialog first opens. */
  #listing: Promise<void> | undefined;
  /** Undefined until that list arrives. */
  #models: readonly Model[] | undefined;

  constructor(onPick: (command: Command) => void) {
    this.#onPick = onPick;
    this.opener.setAttribute("aria-haspopup", "dialog");
    this.#search.addEventListener("input", () => this.#render());
    this.#search.addEventListener("keydown", (event) => {
      if (event.key !== "Enter" || this.#search.value.trim() === "") return;
      // Otherwise Enter would also activate the button that regains focus when the dialog closes.
      event.preventDefault();
      this.#groups.querySelector("button")?.click();
    });
    // The dialog itself is the target only for clicks on the backdrop.
    this.#dialog.addEventListener("click", ({ target }) => {
      if (target === this.#dialog) this.#dialog.close();
    });
  }

  #open(): void {
    this.#search.value = "";
    this.#render();
    this.#dialog.showModal();
    this.#listing ??= listModels().then((models) => {
      this.#models = models;
      // Re-rendering loses the focus, so do it only if it adds entries: search results or the user's protocols.
      const hasUserProtocols = models[0]?.group === "Your protocols";
      if (this.#search.value !== "" || hasUserProtocols) this.#render();
    });
  }

  #render(): void {
    const words = this.#search.value.toLowerCase().match(/\S+/g) ?? [];
    const models = this.#models ?? [];
    const isSearching = words.length > 0;
    const entries = isSearching ? entriesMatching(words, models) : defaultEntries(models);
    const groups = [...Map.groupBy(entries, ({ group }) => group)].map(([group, groupEntries]) =>
      make(
        "div",
        {},
        make("h2", {}, group),
        ...groupEntries.map((each) => this.#item(each, isSearching)),
      ),
    );
    this.#groups.replaceChildren(...groups);
    const notice = this.#models === undefined ? "Searching …" : "No matching models.";
    this.#emptyNotice.textContent = entries.length > 0 ? "" : notice;
  }

  #item({ title, command }: Entry, showsModelName: boolean): HTMLElement {
    const item = button("pg-item", title, () => {
      this.#dialog.close();
      this.#onPick(command);
    });
    if (showsModelName) item.append(" ", make("small", {}, command.name));
    return item;
  }
}
