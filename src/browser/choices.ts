/**
 * Stores the reader's choices in the URL (#picture-run=1&picture-step=12), for reloads and shared
 * links. This covers every select and slider that has an id.
 */
type Choice = HTMLSelectElement | HTMLInputElement;

const CHOICES = "main select[id], main input[type=range][id]";

/** Sets the <select> elements from the URL, before anything is rendered. `keepChoices` sets the sliders later. */
export function restoreSelections(): void {
  for (const [choice, value] of storedChoices()) {
    if (choice instanceof HTMLSelectElement && hasOption(choice, value)) choice.value = value;
  }
}

/**
 * Sets the sliders from the URL, once their ranges are known. After that, each change updates the
 * URL.
 */
export function keepChoices(): void {
  for (const [choice, value] of storedChoices()) {
    if (choice instanceof HTMLSelectElement) continue;
    choice.value = value;
    choice.dispatchEvent(new Event("input"));
  }
  let stored = urlParameters();
  const store = (): void => history.replaceState(null, "", `#${stored.toString()}`);
  // A link to a section replaces the fragment. By now the browser has scrolled there.
  addEventListener("hashchange", () => {
    if (urlParameters().size > 0) stored = urlParameters();
    else if (stored.size > 0) store();
  });
  // A slider changes the URL when it is released.
  document.addEventListener("change", ({ target }) => {
    if (!(target instanceof Element) || !target.matches(CHOICES)) return;
    const { id, value } = target as Choice;
    stored.set(id, value);
    store();
  });
}

function urlParameters(): URLSearchParams {
  const text = location.hash.slice(1);
  // A fragment without "=" is an ordinary section link.
  return new URLSearchParams(text.includes("=") ? text : "");
}

function storedChoices(): readonly (readonly [Choice, string])[] {
  return [...urlParameters()].flatMap(([id, value]) => {
    const choice = document.getElementById(id);
    return choice?.matches(CHOICES) === true ? [[choice as Choice, value] as const] : [];
  });
}

function hasOption(select: HTMLSelectElement, value: string): boolean {
  return [...select.options].some((option) => option.value === value);
}
