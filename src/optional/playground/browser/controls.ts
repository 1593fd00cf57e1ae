/**
 * The sliders of a run, and its other settings in a collapsed panel. They report changes; the URL holds the state.
 * The values to show come from a `Description`: the settings of a run, with all defaults filled in.
 */
import { make } from "../../../browser/dom.js";
import type { Description, Parameter } from "./jobs.js";
import { slidersOf, type Slider } from "./sliders.js";

/** Reports a changed setting. `key` is its name in the URL, such as "set=fanout". Empty `text` restores the default. */
export type OnChange = (key: string, text: string) => void;

interface Control {
  readonly element: HTMLElement;
  /** Shows the value in a run's settings. Returns false if the control cannot represent it and must be rebuilt. */
  readonly update: (description: Description) => boolean;
}

export class Controls {
  readonly #sliders = make("div.pg-sliders");
  readonly #fields = make("div.pg-fields");
  readonly element = this.#sliders;
  /** The collapsed panel. The caller places it and `element` on the page separately. */
  readonly fold = make(
    "details.pg-more",
    { hidden: "" },
    make("summary", {}, "All settings"),
    this.#fields,
  );
  readonly #onChange: OnChange;
  #controls: Control[] = [];
  /** The protocol and run names for which the controls were built, joined by commas; "" if there are no controls. */
  #builtFor = "";

  constructor(onChange: OnChange) {
    this.#onChange = onChange;
  }

  /** Reuses existing controls, so that an update does not interrupt a drag or move the focus. */
  show(description: Description): void {
    // `parts` names the runs of a multi-run scenario.
    const identity = [description.protocol, ...description.parts].join();
    if (identity === this.#builtFor && this.#tryUpdate(description)) return;
    this.#builtFor = identity;
    this.#rebuild(description);
  }

  /** Updates the existing controls. Stops and returns false at the first that cannot represent its value. */
  #tryUpdate(description: Description): boolean {
    return this.#controls.every(({ update }) => update(description));
  }

  #rebuild(description: Description): void {
    const { parts, parameters } = description;
    const sliders = slidersOf(description).map((slider) => this.#slider(slider));
    if (parts.length > 0) {
      // A dropdown before the sliders selects one run (`part`) of the scenario.
      sliders.unshift(this.#field("scenario", "Run", ({ part }) => part, parts));
    }
    const fields = [
      this.#field("seed", "seed", ({ seed }) => seed),
      this.#field("trials", "trials", ({ trials }) => trials),
      ...parameters.map((parameter, index) => this.#parameter(parameter, index)),
    ];
    this.#controls = [...sliders, ...fields];
    for (const { update } of this.#controls) update(description);
    this.#sliders.replaceChildren(...sliders.map(({ element }) => element));
    this.#fields.replaceChildren(...fields.map(({ element }) => element));
    this.fold.hidden = false;
  }

  clear(): void {
    this.#builtFor = "";
    this.#sliders.replaceChildren();
    this.fold.hidden = true;
  }

  /** Creates a slider whose position is an index into `values`. */
  #slider({ key, label, help, values, text: format }: Slider): Control {
    const input = make("input", {
      type: "range",
      max: values.length - 1,
      name: key,
      "aria-label": label,
    });
    const output = make("b");
    const selectedValue = (): number => values[Number(input.value)]!;
    const showValue = (): void => {
      const value = selectedValue();
      output.textContent = format(value);
      input.setAttribute("aria-valuetext", format(value));
      input.style.setProperty("--filled", `${(100 * Number(input.value)) / (values.length - 1)}%`);
    };
    input.addEventListener("input", () => {
      showValue();
      this.#onChange(key, String(selectedValue()));
    });
    const hint = help === "" ? undefined : make("small", {}, help);
    return {
      element: make("label.pg-slider", {}, make("span", {}, label), output, input, hint),
      update(description) {
        const { value } = slidersOf(description).find((each) => each.key === key)!;
        const index = values.indexOf(value);
        input.value = String(index);
        showValue();
        return index >= 0;
      },
    };
  }

  #parameter({ name, unit, choices, description: help }: Parameter, index: number): Control {
    // The value of a parameter with choices is the index of its choice.
    const read = ({ parameters }: Description) => {
      const { value } = parameters[index]!;
      return choices?.[value] ?? value;
    };
    const control = this.#field(`set=${name}`, unit ? `${name}, ${unit}` : name, read, choices);
    control.element.title = help;
    return control;
  }

  /**
   * Creates a text field, or a dropdown if there are `choices`. The command-line parsers validate its value later.
   * @param read picks the field's value from the settings of a run
   */
  #field(
    key: string,
    label: string,
    read: (description: Description) => string | number,
    choices?: readonly string[],
  ): Control {
    const input =
      choices === undefined
        ? make("input", { type: "text", name: key, autocomplete: "off" })
        : make("select", { name: key }, ...choices.map((choice) => new Option(choice)));
    let isTyping = false;
    input.addEventListener("input", () => (isTyping = true));
    input.addEventListener("blur", () => (isTyping = false));
    input.addEventListener("change", () => {
      isTyping = false;
      this.#onChange(key, input.value.trim());
    });
    return {
      element: make("label.pg-field", {}, make("span", {}, label), input),
      update(description) {
        if (!isTyping) input.value = String(read(description));
        return true;
      },
    };
  }
}
