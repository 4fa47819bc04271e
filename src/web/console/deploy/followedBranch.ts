import { type ComponentChildren, h, type JSX } from 'preact';
import { useState } from 'preact/hooks';
import {
  type CommitDeployment,
  isDeploying,
  type LoginReport,
  type SourceAccess,
  type SourceReport,
} from '../../../management/httpApi/index.ts';
import { appLink, commitText } from '../apps/appFacts.ts';
import { action, perform } from '../parts/actions.ts';
import { changeJson, mayDeploy, sendChange } from '../parts/changeRequests.ts';
import { moment, sentence } from '../parts/format.ts';
import { button, card, code, facts, link, note, prose, stack, table, toned, whenLoaded } from '../parts/layout.ts';
import { OutputBox } from '../parts/outputBox.ts';
import { pathWith, request, useLoaded } from '../parts/requests.ts';
import { linkWith, type ViewProps } from '../parts/route.ts';

const logRefreshMs = 2_000;
const states = {
  building: ['warn', 'building'],
  'rolling-out': ['warn', 'rolling out'],
  live: ['good', 'went live'],
  unchanged: ['good', 'changes nothing'],
  failed: ['bad', 'failed'],
  cancelled: ['warn', 'cancelled'],
} as const;

interface BranchProps extends Pick<ViewProps, 'login' | 'query'> {
  readonly source: SourceReport;
}

/** The branch that an application follows, with the deployments of its commits and its pull requests. */
export function FollowedBranch({ source, login, query }: BranchProps): JSX.Element {
  const { app, deployments, pullRequests } = source;
  const [access, setAccess] = useState<SourceAccess>();
  const all = [...deployments, ...pullRequests.flatMap(({ deployment }) => deployment ?? [])];
  const shown = all.find(({ number }) => String(number) === query['deployment']) ?? deployments.at(-1);

  const showAccess = async (): Promise<undefined> => {
    setAccess(await changeJson<SourceAccess>(login, 'POST', `sources/${app}/access`));
  };
  const tools = mayDeploy(login) && [
    deployButton(app, login),
    button('Show the webhook', () => perform(showAccess)),
    stopButton(app, login),
  ];

  return stack(
    card('Branch', tools, factsOf(source)),
    access && accessCard(access, () => setAccess(undefined)),
    shown && login.mayOperate && h(DeploymentLog, { app, deployment: shown }),
    commitsCard(deployments, login),
    pullRequestsCard(source, login),
  );
}

function factsOf({ url, branch, folder, head, problem, hold, isRequested }: SourceReport): JSX.Element {
  return facts([
    ['Repository', url],
    ['Branch', branch],
    ['Folder', folder],
    ['Head', head && commitText({ hash: head })],
    ['Next', isRequested && 'the head is deployed again'],
    ['Problem', problem && toned('bad', problem)],
    ['Not deployed', hold && toned('warn', `because ${hold}`)],
  ]);
}

function accessCard({ webhookUrls, webhookSecret, deployKey }: SourceAccess, onClose: () => void): JSX.Element {
  const urls = webhookUrls.map((url) => h('div', {}, code(url)));

  return card(
    'Webhook',
    button('Hide', onClose),
    facts([
      ['URL', urls],
      ['Secret', code(webhookSecret)],
      ['Deploy key', deployKey && code(deployKey)],
    ]),
    note('Enter these in the settings of the repository. Without a webhook, a push takes effect at the next poll.'),
  );
}

function commitsCard(deployments: readonly CommitDeployment[], login: LoginReport): JSX.Element {
  const rowOf = (one: CommitDeployment): readonly ComponentChildren[] => [
    prose(commitText(one.commit)),
    stateOf(one),
    one.release !== undefined && `v${one.release}`,
    moment(one.beganMs),
    logLinkOf(one, login),
  ];

  const titles = ['Commit', 'State', 'Release', 'Begun', 'Output'];
  return card(
    'Commits',
    undefined,
    table('Commits', titles, deployments.toReversed(), rowOf, 'None was deployed yet.'),
  );
}

function pullRequestsCard({ app, pullRequests }: SourceReport, login: LoginReport): JSX.Element | false {
  const titles = ['Pull request', 'Preview', 'State', 'Output', 'Action'];
  const rows = table('Pull requests', titles, pullRequests, ({ number, title, app: preview, deployment }) => [
    prose(`#${number} ${title}`),
    deployment?.release === undefined ? preview : link(appLink(preview), preview),
    deployment ? stateOf(deployment) : prose('It waits for a place, or its preview has expired.'),
    deployment && logLinkOf(deployment, login),
    mayDeploy(login) && deployButton(app, login, number),
  ]);

  return pullRequests.length > 0 && card('Pull requests', undefined, rows);
}

function stateOf({ state, problem }: CommitDeployment): JSX.Element {
  const [severity, text] = states[state];

  return prose(toned(severity, text), problem && note(sentence(problem)));
}

function logLinkOf({ number }: CommitDeployment, login: LoginReport): JSX.Element | false {
  return login.mayOperate && link(linkWith({ deployment: String(number) }), `Log ${number}`);
}

function DeploymentLog({
  app,
  deployment,
}: {
  readonly app: string;
  readonly deployment: CommitDeployment;
}): JSX.Element {
  const { number, commit } = deployment;
  const path = pathWith(`sources/${app}/log`, { deployment: number });
  const isOpen = isDeploying(deployment);
  const log = useLoaded(
    `${path} ${isOpen}`,
    async () => (await request(path)).text(),
    isOpen ? logRefreshMs : undefined,
  );

  return card(
    `Log ${number}`,
    undefined,
    h('p', {}, commitText(commit)),
    stateOf(deployment),
    whenLoaded(log, (text) => h(OutputBox, { label: 'Output of the deployment', text: text || 'No lines.' })),
  );
}

function deployButton(app: string, login: LoginReport, pull?: number): JSX.Element {
  const subject = pull === undefined ? app : `pull request ${pull}`;
  const question = {
    title: `Deploy ${subject} again`,
    verb: 'Deploy',
    text: 'Its newest commit is built and rolled out.',
  };

  return action('Deploy again', question, async () => {
    await sendChange(login, 'POST', pathWith(`sources/${app}/deploy`, { pull }));
    return `The newest commit of ${subject} is being deployed.`;
  });
}

function stopButton(app: string, login: LoginReport): JSX.Element {
  const question = {
    title: `Stop following the branch of ${app}`,
    verb: 'Stop following',
    isDestructive: true,
    text: `${app} keeps running, and a push no longer changes it. Its previews are deleted with their data.`,
  };

  return action('Stop following', question, async () => {
    await sendChange(login, 'DELETE', `sources/${app}`);
    return `${app} no longer follows a branch.`;
  });
}
