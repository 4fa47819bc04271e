import { h, type JSX } from 'preact';
import type { OverviewApp } from '../../../management/httpApi/index.ts';
import { amount, moment, size } from '../parts/format.ts';
import { card, link, table, toned } from '../parts/layout.ts';
import { linkTo } from '../parts/route.ts';

type Data = OverviewApp['data'][number];

const titles = ['Application', 'State', 'Release', 'Instances', 'Requests per second', 'Data', 'Last full backup'];
const listedMax = 10;

/** The applications with their data and its last backup; nothing if there are none. */
export function appsCard(apps: readonly OverviewApp[]): JSX.Element | false {
  const rows = table('Applications and their data', titles, apps.slice(0, listedMax), (app) => [
    link(linkTo('apps', { app: app.name }), app.name),
    h('span', { class: 'text' }, toned(app.state.severity, app.state.text)),
    app.release > 0 && `v${app.release}`,
    `${app.ready} of ${app.wanted}`,
    amount(app.requestsPerSecond),
    app.data.map((data) => h('div', {}, dataText(data))),
    app.data.map((data) => h('div', {}, backupOf(data, app))),
  ]);

  const all = apps.length > listedMax && link(linkTo('apps'), `All ${apps.length}`);
  return apps.length > 0 && card('Applications', all, rows);
}

function backupOf({ backupAtMs }: Data, { isPreview }: OverviewApp): JSX.Element | string {
  if (backupAtMs !== undefined) return moment(backupAtMs);

  return isPreview ? 'a preview has none' : toned('warn', 'none');
}

function dataText({ service, kind, bytes, copies }: Data): string {
  const details = bytes === undefined ? '' : `, ${size(bytes)}, ${copies} ${copies === 1 ? 'copy' : 'copies'}`;
  return `${service}: ${kind}${details}`;
}
