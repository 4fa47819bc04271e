import { type ComponentChildren, h, type JSX } from 'preact';
import type { CallableNamesReport, CallableReport } from '../../../management/httpApi/index.ts';
import { usePager } from '../data/pager.ts';
import { moment } from '../parts/format.ts';
import { block, card, link, note, stack, table, toned, whenLoaded } from '../parts/layout.ts';
import { pathWith, useJson } from '../parts/requests.ts';
import { linkTo, linkWith, navigateWith } from '../parts/route.ts';
import { callablesPath } from './callableTypes.ts';

const refreshMs = 5_000;
const labelLengthMax = 120;

interface CallableProps {
  readonly app: string;
  readonly type: string;
  /** The selected component. */
  readonly name: string | undefined;
}

/** The stored names of a type of callable components, and the record of one of them. */
export function CallableView({ app, type, name }: CallableProps): JSX.Element {
  const path = `${callablesPath(app)}/${encodeURIComponent(type)}`;
  const [after, buttons] = usePager();
  const page = useJson<CallableNamesReport>(pathWith(`${path}/names`, { after }));
  const record = useJson<CallableReport>(
    name === undefined ? undefined : pathWith(`${path}/record`, { name }),
    refreshMs,
  );

  const back = link(linkTo('apps', { app }), `Back to ${app}`);
  const list = whenLoaded(page, ({ names, next }) => [nameList(names, name), buttons(next)]);
  const details =
    name === undefined
      ? card('Component', undefined, note('Select a name, or enter any.'))
      : whenLoaded(record, (report) => [stateCard(name, report), timersCard(report), attributesCard(report)]);

  return h('div', { class: 'split' }, card(`Names of ${type}`, back, lookupForm(name), list), stack(details));
}

/** Quotes show empty names and spaces. Characters that are invisible or turn the text around become escapes. */
function labelOf(name: string): string {
  const quoted = JSON.stringify(name.length > labelLengthMax ? `${name.slice(0, labelLengthMax)}…` : name);
  return quoted.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (found) => `\\u{${found.codePointAt(0)!.toString(16)}}`);
}

function lookupForm(name = ''): JSX.Element {
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    navigateWith({ name: String(new FormData(event.target as HTMLFormElement).get('name')) });
  };

  const input = h('input', { key: name, type: 'text', name: 'name', defaultValue: name, spellcheck: false });
  return h(
    'form',
    { class: 'search lookup', onSubmit },
    h('label', {}, 'Name', input),
    h('button', { type: 'submit' }, 'Show'),
  );
}

function nameList(names: readonly string[], selected: string | undefined): JSX.Element {
  if (names.length === 0) return note('No stored names on this page.');

  const items = names.map((name) =>
    h('li', {}, h('a', { href: linkWith({ name }), 'aria-current': name === selected || undefined }, labelOf(name))),
  );
  return h('ul', { class: 'plain key-list' }, items);
}

function stateCard(name: string, report: CallableReport): JSX.Element {
  const place = note(`Range ${report.range}, owned by ${report.owner || 'no instance'}.`);
  return card('Component', undefined, h('p', { class: 'value name' }, labelOf(name)), place, stateOf(report));
}

function stateOf({ record, state }: CallableReport): ComponentChildren {
  if (record === 'invalid') return h('p', {}, toned('bad', 'Another program has overwritten its record.'));
  if (state === undefined) return note('No state is stored. Its next call begins with the initial state.');

  const cut = state.text.endsWith('…') && ' Only the beginning is shown.';
  return [
    note(`Version ${state.version}, ${state.length.toLocaleString('en')} characters.`, cut),
    block('State', state.text),
  ];
}

function timersCard({ timers, timerCount }: CallableReport): JSX.Element {
  const rows = table('Timers', ['Handler', 'Id', 'Due', 'Failures', 'Data'], timers, (timer) => [
    timer.handler,
    wrapped(timer.id),
    Number.isNaN(new Date(timer.atMs).getTime()) ? 'never' : moment(timer.atMs),
    timer.failures,
    wrapped(timer.data),
  ]);

  return card('Timers', timerCount > timers.length && note(`The earliest ${timers.length} of ${timerCount}`), rows);
}

function attributesCard({ attributes }: CallableReport): JSX.Element {
  const rows = table(
    'Attributes',
    ['Attribute', 'Value', 'Set for'],
    attributes,
    ({ name, value, scope }) => [name, wrapped(value), scope === 'name' ? 'this name' : 'all names'],
    'All have their initial values.',
  );

  return card('Attributes', undefined, rows);
}

function wrapped(text: string): JSX.Element {
  return h('span', { class: 'text value' }, text);
}
