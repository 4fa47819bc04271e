import { h, type JSX } from 'preact';
import { storeKindOf } from '../../../apps/hosting/service/index.ts';
import { type AppReport, type LoginReport, stateOfApp } from '../../../management/httpApi/index.ts';
import { type ChartSpec, HistoryCard } from '../overview/historyCard.ts';
import { chartedHosts } from '../overview/peerCharts.ts';
import { amount, milliseconds, moment, percent, size } from '../parts/format.ts';
import { card, link, stack, table, toned } from '../parts/layout.ts';
import { linkTo, type ViewProps } from '../parts/route.ts';
import { lifecycleButtons, restartButton, rollbackButton, scaleButton } from './appActions.ts';
import { AppLoops, useAppDecisions } from './appLoops.ts';
import { addressOf, readyInstances } from './appState.ts';
import { dataCard } from './dataTable.ts';
import { OperationsCard } from './operationsCard.ts';
import { settingsCard } from './settingsTable.ts';

const charts: readonly ChartSpec[] = [
  ['requestsPerSecond', 'Requests per second', amount],
  ['latencyP99Ms', 'Latency, 99th percentile', milliseconds],
  ['failuresPerSecond', 'Failures per second', amount],
  ['cpu', 'Processor, share of a core', percent],
  ['memoryBytes', 'Memory', size],
];

export function AppDetails({ app, login, overview, query }: ViewProps & { readonly app: AppReport }): JSX.Element {
  const { name } = app;
  const decisions = useAppDecisions(name, login);
  const peers = chartedHosts(overview, app);
  const { severity, text } = stateOfApp(app);
  const tools = [
    login.mayOperate && link(linkTo('apps', { app: name, log: '' }), 'Live log'),
    login.mayOperate && link(linkTo('apps', { app: name, log: 'requests' }), 'Access log'),
    lifecycleButtons(app, login),
  ];
  return stack(
    card(
      name,
      tools,
      h('p', {}, app.release > 0 && `Release v${app.release}: `, toned(severity, text)),
      servicesOf(app, login),
    ),
    h(OperationsCard, { app: name, login }),
    h(HistoryCard, {
      title: 'Traffic and resources by peer',
      charts,
      app: name,
      peers: peers.length > 0 ? peers : [overview.self],
      decisions,
      query,
    }),
    card('Instances', undefined, instancesOf(app, login)),
    settingsCard(app),
    card('Releases', undefined, releasesOf(app, login)),
    dataCard(
      app.services.flatMap(({ data }) => data ?? []),
      login,
    ),
    app.jobs.length + app.runs.length > 0 && card('Jobs', undefined, ...jobsOf(app, login)),
    h(AppLoops, { app: name, login, decisions }),
  );
}

function servicesOf(app: AppReport, login: LoginReport): JSX.Element {
  const titles = ['Service', 'Ready', 'Requests per second', 'Failures per second', 'p99', 'Goal', 'Memory', 'Action'];
  return table('Services', titles, app.services, (service) => {
    const { name, kind, wanted, requestsPerSecond, failuresPerSecond, latencyMs, goalMs } = service;
    const keys = service.keyPrefix && link(linkTo('data', { prefix: service.keyPrefix }), `Keys of ${name}`);
    if (kind === 'store')
      return [name, storeKindOf(service) === 'redis' ? 'store' : 'database', '', '', '', '', '', keys];

    const address = addressOf(app, service);
    return [
      address === undefined ? name : link(address, name),
      service.isPaused ? 'paused' : `${readyInstances(app, service)} of ${wanted}`,
      ...[requestsPerSecond, failuresPerSecond].map(amount),
      ...[latencyMs, goalMs].map((ms) => ms > 0 && milliseconds(ms)),
      service.memoryBytes !== undefined && size(service.memoryBytes),
      kind === 'program' && [
        !service.hasOneInstance && scaleButton(app.name, service, login),
        !app.isStopped && restartButton(app.name, name, login),
      ],
    ];
  });
}

function logLink(app: AppReport, id: string, login: LoginReport): JSX.Element | string {
  return login.mayOperate ? link(linkTo('apps', { app: app.name, log: id }), id) : id;
}

function instancesOf(app: AppReport, login: LoginReport): JSX.Element {
  const titles = ['Instance', 'Peer', 'Release', 'State', 'Since', 'Restarts', 'Last problem'];
  return table('Instances', titles, app.instances, ({ id, peer, release, state, sinceMs, restarts, problem }) => [
    logLink(app, id, login),
    ...[peer, `v${release}`],
    toned(state === 'ready' ? 'good' : state === 'failing' ? 'bad' : 'warn', state),
    ...[moment(sinceMs), restarts],
    h('span', { class: 'text' }, problem),
  ]);
}

function releasesOf(app: AppReport, login: LoginReport): JSX.Element {
  return table(
    'Releases',
    ['Release', 'Deployed', 'State', 'Action'],
    app.releases.toReversed(),
    ({ number, atMs, wasLive }) => [
      `v${number}`,
      moment(atMs),
      number === app.release ? toned('good', 'live') : wasLive ? 'was live' : 'never live',
      wasLive && number !== app.release && rollbackButton(app.name, number, login),
    ],
  );
}

function jobsOf(app: AppReport, login: LoginReport): JSX.Element[] {
  return [
    table(
      'Jobs',
      ['Job', 'Schedule', 'Last success', 'Problem'],
      app.jobs,
      ({ name, schedule, succeededAtMs, stuck }) => [
        ...[name, schedule, succeededAtMs === undefined ? 'none' : moment(succeededAtMs)],
        stuck ? toned('warn', `${stuck.id} has not ended, ${stuck.skipped} skipped`) : lastFailureOf(app, name),
      ],
      'No jobs are scheduled.',
    ),
    table(
      'Runs',
      ['Run', 'Peer', 'Time', 'State'],
      app.runs.toReversed(),
      (run) => [logLink(app, run.id, login), run.peer, moment(run.atMs), stateOfRun(run)],
      'No runs yet.',
    ),
  ];
}

/** Returns the problem of a job whose last finished run did not succeed. */
function lastFailureOf({ runs }: AppReport, job: string): JSX.Element | undefined {
  const own = runs.filter(({ id, isCancelled }) => id.startsWith(`${job}@`) && !isCancelled);
  const last = own.findLast(({ state }) => state !== 'placed' && state !== 'begun');

  return last === undefined || last.state === 'done' ? undefined : stateOfRun(last);
}

function stateOfRun({ state, problem, isCancelled }: AppReport['runs'][number]): JSX.Element {
  if (isCancelled) return h('span', { class: 'text' }, `cancelled: ${problem}`);

  return h('span', { class: 'text' }, problem === '' ? state : toned('bad', `${state}: ${problem}`));
}
