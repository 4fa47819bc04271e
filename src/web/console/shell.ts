import { type FunctionComponent, h, type JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { LoginReport, OverviewReport } from '../../management/httpApi/index.ts';
import { AppsView } from './apps/appsView.ts';
import { StreamsView } from './apps/streamsView.ts';
import { KeysView } from './data/keysView.ts';
import { BackupsView } from './operate/backupsView.ts';
import { PolicyView } from './operate/policyView.ts';
import { UsersView } from './operate/usersView.ts';
import { MetricsView } from './overview/metricsView.ts';
import { OverviewView } from './overview/overviewView.ts';
import { Dialog } from './parts/dialog.ts';
import { useEvents } from './parts/events.ts';
import { Notice } from './parts/notice.ts';
import { useJson } from './parts/requests.ts';
import { linkTo, useRoute, type ViewProps } from './parts/route.ts';
import { isLoggedOut, useShared } from './parts/shared.ts';
import { CellsView } from './system/cellsView.ts';
import { LoopsView } from './system/loopsView.ts';
import { NetworkView } from './system/networkView.ts';

/** The first one is shown for an address without a view. */
const views: readonly (readonly [path: string, title: string, view: FunctionComponent<ViewProps>])[] = [
  ['apps', 'Applications', AppsView],
  ['overview', 'Overview', OverviewView],
  ['metrics', 'Metrics', MetricsView],
  ['cells', 'Peers and cells', CellsView],
  ['network', 'Network', NetworkView],
  ['loops', 'Loops', LoopsView],
  ['streams', 'Streams', StreamsView],
  ['data', 'Data', KeysView],
  ['policy', 'Policy', PolicyView],
  ['users', 'Users', UsersView],
  ['backups', 'Backups', BackupsView],
];

/** The navigation, the health of the system, and the selected view. */
export function Shell(): JSX.Element {
  const { path, query } = useRoute();
  const { value: overview, problem: streamProblem } = useEvents<OverviewReport>('overview?watch');
  const problem = useShared(isLoggedOut)
    ? 'The peer no longer accepts your login. Reload the page to log in again.'
    : streamProblem;
  const { value: login } = useJson<LoginReport>('whoami', 60_000);
  const [current, title, View] = views.find(([one]) => one === path) ?? views[0]!;
  const heading = useRef<HTMLHeadingElement>(null);
  const shown = useRef(current);

  useEffect(() => {
    document.title = `${title} · Selfman`;
    // Keyboard users continue in the new view.
    if (shown.current !== current) heading.current?.focus();
    shown.current = current;
  }, [current, title]);

  const health = problem === undefined ? overview?.health : ({ severity: 'bad', text: problem } as const);
  const links = views.map(([to, name]) =>
    h('a', { href: linkTo(to), 'aria-current': to === current ? 'page' : undefined }, name),
  );
  return h(
    'div',
    { class: 'shell' },
    h(
      'header',
      {},
      h('b', { class: 'brand' }, 'Selfman'),
      h('nav', { 'aria-label': 'Views' }, links),
      h('p', { class: 'legend' }, footerOf(overview, login)),
    ),
    h(
      'main',
      { class: problem === undefined ? '' : 'stale' },
      h('h1', { ref: heading, tabIndex: -1 }, title),
      h(
        'p',
        { id: 'health', role: 'status', 'data-state': health?.severity },
        health?.text ?? 'Loading the state of the system …',
      ),
      overview && login && h(View, { key: current, overview, login, query }),
      h(Notice, {}),
      h(Dialog, {}),
    ),
  );
}

function footerOf(overview: OverviewReport | undefined, login: LoginReport | undefined): string {
  const user = login?.isSecured ? ` User ${login.user}${login.mayWrite || login.mayOperate ? '' : ', read-only'}.` : '';
  return overview === undefined ? '' : `Peer ${overview.self}, version ${overview.version}.${user}`;
}
