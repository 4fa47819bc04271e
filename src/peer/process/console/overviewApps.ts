import { storeKindOf } from '../../../apps/hosting/service/index.ts';
import { type AppReport, type Condition, type OverviewApp, stateOfApp } from '../../../management/httpApi/index.ts';
import { currentCopies } from '../../health/index.ts';

const severities = ['bad', 'warn', 'good'];

/** Returns the applications for the overview, those with problems first. */
export function overviewApps(
  apps: readonly AppReport[],
  conditions: readonly Condition[],
  storeBackupMs: number | undefined,
): readonly OverviewApp[] {
  const all = apps.map((app) => ({
    name: app.name,
    release: app.release,
    ...(app.expiresMs !== undefined && { isPreview: true as const }),
    state: shortStateOf(app, conditions),
    ready: app.instances.filter(({ state }) => state === 'ready').length,
    wanted: app.services.reduce((sum, service) => sum + service.wanted, 0),
    requestsPerSecond: app.services.reduce((sum, service) => sum + service.requestsPerSecond, 0),
    data: app.services.flatMap((service) => dataOf(service, storeBackupMs) ?? []),
  }));

  return all.sort((a, b) => severities.indexOf(a.state.severity) - severities.indexOf(b.state.severity));
}

/** The overview lists the causes below the applications. */
function shortStateOf(app: AppReport, conditions: readonly Condition[]): OverviewApp['state'] {
  const worst = conditions.find((one) => one.app === app.name && one.severity !== 'info');
  if (worst === undefined) return stateOfApp(app);

  return worst.severity === 'critical'
    ? { severity: 'bad', text: 'failing' }
    : { severity: 'warn', text: 'needs attention' };
}

function dataOf(
  { name: service, kind, engine, data }: AppReport['services'][number],
  storeBackupMs: number | undefined,
): OverviewApp['data'][number] | undefined {
  if (storeKindOf({ kind, engine }) === 'redis') return { service, kind: 'keys', backupAtMs: storeBackupMs };
  if (data === undefined) return undefined;

  const size = data.state !== 'unavailable' && { bytes: data.bytes, copies: 1 + currentCopies(data).length };
  return { service, kind: data.kind, ...size, backupAtMs: data.backupAtMs };
}
