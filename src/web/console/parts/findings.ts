import { h, type JSX } from 'preact';
import type { Finding } from '../../../management/httpApi/index.ts';
import { card } from './layout.ts';

/** The current problems; nothing if there are none. */
export function findingsCard(findings: readonly Finding[]): JSX.Element | false {
  return findings.length > 0 && card('Needs attention', undefined, findingList(findings));
}

/** Each problem has its consequences below it. */
export function findingList(findings: readonly Finding[]): JSX.Element {
  const items = findings.map(({ severity, text, consequences = [] }) =>
    h('li', { class: `is-${severity}` }, text, consequences.length > 0 && consequenceList(consequences)),
  );

  return h('ul', { class: 'plain findings' }, items);
}

function consequenceList(consequences: readonly Finding[]): JSX.Element {
  const items = consequences.map(({ severity, text }) => h('li', { class: severity === 'bad' ? 'bad' : '' }, text));

  return h('ul', { class: 'consequences', 'aria-label': 'Consequences' }, items);
}
