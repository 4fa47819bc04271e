import type { JSX } from 'preact';
import type { DataReport, LoginReport } from '../../../management/httpApi/index.ts';
import { milliseconds, moment, size } from '../parts/format.ts';
import { card, prose, table, toned } from '../parts/layout.ts';
import { useJson } from '../parts/requests.ts';
import { primaryButton } from './appActions.ts';
import { stateOfData } from './dataState.ts';

const titles = ['Data', 'Kind', 'Primary', 'Other copies', 'Size', 'Last full backup', 'State', 'Action'];
const refreshMs = 5_000;

/** The databases and kept folders of all applications, or of one. There is no card without any. */
export function DataCard({ app, login }: { readonly app?: string; readonly login: LoginReport }): JSX.Element | null {
  const { value = [] } = useJson<readonly DataReport[]>('app-data', refreshMs);
  const reports = value.filter((one) => one.app === (app ?? one.app));
  if (reports.length === 0) return null;

  const rows = table('Databases and folders', titles, reports, (report) => {
    const { service, kind, isVolume, major, primary, bytes, backupAtMs } = report;
    const { severity, text } = stateOfData(report);

    return [
      `${report.app}.${service}`,
      kind === 'database' ? `PostgreSQL ${major ?? ''}` : isVolume ? 'volume' : kind,
      primary,
      report.copies.length > 0 && prose(copiesOf(report)),
      size(bytes),
      prose(backupAtMs === undefined ? 'none' : moment(backupAtMs)),
      prose(toned(severity, text)),
      primaryButton(report, login),
    ];
  });

  return card('Databases and folders', undefined, rows);
}

function copiesOf({ kind, isVolume, copies, standby }: DataReport): string {
  const texts = copies.map(({ peer, state, lag = 0 }) => {
    const progress =
      state === 'following' && !isVolume ? `lag ${kind === 'database' ? size(lag) : milliseconds(lag)}` : state;
    return `${peer} (${peer === standby ? 'standby, ' : ''}${progress})`;
  });
  return texts.join(', ');
}
