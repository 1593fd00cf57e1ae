/**
 * What the reader chose stays in the address (#picture-run=1&picture-step=12): after a reload, and for anybody who gets the link.
 * Every selection and slider with an id belongs to it.
 */
type Choice = HTMLSelectElement | HTMLInputElement;

const CHOICES = "main select[id], main input[type=range][id]";

/** Puts the selections of the address into the page, before anything is rendered. */
export function restoreSelections(): void {
  for (const [choice, value] of storedChoices()) {
    if (choice instanceof HTMLSelectElement && hasOption(choice, value)) choice.value = value;
  }
}

/** Moves the sliders to the values in the address, once their ranges are known; from then on the address follows the reader. */
export function keepChoices(): void {
  for (const [choice, value] of storedChoices()) {
    if (choice instanceof HTMLSelectElement) continue;
    choice.value = value;
    choice.dispatchEvent(new Event("input"));
  }
  // A slider changes the address when it is released.
  document.addEventListener("change", ({ target }) => {
    if (!(target instanceof Element) || !target.matches(CHOICES)) return;
    const { id, value } = target as Choice;
    const stored = choicesOfAddress();
    stored.set(id, value);
    history.replaceState(null, "", `#${stored.toString()}`);
  });
}

function choicesOfAddress(): URLSearchParams {
  const text = location.hash.slice(1);
  // The address of a section has no value.
  return new URLSearchParams(text.includes("=") ? text : "");
}

function storedChoices(): readonly (readonly [Choice, string])[] {
  return [...choicesOfAddress()].flatMap(([id, value]) => {
    const choice = document.getElementById(id);
    return choice?.matches(CHOICES) === true ? [[choice as Choice, value] as const] : [];
  });
}

function hasOption(select: HTMLSelectElement, value: string): boolean {
  return [...select.options].some((option) => option.value === value);
}
