import { h, type JSX } from 'preact';
import { storeKindOf } from '../../../apps/hosting/service/index.ts';
import type { AppReport, LoginReport } from '../../../management/httpApi/index.ts';
import { restartButton, scaleButton } from '../apps/appActions.ts';
import { logLink } from '../apps/appFacts.ts';
import { AppLoops, useAppDecisions } from '../apps/appLoops.ts';
import { EndedOperations } from '../apps/operationsCard.ts';
import { type ChartSpec, HistoryCard } from '../overview/historyCard.ts';
import { chartedHosts } from '../overview/peerCharts.ts';
import { amount, milliseconds, moment, percent, size } from '../parts/format.ts';
import { card, link, prose, stack, table, toned } from '../parts/layout.ts';
import { linkTo } from '../parts/route.ts';
import type { TabProps } from './appPage.ts';
import { settingsCard } from './settingsTable.ts';
import { TroubleCard } from './troubleCard.ts';

const charts: readonly ChartSpec[] = [
  ['requestsPerSecond', 'Requests per second', amount],
  ['latencyP99Ms', 'Latency, 99th percentile', milliseconds],
  ['failuresPerSecond', 'Failures per second', amount],
  ['cpu', 'Processor, share of a core', percent],
  ['memoryBytes', 'Memory', size],
];

/** The problems, services, instances and metrics of an application. */
export function SummaryTab({ app, login, overview, query }: TabProps): JSX.Element {
  const { name } = app;
  const decisions = useAppDecisions(name, login);
  const peers = chartedHosts(overview, app);

  return stack(
    h(TroubleCard, { app, login }),
    card('Services', undefined, servicesOf(app, login)),
    card('Instances', undefined, instancesOf(app, login)),
    h(HistoryCard, {
      title: 'Traffic and resources by peer',
      charts,
      app: name,
      peers: peers.length > 0 ? peers : [overview.self],
      decisions,
      query,
    }),
    settingsCard(app),
    h(EndedOperations, { app: name, login }),
    h(AppLoops, { app: name, login, decisions }),
  );
}

function servicesOf(app: AppReport, login: LoginReport): JSX.Element {
  const titles = ['Service', 'Ready', 'Requests per second', 'Failures per second', 'p99', 'Goal', 'Memory', 'Action'];

  return table('Services', titles, app.services, (service) => {
    const { name, kind, wanted, requestsPerSecond, failuresPerSecond, latencyMs, goalMs } = service;
    const keys = service.keyPrefix && link(linkTo('data', { prefix: service.keyPrefix }), `Keys of ${name}`);
    if (kind === 'store')
      return [name, storeKindOf(service) === 'redis' ? 'store' : 'database', ...Array(5).fill(undefined), keys];

    const ready = app.instances.filter((one) => one.service === name && one.state === 'ready');
    return [
      name,
      service.isPaused ? 'paused' : `${ready.length} of ${wanted}`,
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

function instancesOf(app: AppReport, login: LoginReport): JSX.Element {
  const titles = ['Instance', 'Peer', 'Release', 'State', 'Since', 'Restarts', 'Last problem'];

  return table('Instances', titles, app.instances, ({ id, peer, release, state, sinceMs, restarts, problem }) => [
    login.mayOperate ? link(logLink(app.name, id), id) : id,
    peer,
    `v${release}`,
    toned(state === 'ready' ? 'good' : state === 'failing' ? 'bad' : 'warn', state),
    moment(sinceMs),
    restarts,
    problem !== '' && prose(problem),
  ]);
}
