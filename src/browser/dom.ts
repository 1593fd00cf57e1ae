/** DOM helpers. Strings are inserted as text nodes, never as markup, because many come from the URL. */

type Child = Node | string | undefined;

/** Returns an element that is known to exist in the page. */
export function byId<Found extends Element = HTMLElement>(id: string): Found {
  return document.getElementById(id) as Element as Found;
}

/**
 * Creates an HTML element.
 * @param spec the tag with its classes: "p.note.small"
 */
export function make<Tag extends keyof HTMLElementTagNameMap>(
  spec: Tag | `${Tag}.${string}`,
  attributes: Readonly<Record<string, string | number>> = {},
  ...children: readonly Child[]
): HTMLElementTagNameMap[Tag] {
  const [tag, ...classes] = spec.split(".");
  const element = document.createElement(tag as Tag);
  for (const name of classes) if (name !== "") element.classList.add(name);
  return fillElement(element, attributes, children);
}

export function svg(
  tag: string,
  attributes: Readonly<Record<string, string | number>>,
  ...children: readonly Child[]
): SVGElement {
  return fillElement(
    document.createElementNS("http://www.w3.org/2000/svg", tag),
    attributes,
    children,
  );
}

/** @param spec the button's classes, joined by dots */
export function button(spec: string, label: string, onClick: () => void): HTMLButtonElement {
  const element = make<"button">(`button.${spec}`, { type: "button" }, label);
  element.addEventListener("click", onClick);
  return element;
}

function fillElement<Made extends Element>(
  element: Made,
  attributes: Readonly<Record<string, string | number>>,
  children: readonly Child[],
): Made {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  element.append(...children.filter((child) => child !== undefined));
  return element;
}

export function prefersReducedMotion(): boolean {
  return matchMedia("(prefers-reduced-motion: reduce)").matches;
}
