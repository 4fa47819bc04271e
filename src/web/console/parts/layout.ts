import { type ComponentChildren, h, type JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Severity } from '../../../management/httpApi/index.ts';
import type { Loaded } from './requests.ts';

const pageRows = 50;

/** A section with a title. `tools` stand beside the title. */
export function card(title: string, tools: ComponentChildren, ...content: ComponentChildren[]): JSX.Element {
  return h('section', { 'aria-label': title }, h('div', { class: 'bar' }, h('h2', {}, title), tools), ...content);
}

export function stack(...content: ComponentChildren[]): JSX.Element {
  return h('div', { class: 'stack' }, ...content);
}

export function note(...content: ComponentChildren[]): JSX.Element {
  return h('p', { class: 'legend' }, ...content);
}

export function toned(severity: Severity, text: string): JSX.Element {
  return h('span', { class: severity }, text);
}

export function link(href: string, text: string): JSX.Element {
  return h('a', { href }, text);
}

/** A link to another site. */
export function outerLink(url: string): JSX.Element {
  return h('a', { href: url, target: '_blank', rel: 'noreferrer' }, url);
}

export function badge(severity: Severity, text: string): JSX.Element {
  return h('span', { class: `badge is-${severity}` }, text);
}

/** Text in a table that wraps before the table would scroll. */
export function prose(...content: ComponentChildren[]): JSX.Element {
  return h('span', { class: 'text flexible' }, ...content);
}

/** Names with their values. Those without a value are left out. */
export function facts(entries: readonly (readonly [name: string, value: ComponentChildren])[]): JSX.Element {
  const given = entries.filter(([, value]) => Boolean(value));

  return h(
    'dl',
    { class: 'facts' },
    given.map(([name, value]) => [h('dt', {}, name), h('dd', {}, value)]),
  );
}

export function code(text: string): JSX.Element {
  return h('code', {}, text);
}

/** Text with its line breaks, in a box that the keyboard can scroll. */
export function block(label: string, text: string): JSX.Element {
  return h('pre', { tabIndex: 0, role: 'group', 'aria-label': label }, text);
}

/** `label`: for screen readers, if the text alone does not say what the button acts on. */
export function button(text: string, onClick: () => unknown, label?: string): JSX.Element {
  return h('button', { type: 'button', onClick, 'aria-label': label }, text);
}

export function select(
  label: string,
  value: string,
  options: readonly (readonly [value: string, text: string])[],
  onSelect: (value: string) => void,
): JSX.Element {
  const onChange = (event: Event): void => onSelect((event.target as HTMLSelectElement).value);
  return h(
    'select',
    { 'aria-label': label, value, onChange },
    options.map(([one, text]) => h('option', { value: one }, text)),
  );
}

/** Renders a value when it has arrived, and the reason if it cannot be read now. */
export function whenLoaded<T>(
  { value, problem }: Loaded<T>,
  render: (value: T) => ComponentChildren,
): ComponentChildren {
  return [
    problem !== undefined && h('p', { class: 'warn', role: 'alert' }, problem),
    value === undefined ? problem === undefined && note('Loading …') : render(value),
  ];
}

type Row = readonly ComponentChildren[];

/** A table that renders one page of its items at a time. `empty` is shown if there are none. */
export function table<T>(
  label: string,
  titles: readonly string[],
  items: readonly T[],
  rowOf: (item: T, index: number) => Row,
  empty = 'None.',
): JSX.Element {
  if (items.length === 0) return note(empty);
  return h(Table, { label, titles, length: items.length, rowAt: (i) => rowOf(items[i]!, i) });
}

interface TableProps {
  readonly label: string;
  readonly titles: readonly string[];
  readonly length: number;
  rowAt(index: number): Row;
}

function Table({ label, titles, length, rowAt }: TableProps): JSX.Element {
  const [page, setPage] = useState(0);
  const last = Math.ceil(length / pageRows) - 1;
  const first = Math.min(page, last) * pageRows;
  const rows = Array.from({ length: Math.min(pageRows, length - first) }, (_, i) =>
    h(
      'tr',
      {},
      rowAt(first + i).map((cell, column) => h('td', { 'data-title': titles[column] }, cell)),
    ),
  );
  const head = h(
    'thead',
    {},
    h(
      'tr',
      {},
      titles.map((title) => h('th', { scope: 'col' }, title)),
    ),
  );
  const turn = (by: number) => () => setPage(Math.max(0, Math.min(last, first / pageRows + by)));
  return h(
    'div',
    {},
    h(
      'div',
      { class: 'scroll', tabIndex: 0, role: 'group', 'aria-label': label },
      h('table', {}, head, h('tbody', {}, rows)),
    ),
    last > 0 &&
      h(
        'div',
        { class: 'bar pager' },
        button('Previous', turn(-1)),
        button('Next', turn(1)),
        note(`${first + 1} to ${first + rows.length} of ${length.toLocaleString('en')}`),
      ),
  );
}
