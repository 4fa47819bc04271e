import { h, type JSX } from 'preact';
import type { DataReport, LoginReport } from '../../../management/httpApi/index.ts';
import { milliseconds, moment, size } from '../parts/format.ts';
import { card, table, toned } from '../parts/layout.ts';
import { primaryButton } from './appActions.ts';

const titles = ['Data', 'Kind', 'Primary', 'Other copies', 'Size', 'Last full backup', 'State', 'Action'];

/** The databases and kept folders; nothing if there are none. */
export function dataCard(reports: readonly DataReport[], login: LoginReport): JSX.Element | false {
  const rows = table('Databases and folders', titles, reports, (report) => {
    const { app, service, kind, isVolume, major, primary, bytes, backupAtMs, state, problem } = report;
    const severity = state === 'unavailable' ? 'bad' : state === 'ok' && problem === '' ? 'good' : 'warn';
    return [
      `${app}.${service}`,
      kind === 'database' ? `PostgreSQL ${major ?? ''}` : isVolume ? 'volume' : kind,
      primary,
      h('span', { class: 'text flexible' }, copiesOf(report)),
      size(bytes),
      h('span', { class: 'text flexible' }, backupAtMs === undefined ? 'none' : moment(backupAtMs)),
      h('span', { class: 'text flexible' }, toned(severity, problem || (report.isAsleep ? 'asleep' : state))),
      primaryButton(report, login),
    ];
  });
  return reports.length > 0 && card('Databases and folders', undefined, rows);
}

function copiesOf({ kind, isVolume, copies, standby }: DataReport): string {
  const texts = copies.map(({ peer, state, lag = 0 }) => {
    const progress =
      state === 'following' && !isVolume ? `lag ${kind === 'database' ? size(lag) : milliseconds(lag)}` : state;
    return `${peer} (${peer === standby ? 'standby, ' : ''}${progress})`;
  });
  return texts.join(', ');
}
