import type { AppReport, DataReport } from '../../httpApi/index.ts';
import { element } from './element.ts';
import { size } from './figures.ts';
import { linkAbout } from './loops.ts';
import { type Field, fill } from './table.ts';

const pollMs = 3_000;
const timeoutMs = 10_000;

/** Shows the applications, as long as there are any. */
export function watchApps(): void {
  void refresh();
}

async function refresh(): Promise<void> {
  if (!document.hidden) await show().catch(() => undefined);
  setTimeout(() => void refresh(), pollMs);
}

async function show(): Promise<void> {
  const response = await fetch('apps', { cache: 'no-store', signal: AbortSignal.timeout(timeoutMs) });
  if (!response.ok) return;
  const apps = (await response.json()) as readonly AppReport[];
  element('apps-section').hidden = apps.length === 0;
  const titles = ['Application', 'Release', 'Service', 'Instances', 'Requests per second', 'p99', 'Goal', 'State'];
  fill(element('apps'), titles, apps.flatMap(rowsOf));
  const data = apps.flatMap(({ services }) => services.flatMap((service) => service.data ?? []));
  element('app-data-part').hidden = data.length === 0;
  fill(
    element('app-data'),
    ['Data', 'Kind', 'Primary', 'Other copies', 'Size', 'Last backup', 'State'],
    data.map(dataRowOf),
  );
}

function dataRowOf(report: DataReport): Field[] {
  const { app, service, kind, major, primary, standby, bytes, backupAtMs, state, problem } = report;
  const lagText = (lag: number): string => (kind === 'database' ? size(lag) : `${(lag / 1_000).toFixed(1)} s`);
  const copies = report.copies.map(({ peer, state, lag = 0 }) => {
    const notes = [peer === standby ? 'named' : '', state === 'following' ? `lag ${lagText(lag)}` : state];
    return `${peer} (${notes.filter(Boolean).join(', ')})`;
  });
  return [
    { text: `${app}.${service}`, href: linkAbout(app) },
    { text: kind === 'folder' ? kind : `PostgreSQL ${major}` },
    ...[primary, copies.join(', '), size(bytes)].map((text) => ({ text })),
    { text: backupAtMs === undefined ? (kind === 'folder' ? '' : 'none') : new Date(backupAtMs).toLocaleString() },
    { text: problem || state, tone: state === 'unavailable' ? 'bad' : problem === '' ? 'good' : 'warn' },
  ];
}

function rowsOf(app: AppReport): Field[][] {
  return app.services.map((service, i) => {
    const { name, kind, wanted, requestsPerSecond, latencyMs, goalMs, path } = service;
    const own = app.instances.filter((one) => one.service === name);
    const ready = own.filter(({ state }) => state === 'ready').length;
    const address = path === '' ? undefined : addressOf(app, service);
    return [
      i === 0 ? { text: app.name, href: linkAbout(app.name) } : { text: '' },
      { text: i === 0 && app.release > 0 ? `v${app.release}` : '' },
      { text: name, ...(address !== undefined && { href: address }) },
      { text: kind === 'store' ? '' : ready === wanted ? String(wanted) : `${ready} of ${wanted}` },
      { text: requestsPerSecond === 0 ? '' : requestsPerSecond.toFixed(1) },
      { text: msText(latencyMs) },
      { text: msText(goalMs) },
      stateOf(app, own, kind === 'store' ? service.data?.state !== 'unavailable' : ready >= wanted),
    ];
  });
}

function msText(ms: number): string {
  return ms === 0 ? '' : `${Math.round(ms)} ms`;
}

function stateOf({ isStopped, rollout }: AppReport, instances: AppReport['instances'], isWhole: boolean): Field {
  if (isStopped) return { text: 'stopped' };
  const failing = instances.find(({ state }) => state === 'failing');
  if (failing !== undefined) return { text: `failing on ${failing.peer}: ${failing.problem}`, tone: 'bad' };
  if (rollout !== undefined && !['live', 'back'].includes(rollout.phase))
    return { text: `v${rollout.to} is being rolled out`, tone: 'warn' };
  return isWhole ? { text: 'ok', tone: 'good' } : { text: 'starting', tone: 'warn' };
}

/** Names below `localhost` lead to this machine; from another one only a domain of its own leads to a service. */
function addressOf(
  { name, ingresses }: AppReport,
  { path, domains }: AppReport['services'][number],
): string | undefined {
  const port = ingresses
    .find(({ address }) => address !== '')
    ?.address.split(':')
    .at(-1);
  const isHere = /^(localhost|127\.|\[::1\])/.test(location.hostname);
  const host = isHere ? `${name}.localhost` : domains[0];
  return host === undefined || port === undefined ? undefined : `http://${host}:${port}${path}`;
}
