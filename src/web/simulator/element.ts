import { make, shape } from '../dashboard/index.ts';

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
