import type { PlanReport, SourceAccess, SourceReport, SourceRequest } from '../../management/httpApi/index.ts';
import { sendChange } from '../connection/changeRequest.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { PatientReader } from '../connection/patientReader.ts';
import { Exit } from '../core/exit.ts';
import { counted } from '../core/format.ts';
import { askHidden } from '../core/prompt.ts';
import { textIn } from '../project/appFolder.ts';
import { parseEnvFile } from '../project/envFile.ts';
import { checkEnvironment } from '../project/environment.ts';
import { followDeployment } from './commitDeployments.ts';
import { followText, hostText, obstacleLines, readSource, readSources } from './sourceStatus.ts';

interface FollowFlags extends PeerFlags {
  readonly branch?: string;
  readonly folder?: string;
  readonly tokenStdin?: boolean;
  readonly api?: string;
  readonly previews?: number;
  readonly previewEnv?: string;
  readonly check?: boolean;
  readonly env?: string;
  readonly domain?: readonly string[];
  readonly compose?: boolean;
  readonly dockerfile?: boolean;
  readonly file?: readonly string[];
  readonly profile?: readonly string[];
  readonly pathsAsVolumes?: boolean;
  readonly dropPrivileges?: boolean;
}

export async function follow(given: string, url: string | undefined, flags: FollowFlags): Promise<void> {
  checkEnvironment(flags);

  const name = flags.env === undefined ? given : `${given}-${flags.env}`;
  const reader = new PatientReader(flags);
  const former = (await readSources(reader)).find(({ app }) => app === name);
  const known = former?.isEnding ? undefined : former;
  const body = JSON.stringify(await requestOf(name, url, known, flags));
  if (flags.check) return showPlan(name, body, flags);

  await sendChange(pathOf(name), flags, { method: 'PUT', body });

  const report = await readSource(name, reader);
  console.log([followText(report), hostText(report), ...obstacleLines(report)].join('\n'));

  const removed = previewCountOf(known) - previewCountOf(report);
  if (removed > 0) console.log(`${counted(removed, 'preview')} will be removed, with all data.`);

  const isDeploying = report.isRequested || report.deployments.at(-1)?.number !== former?.deployments.at(-1)?.number;
  if (isDeploying && report.hold === undefined) await followDeployment(name, undefined, flags);
  if (known?.url !== report.url)
    console.log(`A push is found within a minute. To deploy it at once, add a webhook: selfman git webhook ${name}`);
}

/** A setting without its option stays as it is. */
async function requestOf(
  name: string,
  url: string | undefined,
  known: SourceReport | undefined,
  flags: FollowFlags,
): Promise<SourceRequest> {
  const { compose, dockerfile, previewEnv, tokenStdin } = flags;
  const chosenUrl = url ?? known?.url;
  if (chosenUrl === undefined) throw new Exit(2, `${name} follows no branch yet. Name the URL of its repository.`);

  const previewValues = previewEnv === undefined ? undefined : valuesIn(previewEnv);
  const token = tokenStdin ? await readToken() : undefined;

  return {
    url: chosenUrl,
    branch: flags.branch ?? known?.branch,
    folder: flags.folder ?? known?.folder,
    token,
    api: flags.api,
    previewsMax: flags.previews ?? known?.previewsMax,
    previewValues,
    domains: flags.domain ?? known?.domains,
    format: compose ? 'compose' : dockerfile ? 'dockerfile' : known?.format,
    composeFiles: dockerfile ? undefined : (flags.file ?? known?.composeFiles),
    profiles: dockerfile ? undefined : (flags.profile ?? known?.profiles),
    hasPathsAsVolumes: flags.pathsAsVolumes ?? known?.hasPathsAsVolumes,
    dropsPrivileges: flags.dropPrivileges ?? known?.dropsPrivileges,
    environment: flags.env ?? known?.environment,
  };
}

async function readToken(): Promise<string> {
  const token = (await askHidden('Paste the access token: ')).trim();
  if (token === '') throw new Exit(2, 'Standard input has no token. Nothing was changed.');

  return token;
}

function valuesIn(path: string): string {
  const text = textIn(path);
  if (!parseEnvFile(text).ok)
    throw new Exit(2, `${path} has an invalid line. Write NAME=value in each line. Nothing was changed.`);

  return text;
}

async function showPlan(name: string, body: string, flags: PeerFlags): Promise<void> {
  const path = `/apps/${encodeURIComponent(name)}/plan`;
  const response = await fetchText(path, flags, 'POST', new TextEncoder().encode(body), deployKeyIn(flags.data));
  const { isValid, text, deployKey } = (await response.json()) as PlanReport;
  if (!isValid) throw new Exit(2, [text, ...keyLines(deployKey)].join('\n'));

  console.log(text);
}

export async function showAccess(name: string, flags: PeerFlags): Promise<void> {
  const response = await fetchText(`${pathOf(name)}/access`, flags, 'POST', undefined, deployKeyIn(flags.data));
  const { webhookUrls, webhookSecret, deployKey } = (await response.json()) as SourceAccess;
  const [first, ...others] = webhookUrls;
  if (first === undefined) throw new Exit(1, `No peer has an open ingress yet. Try again when ${name} has a release.`);

  const lines = [
    'Add this webhook to the repository, for pushes and pull requests:',
    `URL:    ${first}`,
    ...others.map((url) => `or:     ${url}`),
    `Secret: ${webhookSecret}`,
  ];
  console.log([...lines, ...keyLines(deployKey)].join('\n'));
}

export async function unfollow(name: string, flags: PeerFlags): Promise<void> {
  const report = await readSource(name, new PatientReader(flags));
  await sendChange(pathOf(name), flags, { method: 'DELETE' });

  const count = previewCountOf(report);
  const previews = count === 0 ? '' : ` Its ${counted(count, 'preview')} will be removed, with all data.`;
  console.log(`${name} no longer follows ${report.branch}, and stays as it is.${previews}`);
}

function previewCountOf(report: SourceReport | undefined): number {
  return report?.pullRequests.filter(({ deployment }) => deployment !== undefined).length ?? 0;
}

function keyLines(deployKey: string | undefined): readonly string[] {
  return deployKey === undefined ? [] : ['The repository needs this read-only deploy key:', deployKey];
}

function pathOf(name: string): string {
  return `/sources/${encodeURIComponent(name)}`;
}
