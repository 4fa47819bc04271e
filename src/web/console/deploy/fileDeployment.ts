import { h, type JSX } from 'preact';
import type { AppReport, DeployLine, FilesRequest, Finding, LoginReport } from '../../../management/httpApi/index.ts';
import { sendChange } from '../parts/changeRequests.ts';
import { sentence } from '../parts/format.ts';
import { jsonLinesOf } from '../parts/jsonLines.ts';
import { button, card } from '../parts/layout.ts';
import { OutputBox } from '../parts/outputBox.ts';
import { changes } from '../parts/requests.ts';
import { Shared } from '../parts/shared.ts';
import { brokenOff } from '../parts/workflows.ts';

const outputLengthMax = 200_000;

type Progress =
  | { readonly kind: 'building'; cancel(): void }
  | { readonly kind: 'released'; readonly release: number }
  | { readonly kind: 'failed'; readonly problem: string };

/** A deployment of pasted files that this page has begun. */
export interface FileDeployment {
  readonly progress: Progress;
  readonly output: string;
}

/** By application. The request belongs to the page and not to a view, so a look at another view does not end it. */
export const fileDeployments = new Shared<ReadonlyMap<string, FileDeployment>>(new Map());

addEventListener('beforeunload', (event) => {
  if ([...fileDeployments.value.values()].some(({ progress }) => progress.kind === 'building')) event.preventDefault();
});

/** Resolves when the peer has accepted the request. `onRelease` is called when it has stored the files. */
export async function deployFiles(
  app: string,
  json: FilesRequest,
  login: LoginReport,
  onRelease: () => unknown,
): Promise<void> {
  if (fileDeployments.value.get(app)?.progress.kind === 'building')
    throw new Error(`A deployment of ${app} is in progress. Wait for its end, or cancel it.`);

  const connection = new AbortController();
  const response = await sendChange(login, 'PUT', `apps/${app}/files`, { json, signal: connection.signal });

  void follow(app, response, connection).then(({ kind }) => kind === 'released' && onRelease());
}

async function follow(app: string, response: Response, connection: AbortController): Promise<Progress> {
  let progress: Progress = { kind: 'building', cancel: () => connection.abort() };
  let output = '';
  let problem = brokenOff;
  store(app, { progress, output });

  try {
    for await (const line of jsonLinesOf<DeployLine>(response)) {
      if (line.kind === 'text') output = (output + line.text).slice(-outputLengthMax);
      if (line.kind === 'release') progress = { kind: 'released', release: line.release };
      if (line.kind === 'error')
        progress = { kind: 'failed', problem: sentence(`Nothing was deployed: ${line.error}`) };
      store(app, { progress, output });
    }
  } catch {
    if (connection.signal.aborted) problem = 'You have cancelled the deployment.';
  }

  if (progress.kind === 'building') progress = { kind: 'failed', problem };
  store(app, { progress, output });
  changes.set(changes.value + 1);
  return progress;
}

function store(app: string, deployment: FileDeployment | undefined): void {
  const next = new Map(fileDeployments.value);
  if (deployment === undefined) next.delete(app);
  else next.set(app, deployment);

  fileDeployments.set(next);
}

/** The state and the output of a deployment, until the user closes it or a later release takes its place. */
export function DeploymentCard({
  app,
  deployment,
}: {
  readonly app: AppReport;
  readonly deployment: FileDeployment;
}): JSX.Element | null {
  const { progress, output } = deployment;
  const isOutdated = progress.kind === 'released' && app.releases.some(({ number }) => number > progress.release);
  if (isOutdated) return null;

  const { severity, text } = stateOf(progress, app);
  const tool =
    progress.kind === 'building'
      ? button('Cancel', progress.cancel, 'Cancel the deployment')
      : button('Close', () => store(app.name, undefined), 'Close the deployment');

  return card(
    'Deployment',
    tool,
    h('p', { class: `lines ${severity}`, role: 'status' }, text),
    output !== '' && h(OutputBox, { label: 'Output of the deployment', text: output }),
  );
}

function stateOf(progress: Progress, { releases }: AppReport): Finding {
  if (progress.kind === 'failed') return { severity: 'bad', text: progress.problem };
  if (progress.kind === 'building')
    return { severity: 'warn', text: 'Its images are being pulled or built. Closing this window would cancel that.' };

  const { release } = progress;
  const { wasLive, failure } = releases.find(({ number }) => number === release) ?? {};
  if (wasLive) return { severity: 'good', text: `v${release} went live.` };

  return failure === undefined
    ? { severity: 'warn', text: `v${release} is being rolled out.` }
    : { severity: 'bad', text: `v${release} has failed.` };
}
