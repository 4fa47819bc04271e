import {
  type CommitDeployment,
  type PullRequestReport,
  type SourceReport,
  shortHashOf,
  textOfDeployment,
} from '../../management/httpApi/index.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { PatientReader } from '../connection/patientReader.ts';
import { Exit } from '../core/exit.ts';
import { printJson, table, timeText } from '../core/format.ts';

export async function showSources(
  name: string | undefined,
  flags: PeerFlags & { readonly json?: boolean },
): Promise<void> {
  const reader = new PatientReader(flags);
  const reports = name === undefined ? await readSources(reader) : [await readSource(name, reader)];
  if (flags.json) return printJson(reports);

  console.log((name === undefined ? overviewLines(reports) : detailLines(reports[0]!)).join('\n'));
}

export async function readSources(reader: PatientReader): Promise<readonly SourceReport[]> {
  const all = await reader.read<readonly SourceReport[] | null>('/sources', null);
  if (all === null) throw new Exit(1, 'Following a branch needs the current version on all peers. Upgrade them first.');

  return all;
}

export async function readSource(name: string, reader: PatientReader): Promise<SourceReport> {
  const report = (await readSources(reader)).find(({ app }) => app === name);
  if (report === undefined) throw new Exit(2, `${name} follows no branch. To begin: selfman git follow ${name} URL`);

  return report;
}

export function followText({ app, url, branch, folder }: SourceReport): string {
  return `${app} follows ${branch} of ${url}${folder === undefined ? '' : `, in the folder ${folder}`}.`;
}

export function hostText({ api, previewsMax, hasToken }: SourceReport): string {
  if (api === undefined)
    return hasToken
      ? 'Commits get no statuses: no API of GitHub, Gitea or Forgejo has accepted the token. --api names one.'
      : 'Commits get no statuses. With GitHub, Gitea or Forgejo, --token-stdin turns them on.';

  return `Commits get statuses through ${api}. ${previewsMax ? `The limit of previews is ${previewsMax}.` : 'Previews are off.'}`;
}

export function obstacleLines({ app, hold, problem }: SourceReport): readonly string[] {
  return [
    ...(problem === undefined ? [] : [`Warning for ${app}: ${problem}.`]),
    ...(hold === undefined ? [] : [`Its head is not deployed: ${hold}.`]),
  ];
}

function overviewLines(reports: readonly SourceReport[]): readonly string[] {
  if (reports.length === 0) return ['No application follows a branch. To begin: selfman git follow NAME URL'];

  const rows = reports.map(({ app, url, branch, head, hold, deployments, pullRequests }) => {
    const last = deployments.at(-1);
    const previews = pullRequests.filter(({ deployment }) => deployment?.release !== undefined).length;
    const state = hold === undefined ? last && textOfDeployment(last) : `Held: ${hold}`;

    return [app, url, branch, head === undefined ? '' : shortHashOf(head), String(previews), state ?? 'Waiting'];
  });
  const warnings = reports.flatMap((report) => obstacleLines({ ...report, hold: undefined }));

  return [table(['application', 'repository', 'branch', 'head', 'previews', 'state'], rows), ...warnings];
}

function detailLines(report: SourceReport): readonly string[] {
  const { deployments, pullRequests } = report;
  const titles = ['number', 'commit', 'author', 'subject', 'begun', 'state'];
  const pullTitles = ['pull request', 'title', 'preview', 'number', 'commit', 'state'];

  return [
    followText(report),
    hostText(report),
    ...obstacleLines(report),
    ...(deployments.length === 0 ? [] : ['', table(titles, deployments.map(deploymentRow))]),
    ...(pullRequests.length === 0 ? [] : ['', table(pullTitles, pullRequests.map(pullRow))]),
  ];
}

function deploymentRow(deployment: CommitDeployment): readonly string[] {
  const { number, commit, beganMs } = deployment;

  return [
    String(number),
    shortHashOf(commit.hash),
    commit.author ?? '',
    commit.subject ?? '',
    timeText(beganMs),
    textOfDeployment(deployment),
  ];
}

function pullRow({ number, title, app, deployment }: PullRequestReport): readonly string[] {
  if (deployment === undefined)
    return [String(number), title, '', '', '', 'No preview: it waits for a place, or has expired'];

  return [
    String(number),
    title,
    app,
    String(deployment.number),
    shortHashOf(deployment.commit.hash),
    textOfDeployment(deployment),
  ];
}
