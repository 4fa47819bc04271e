import type { Hold, Shape } from '../protocol.ts';

/** Draws shapes as SVG. An element is made once for each shape, and only moved afterwards. */
export class View {
  readonly #svg: SVGSVGElement;
  readonly #drawn = new Map<string, { readonly points: Shape['points']; readonly group: SVGElement }>();

  constructor(svg: SVGSVGElement) {
    this.#svg = svg;
  }

  draw(shapes: ReadonlyMap<string, Shape>, holds: ReadonlyMap<string, Hold>): void {
    for (const [id, { points, group }] of this.#drawn) {
      if (shapes.get(id)?.points === points) continue;
      group.remove();
      this.#drawn.delete(id);
    }
    let above: SVGElement | null = null;
    for (const shape of [...shapes.values()].sort((a, b) => (a.id < b.id ? 1 : -1))) {
      const group: SVGElement = this.#drawn.get(shape.id)?.group ?? this.#svg.insertBefore(groupOf(shape), above);
      this.#drawn.set(shape.id, { points: shape.points, group });
      const hold = holds.get(shape.id);
      const { x, y } = hold?.at ?? shape.at;
      group.setAttribute('transform', `translate(${x} ${y})`);
      group.classList.toggle('held', hold !== undefined);
      const label = group.lastElementChild;
      if (label !== null && label.textContent !== (hold?.by ?? '')) label.textContent = hold?.by ?? '';
      above = group;
    }
  }
}

/** The figure, a wider invisible copy for fingers to hit, and the label for the holder's name. */
function groupOf(shape: Shape): SVGElement {
  const group = element('g', { 'data-id': shape.id, color: shape.color, class: shape.type });
  const [figure, target] = [figureOf(shape), figureOf(shape)];
  figure.classList.add('figure');
  target.classList.add('target');
  group.append(target, figure, element('text', { class: 'holder', y: shape.type === 'text' ? -48 : -14 }));
  return group;
}

function figureOf({ type, points, text }: Shape): SVGElement {
  if (type === 'text') return Object.assign(element('text', {}), { textContent: text });
  if (type === 'pen') return element('path', { d: `M0 0 0 0 ${points.map(({ x, y }) => `${x} ${y}`).join(' ')}` });
  const { x = 0, y = 0 } = points[0] ?? {};
  const [width, height] = [Math.abs(x), Math.abs(y)];
  if (type === 'ellipse') return element('ellipse', { cx: x / 2, cy: y / 2, rx: width / 2, ry: height / 2 });
  return element('rect', { x: Math.min(0, x), y: Math.min(0, y), width, height, rx: 6 });
}

function element(name: string, attributes: Readonly<Record<string, string | number>>): SVGElement {
  const made = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [attribute, value] of Object.entries(attributes)) made.setAttribute(attribute, String(value));
  return made;
}
