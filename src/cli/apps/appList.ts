import {
  type AppReport,
  type Condition,
  isRollingOut,
  type StatusReport,
  severityLabels,
  shortHashOf,
  stoppedText,
  textOfCondition,
} from '../../management/httpApi/index.ts';
import { emptySources } from '../../peer/health/index.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { assessHere } from '../connection/systemHealth.ts';
import { Exit } from '../core/exit.ts';
import { table, timeText } from '../core/format.ts';
import { dataStateText } from './appData.ts';
import { appNamed } from './apps.ts';
import { previewLines } from './rollout.ts';
import { parseAppName } from './serviceName.ts';

type Service = AppReport['services'][number];

const titles = ['APP', 'RELEASE', 'SERVICE', 'INSTANCES', 'REQ/S', 'P99', 'GOAL', 'STATE'];
const releaseTitles = ['APP', 'RELEASE', 'DEPLOYED', 'COMMIT', 'STATE', 'CHANGED SECRETS'];
const longTitles = ['INSTANCE', 'PEER', 'RELEASE', 'STATE', 'RESTARTS', 'ISOLATION', 'PROBLEM'];

/** Shows all applications: each service, or with `long` each instance. */
export async function listApps(
  name: string | undefined,
  {
    long,
    json,
    ...flags
  }: PeerFlags & { readonly long?: boolean; readonly releases?: boolean; readonly json?: boolean },
): Promise<void> {
  const apps =
    name === undefined ? await fetchJson<readonly AppReport[]>('/apps', flags) : [await reportOf(name, flags)];
  if (json) return console.log(JSON.stringify(apps, null, 2));
  if (apps.length === 0) return console.log('There are no applications. selfman deploy runs what is in a folder.');
  if (flags.releases) return console.log(table(releaseTitles, apps.flatMap(releaseRows)));
  if (long) return console.log(table(longTitles, apps.flatMap(instanceRows)));

  console.log(appsText(apps, await conditionsOf(apps, flags)));
}

export async function hasApp(name: string, flags: PeerFlags): Promise<boolean> {
  return (await fetchJson<readonly AppReport[]>('/apps', flags)).some((one) => one.name === name);
}

/** Returns the report of `APP`, or its part for `APP.SERVICE`. */
export async function reportOf(name: string, flags: PeerFlags): Promise<AppReport> {
  const { app, part } = parseAppName(name);
  const report = await appNamed(app, flags);
  if (part === undefined) return report;

  const services = report.services.filter((one) => one.name === part);
  if (services.length === 0) throw new Exit(1, `${app} has no service ${part}. selfman apps ${app} lists them.`);

  return { ...report, services, jobs: [], instances: report.instances.filter(({ service }) => service === part) };
}

/** Returns the table of services, and below it their problems. */
export function appsText(apps: readonly AppReport[], conditions: readonly Condition[]): string {
  const problems = conditions.filter(({ severity }) => severity !== 'info');
  const rows = apps.flatMap((app) => rowsOf(app, problems));
  const lines = [
    ...problems.map((one) => `${severityLabels[one.severity]}: ${textOfCondition(one)}`),
    ...apps.flatMap((app) =>
      app.stops?.some(({ by }) => by !== undefined) ? `${app.name} is ${stoppedText(app)}.` : [],
    ),
    ...apps.flatMap(previewLines),
  ];

  return [table(titles, rows), lines.join('\n')].join('\n\n').trimEnd();
}

async function conditionsOf(apps: readonly AppReport[], flags: PeerFlags): Promise<readonly Condition[]> {
  if (apps[0]?.conditions !== undefined) return apps.flatMap(({ conditions = [] }) => conditions);

  // An older peer sends none.
  const status = await fetchJson<StatusReport>('/status', flags);
  return assessHere(status, { ...emptySources, apps }).conditions.filter(({ app }) => app !== undefined);
}

function rowsOf(app: AppReport, problems: readonly Condition[]): string[][] {
  const release = app.release === 0 ? '-' : `v${app.release}`;
  const about = (name: string): readonly Condition[] =>
    problems.filter(({ subject }) => subject === `${app.name}.${name}`);

  const services = app.services.flatMap((service) => serviceRows(app, service, about(service.name)));
  const jobs = app.jobs
    .filter(({ name }) => about(name).length > 0)
    .map(({ name, stuck }) => [name, 'job', '', '', '', stuck === undefined ? 'failed' : 'stuck']);

  const rows = [...services, ...jobs].map((row) => [app.name, release, ...row]);
  return rows.length > 0
    ? rows
    : [[app.name, release, '', '', '', '', '', app.release === 0 ? 'not deployed yet' : 'ok']];
}

function serviceRows(app: AppReport, service: Service, problems: readonly Condition[]): string[][] {
  const { name, kind, engine, data, wanted, min, max, requestsPerSecond, latencyMs, goalMs } = service;
  if (kind === 'store') {
    const withoutData = engine === undefined ? 'ok' : 'starting';
    return [[name, '-', '', '', '', data === undefined ? withoutData : dataStateText(data)]];
  }

  const ready = app.instances.filter((one) => one.service === name && one.state === 'ready').length;
  const count = `${ready === wanted ? wanted : `${ready} of ${wanted}`}${min === max ? '' : ` (${min}-${max})`}`;
  const rate = requestsPerSecond === 0 ? '' : String(Number(requestsPerSecond.toPrecision(2)));
  const ending = service.failure === undefined ? 'completed' : 'failed';
  const state = service.isPaused ? 'paused' : service.isDone ? ending : stateOf(app, problems);

  const row = [name, count, rate, msText(latencyMs), msText(goalMs), state];
  return data === undefined
    ? [row]
    : [row, [name, data.isVolume ? 'volume' : 'folder', '', '', '', dataStateText(data)]];
}

function stateOf(app: AppReport, [worst]: readonly Condition[]): string {
  if (app.isStopped) return 'stopped';
  if (worst?.severity === 'critical') return 'failing';
  if (isRollingOut(app)) return `v${app.rollout!.to} is being rolled out`;
  if (app.release === 0) return 'failing';
  return worst === undefined ? (app.sleep ?? 'ok') : 'degraded';
}

function msText(ms: number): string {
  return ms === 0 ? '' : `${Math.round(ms)} ms`;
}

function instanceRows({ name, instances, runs }: AppReport): string[][] {
  const ofRuns = runs
    .filter(({ state }) => state === 'begun')
    .map(({ id, peer }) => [`${name} ${id}`, peer, '', 'running', '', '', '']);
  const ofInstances = instances.map(({ id, peer, release, state, restarts, isolation, problem }) => [
    `${name} ${id}`,
    peer,
    `v${release}`,
    state,
    String(restarts),
    isolation,
    problem,
  ]);

  return [...ofInstances, ...ofRuns];
}

function releaseRows({ name, releases, release: live }: AppReport): string[][] {
  return releases.map(({ number, atMs, commit, wasLive, changedSecrets = [] }) => [
    name,
    `v${number}`,
    timeText(atMs),
    commit === undefined ? '' : `${shortHashOf(commit.hash)}${commit.hasChanges ? ' with changes' : ''}`,
    number === live ? 'live' : wasLive ? 'was live' : 'never live',
    changedSecrets.join(', '),
  ]);
}
