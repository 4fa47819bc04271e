const namespace = 'http://www.w3.org/2000/svg';

export function element<T extends Element = HTMLElement>(id: string): T {
  const found = document.querySelector<T>(`#${id}`);
  if (found === null) throw new Error(`the page has no element ${id}`);
  return found;
}

/** Writes a text only if it has changed, so that selected text stays selected and the page needs no new layout. */
export function write(one: Element, text: string): void {
  if (one.textContent !== text) one.textContent = text;
}

export function make<K extends keyof HTMLElementTagNameMap>(
  name: K,
  text: string,
  ...inside: readonly Node[]
): HTMLElementTagNameMap[K] {
  const made = document.createElement(name);
  made.textContent = text;
  made.append(...inside);
  return made;
}

/** A shape of a drawing. */
export function shape(name: string, attributes: Readonly<Record<string, string | number>>, text = ''): SVGElement {
  const made = document.createElementNS(namespace, name) as SVGElement;
  for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, String(value));
  made.textContent = text;
  return made;
}

/** The head of the arrows of a drawing, by its id. */
export function arrowHead(id: string): Element {
  const size = { refX: 7, refY: 4, markerWidth: 10, markerHeight: 10, markerUnits: 'userSpaceOnUse' };
  const marker = shape('marker', { id, viewBox: '0 0 8 8', orient: 'auto', ...size });
  marker.append(shape('path', { d: 'M0 0L8 4L0 8z', class: id }));
  return marker;
}

export function button(text: string, press: () => void): HTMLButtonElement {
  const made = make('button', text);
  made.type = 'button';
  made.addEventListener('click', press);
  return made;
}
