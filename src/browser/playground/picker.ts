/**
 * The list of all runnable models. It comes from a worker, because the page itself has no models.
 */
import type { Command } from "../../report/playground/address.js";
import { make } from "./dom.js";
import type { Model } from "./jobs.js";
import { Runner } from "./runner.js";

let listed: Promise<readonly Model[]> | undefined;

function listModels(): Promise<readonly Model[]> {
  const job = { command: { name: "", flags: [] }, wants: "models", isAllowed: true } as const;
  return (listed ??= new Promise((resolve) => {
    new Runner().start(job, (reply) => resolve(reply.kind === "models" ? reply.models : []));
  }));
}

export class Picker {
  readonly element = make(
    "select.pg-picker",
    { "aria-label": "Model" },
    new Option("Choose a model", ""),
  );
  #name = "";

  constructor(onPick: (command: Command) => void) {
    this.element.options[0]!.disabled = true;
    void listModels().then((models) => {
      for (const [label, group] of Map.groupBy(models, (model) => model.group)) {
        this.element.append(
          make("optgroup", { label }, ...group.map(({ name }) => new Option(name))),
        );
      }
      this.show(this.#name);
      this.element.addEventListener("change", () => {
        const { name, nodes } = models.find((model) => model.name === this.element.value)!;
        onPick({ name, flags: nodes === undefined ? [] : [["nodes", String(nodes)]] });
      });
    });
  }

  show(name: string): void {
    this.#name = this.element.value = name;
    if (this.element.selectedIndex < 0) this.element.selectedIndex = 0;
  }
}
