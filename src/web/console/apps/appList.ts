import { type ComponentChildren, h, type JSX } from 'preact';
import { useState } from 'preact/hooks';
import {
  type AppReport,
  type AppUpdatesReport,
  type CertificateReport,
  localApp,
  type RemovedAppReport,
  type SourceReport,
} from '../../../management/httpApi/index.ts';
import { mayDeploy } from '../parts/changeRequests.ts';
import { amount, count, moment } from '../parts/format.ts';
import { badge, card, facts, link, note, prose, stack, table, toned } from '../parts/layout.ts';
import { useJson } from '../parts/requests.ts';
import { linkTo } from '../parts/route.ts';
import { bringBackButton } from './appActions.ts';
import {
  addressLinks,
  appLink,
  branchText,
  commitText,
  liveReleaseOf,
  previewFacts,
  releaseText,
  shortStateOf,
} from './appFacts.ts';
import type { AppsProps } from './appsView.ts';
import { DataCard } from './dataTable.ts';
import { LocalProgramLink } from './localProgram.ts';
import { OperationsCard } from './operationsCard.ts';

const refreshMs = 15_000;
const unfilteredMax = 8;

/** The first screen: each application with its addresses and its commit. */
export function AppList(props: AppsProps): JSX.Element {
  const { apps, sources, certificates, login } = props;
  const [filter, setFilter] = useState('');
  const updates = useJson<readonly AppUpdatesReport[]>('updates', refreshMs).value ?? [];
  const removed = useJson<readonly RemovedAppReport[]>('removed-apps', refreshMs).value ?? [];

  const isWanted = (name: string): boolean => name.includes(filter.trim().toLowerCase());
  const shown = apps.filter(({ name, isRehearsal }) => isWanted(name) && !isRehearsal);
  const coming = sources.filter(({ app }) => isWanted(app) && apps.every(({ name }) => name !== app));
  const tileOf = (app: AppReport): JSX.Element => appTile(app, props, updates);
  const tiles = [...shown.filter(({ expiresMs }) => expiresMs === undefined).map(tileOf), ...coming.map(comingTile)];
  const previews = shown.filter(({ expiresMs }) => expiresMs !== undefined).map(tileOf);

  const onInput = (event: Event): void => setFilter((event.target as HTMLInputElement).value);
  const tools = [
    (apps.length > unfilteredMax || filter !== '') &&
      h('input', { type: 'search', 'aria-label': 'Filter applications', placeholder: 'Filter', onInput }),
    mayDeploy(login) && h('a', { class: 'button primary', href: linkTo('apps', { new: '' }) }, 'New application'),
  ];
  const empty = filter === '' ? 'None yet. Deploy a git repository or a Compose file.' : 'None has such a name.';

  return stack(
    h(OperationsCard, { login }),
    card('All applications', tools, tiles.length > 0 ? tileList(tiles) : note(empty)),
    previews.length > 0 && card('Previews', undefined, tileList(previews)),
    apps.every(({ name }) => name !== localApp) && h(LocalProgramLink, { login }),
    h(DataCard, { login }),
    certificatesCard(certificates),
    removedCard(removed, props),
  );
}

function tileList(tiles: readonly JSX.Element[]): JSX.Element {
  return h('ul', { class: 'plain app-tiles' }, tiles);
}

function tile(name: string, state: JSX.Element, ...content: ComponentChildren[]): JSX.Element {
  return h('li', { key: name }, h('div', { class: 'bar' }, h('h3', {}, link(appLink(name), name)), state), ...content);
}

function appTile(
  app: AppReport,
  { sources, certificates }: AppsProps,
  updates: readonly AppUpdatesReport[],
): JSX.Element {
  const { name, rollout, services } = app;
  const { severity, text } = shortStateOf(app);
  const release = liveReleaseOf(app);
  const source = sources.find((one) => one.app === name);
  const rate = services.reduce((sum, service) => sum + service.requestsPerSecond, 0);
  const available = updates.find((one) => one.app === name)?.updates.length ?? 0;

  return tile(
    name,
    badge(severity, text),
    addressLinks(app, certificates),
    facts([
      ['Release', release && releaseText(release)],
      ['Commit', release?.commit && commitText(release.commit)],
      ['Follows', source && branchText(source)],
      ['Services', services.map((service) => service.name).join(', ')],
      ['Traffic', rate > 0 && `${amount(rate)} requests per second`],
      ...previewFacts(app, sources),
      ['Failed', rollout?.phase === 'back' && link(appLink(name), `v${rollout.to} was taken back`)],
      ['Repository', source && sourceProblemOf(source)],
      ['Updates', available > 0 && link(appLink(name, 'updates'), `${count(available, 'update')} available`)],
    ]),
  );
}

/** An application that follows a branch, and has no release yet. */
function comingTile(source: SourceReport): JSX.Element {
  const problem = sourceProblemOf(source);
  const state = problem ? badge('bad', 'failing') : badge('warn', 'not deployed yet');

  return tile(
    source.app,
    state,
    facts([
      ['Follows', branchText(source)],
      ['Repository', problem],
    ]),
  );
}

function sourceProblemOf({ app, problem, deployments }: SourceReport): JSX.Element | false {
  if (problem !== undefined) return toned('bad', problem);

  return deployments.at(-1)?.state === 'failed' && link(appLink(app, 'source'), 'its last commit has failed');
}

function certificatesCard(certificates: readonly CertificateReport[]): JSX.Element | false {
  const rows = table('Certificates', ['Domain', 'Expires', 'Renewal'], certificates, (one) => [
    one.domain,
    one.expiresMs === 0 ? 'not issued' : moment(one.expiresMs),
    prose(one.problem ? toned('bad', one.problem) : one.isGiven ? 'by an operator' : 'automatic'),
  ]);

  return certificates.length > 0 && card('Certificates', undefined, rows);
}

function removedCard(removed: readonly RemovedAppReport[], { login }: AppsProps): JSX.Element | false {
  const rows = table('Removed applications', ['Application', 'Removed', 'By', 'Action'], removed, (one) => [
    one.name,
    moment(one.atMs),
    one.by,
    bringBackButton(one.name, login),
  ]);

  return removed.length > 0 && card('Removed applications', undefined, rows);
}
