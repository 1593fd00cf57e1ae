/**
 * The sliders of a run, and its other settings in a collapsed panel. They report changes; the URL
 * holds the state.
 */
import { make } from "../dom.js";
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
  /** The collapsed panel. */
  readonly fold = make(
    "details.pg-more",
    { hidden: "" },
    make("summary", {}, "All settings"),
    this.#fields,
  );
  readonly #onChange: OnChange;
  #controls: Control[] = [];
  /** Identifies the protocol and scenario runs for which the controls were built. */
  #builtFor = "";

  constructor(onChange: OnChange) {
    this.#onChange = onChange;
  }

  /** Reuses existing controls, so that an update does not interrupt a drag or move the focus. */
  show(description: Description): void {
    // `parts` names the runs of a multi-run scenario, and `part` is the selected one.
    const { protocol, parts, parameters } = description;
    const identity = [protocol, ...parts].join();
    const isUpdatedInPlace =
      identity === this.#builtFor && this.#controls.every(({ update }) => update(description));
    if (isUpdatedInPlace) return;
    this.#builtFor = identity;
    const sliders = slidersOf(description).map((slider) => this.#slider(slider));
    if (parts.length > 0)
      sliders.unshift(this.#field("scenario", "Run", ({ part }) => part, parts));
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
  #slider({ key, label, help, values, text }: Slider): Control {
    const input = make("input", {
      type: "range",
      max: values.length - 1,
      name: key,
      "aria-label": label,
    });
    const output = make("b");
    const showValue = (): number => {
      const value = values[Number(input.value)]!;
      output.textContent = text(value);
      input.setAttribute("aria-valuetext", text(value));
      input.style.setProperty("--filled", `${(100 * Number(input.value)) / (values.length - 1)}%`);
      return value;
    };
    input.addEventListener("input", () => this.#onChange(key, String(showValue())));
    const hint = help === "" ? undefined : make("small", {}, help);
    return {
      element: make("label.pg-slider", {}, make("span", {}, label), output, input, hint),
      update(description) {
        const index = values.indexOf(
          slidersOf(description).find((each) => each.key === key)!.value,
        );
        input.value = String(index);
        showValue();
        return index >= 0;
      },
    };
  }

  #parameter({ name, unit, choices, description }: Parameter, index: number): Control {
    // The value of a parameter with choices is the index of its choice.
    const read = ({ parameters }: Description) => {
      const { value } = parameters[index]!;
      return choices?.[value] ?? value;
    };
    const control = this.#field(`set=${name}`, unit ? `${name}, ${unit}` : name, read, choices);
    control.element.title = description;
    return control;
  }

  /** Creates a text field or dropdown. Its value is validated later, by the command-line parsers. */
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
