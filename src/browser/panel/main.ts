/** The browser's part of a report with "Try it here": the functions of every page, and the panel that runs trials. */
import type { RunRecord } from "../../records/run/record.js";
import { showChart } from "../charts.js";
import { mountPage } from "../page.js";
import { mountPictureView, type PictureView } from "../picture.js";
import { inflate } from "../inflate.js";
import { rasterOf } from "../raster.js";
import { pictureControls } from "../../report/documents/run/picture-section.js";
import { mountForm, startSettings } from "./form.js";
import { curveOf, factsOf, verdictOf } from "./outcome.js";
import { runInPage, type PanelSettings, type PanelTrial } from "./trial.js";

const MARKS = { fine: "✓ ", wrong: "✗ ", plain: "" } as const;

mountPanel(mountPage());

function mountPanel(records: readonly RunRecord[]): void {
  const form = mountForm(element("try-form") as HTMLFormElement, startSettings(records));
  const modules = new Map<string, Promise<WebAssembly.Module>>();
  const moduleOf = (place: HTMLElement): Promise<WebAssembly.Module> => {
    const module = modules.get(place.id) ?? compile(place);
    modules.set(place.id, module);
    return module;
  };
  let results: Results | undefined;
  form.onRun(() => {
    const settings = form.read();
    if (settings === undefined) return;
    form.setBusy(true);
    // The text must be painted first, because the trial then blocks the page's thread.
    afterPaint(async () => {
      results ??= new Results(records);
      try {
        const kernels = await moduleOf(element("try-module"));
        // Of a user's protocol; those of the package are beside the kernels.
        const own = document.getElementById(`try-module-${settings.protocol.id}`);
        const steps = own === null ? undefined : await moduleOf(own);
        results.show(settings, await runInPage({ kernels, steps }, settings));
      } catch (error) {
        results.say("wrong", `This browser could not run it: ${(error as Error).message}`);
      } finally {
        form.setBusy(false);
      }
    });
  });
}

class Results {
  readonly #records: readonly RunRecord[];
  readonly #picture: PictureView;
  #removeChart: () => void = () => undefined;

  constructor(records: readonly RunRecord[]) {
    this.#records = records;
    element("try-result").innerHTML = `<p class="status" id="try-status" role="status"></p>
<div class="try-told"><dl class="try-facts" id="try-facts"></dl><div id="try-chart"></div></div>
<div class="picture">${pictureControls("try", "Nodes by the round that informed them", "try-coverage-data")}</div>`;
    this.#picture = mountPictureView("try");
  }

  show(settings: PanelSettings, trial: PanelTrial): void {
    const { state, text } = verdictOf(settings, trial, this.#records);
    this.say(state, text);
    element("try-facts").innerHTML = factsOf(settings, trial);
    this.#removeChart();
    const chart = curveOf(settings, trial);
    this.#removeChart = showChart(element("try-chart"), chart);
    this.#picture.show(rasterOf(trial.raster.shape, trial.raster.pixels), {
      name: `${settings.protocol.id}-${settings.nodes}`,
      summary: `One pixel per node, coloured by the round that informed it. ${chart.model.summary}`,
    });
  }

  say(state: keyof typeof MARKS, text: string): void {
    const status = element("try-status");
    status.className = `status ${state}`;
    status.textContent = `${MARKS[state]}${text}`;
  }
}

async function compile(place: HTMLElement): Promise<WebAssembly.Module> {
  return WebAssembly.compile(await inflate(place.textContent));
}

function afterPaint(work: () => Promise<void>): void {
  requestAnimationFrame(() => setTimeout(() => void work(), 0));
}

function element(id: string): HTMLElement {
  return document.getElementById(id)!;
}
