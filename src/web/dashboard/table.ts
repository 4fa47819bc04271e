import { make, write } from './element.ts';

export interface Field {
  readonly text: string;
  readonly tone?: string;
  /** The link target. */
  readonly href?: string;
}

/**
 * Unchanged rows and cells are not replaced. Otherwise a click could miss its link, and selected text would be lost.
 */
export function fill(table: HTMLElement, titles: readonly string[], rows: readonly Field[][]): void {
  if (table.childElementCount === 0) {
    const head = document.createElement('tr');
    head.append(...titles.map((title) => make('th', title)));
    table.append(head);
  }
  const made = table.children;
  while (made.length > rows.length + 1) made[made.length - 1]!.remove();
  for (const [i, fields] of rows.entries()) {
    const row = made[i + 1] ?? table.appendChild(document.createElement('tr'));
    for (const [k, field] of fields.entries()) fillCell(row.children[k] ?? row.appendChild(make('td', '')), field);
  }
}

function fillCell(cell: Element, { text, tone = '', href }: Field): void {
  if (cell.className !== tone) cell.className = tone;
  const known = cell.querySelector('a');
  if (href === undefined) return write(cell, text);
  const link = known ?? document.createElement('a');
  if (known === null) cell.replaceChildren(link);
  if (link.getAttribute('href') !== href) link.href = href;
  write(link, text);
}
