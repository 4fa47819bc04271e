import { type FunctionComponent, h, type JSX } from 'preact';
import { type AppReport, type SourceReport, stoppedText } from '../../../management/httpApi/index.ts';
import { lifecycleButtons } from '../apps/appActions.ts';
import {
  addressLinks,
  appLink,
  branchText,
  commitText,
  liveReleaseOf,
  previewFacts,
  pullRequestOf,
  releaseText,
  shortStateOf,
} from '../apps/appFacts.ts';
import type { AppsProps } from '../apps/appsView.ts';
import { OperationsCard } from '../apps/operationsCard.ts';
import { DeploymentCard, fileDeployments } from '../deploy/fileDeployment.ts';
import { badge, card, facts, note, stack } from '../parts/layout.ts';
import { useShared } from '../parts/shared.ts';
import { DataTab } from './dataTab.ts';
import { DomainsTab } from './domainsTab.ts';
import { JobsTab } from './jobsTab.ts';
import { LogsTab } from './logsTab.ts';
import { ReleasesTab } from './releasesTab.ts';
import { SourceTab } from './sourceTab.ts';
import { SummaryTab } from './summaryTab.ts';
import { troubleLine } from './troubleCard.ts';
import { UpdatesTab } from './updatesTab.ts';
import { VariablesTab } from './variablesTab.ts';

export interface TabProps extends AppsProps {
  readonly app: AppReport;
  /** The branch that it follows. */
  readonly source: SourceReport | undefined;
}

type Tab = readonly [id: string, title: string, view: FunctionComponent<TabProps>];

const sourceTab: Tab = ['source', 'Source', SourceTab];
const variablesTab: Tab = ['variables', 'Variables', VariablesTab];
const allTabs: readonly Tab[] = [
  ['summary', 'Summary', SummaryTab],
  ['releases', 'Releases', ReleasesTab],
  ['logs', 'Logs', LogsTab],
  variablesTab,
  ['domains', 'Domains', DomainsTab],
  ['jobs', 'Jobs', JobsTab],
  ['data', 'Data', DataTab],
  ['updates', 'Updates', UpdatesTab],
  sourceTab,
];

/** The page of one application. It exists from the start of the first deployment on. */
export function AppPage(props: AppsProps & { readonly name: string }): JSX.Element {
  const { name, apps, sources, login, query } = props;
  const deployment = useShared(fileDeployments).get(name);
  const source = sources.find((one) => one.app === name);
  const known = apps.find((one) => one.name === name);
  if ((known ?? source ?? deployment ?? pullRequestOf(name, sources)) === undefined)
    return note(`There is no application ${name}.`);

  const app = known ?? withoutRelease(name);
  const tabs = app.releases.length > 0 ? allTabs : [sourceTab, variablesTab];
  const wanted = query['tab'] ?? (query['log'] === undefined ? undefined : 'logs');
  const [current, , View] = tabs.find(([id]) => id === wanted) ?? tabs[0]!;
  const links = tabs.map(([id, title]) =>
    h('a', { href: appLink(name, id), 'aria-current': id === current ? 'page' : undefined }, title),
  );

  const tabProps = { ...props, app, source };
  return stack(
    headOf(tabProps),
    h('nav', { class: 'tabs', 'aria-label': `Pages of ${name}` }, links),
    current !== 'summary' && troubleLine(app),
    h(OperationsCard, { app: name, login }),
    deployment && h(DeploymentCard, { app, deployment }),
    h(View, tabProps),
  );
}

function headOf({ app, source, sources, certificates, login }: TabProps): JSX.Element {
  const { severity, text } = shortStateOf(app);
  const release = liveReleaseOf(app);

  return card(
    app.name,
    [badge(severity, text), app.releases.length > 0 && lifecycleButtons(app, login)],
    addressLinks(app, certificates),
    facts([
      ['State', app.isStopped && stoppedText(app)],
      ['Release', release && releaseText(release)],
      ['Commit', release?.commit && commitText(release.commit)],
      ['Follows', source && branchText(source)],
      ...previewFacts(app, sources),
    ]),
  );
}

function withoutRelease(name: string): AppReport {
  const lists = { releases: [], services: [], jobs: [], runs: [], secrets: [], ingresses: [], instances: [] };

  return { name, isStopped: false, release: 0, deployedAtMs: 0, ...lists };
}
