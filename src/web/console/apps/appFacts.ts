import { type ComponentChildren, h, type JSX } from 'preact';
import { urlsOf } from '../../../apps/hosting/index.ts';
import {
  type AppReport,
  type CertificateReport,
  type Commit,
  type Finding,
  isRollingOut,
  type SourceReport,
  shortHashOf,
  stateOfApp,
} from '../../../management/httpApi/index.ts';
import { moment } from '../parts/format.ts';
import { code, link, outerLink } from '../parts/layout.ts';
import { linkTo } from '../parts/route.ts';

export function appLink(app: string, tab?: string): string {
  return linkTo('apps', { app, tab });
}

/** `part`: a service, a job, an instance or a run. */
export function logLink(app: string, part: string | undefined): string {
  return linkTo('apps', { app, tab: 'logs', log: part });
}

/** Returns the state in a word or two. The page of the application has its problems in full. */
export function shortStateOf(app: AppReport): Finding {
  const { severity, text } = stateOfApp(app);
  if (severity === 'bad') return { severity, text: 'failing' };
  if (app.isStopped) return { severity: 'warn', text: 'stopped' };
  if (isRollingOut(app)) return { severity: 'warn', text: `rolling out v${app.rollout!.to}` };
  if (app.conditions?.some((one) => one.severity !== 'info')) return { severity, text: 'needs attention' };

  return { severity, text };
}

export function addressLinks(app: AppReport, certificates: readonly CertificateReport[]): JSX.Element | false {
  const urls = urlsOf(app, certificates);

  return urls.length > 0 && h('span', { class: 'addresses' }, urls.map(outerLink));
}

export function commitText({ hash, hasChanges, subject, author }: Commit): ComponentChildren {
  return [
    code(shortHashOf(hash)),
    subject && ` ${subject}`,
    author && `, by ${author}`,
    hasChanges && ', with changes that were not committed',
  ];
}

export function liveReleaseOf({ releases, release }: AppReport): AppReport['releases'][number] | undefined {
  return releases.find(({ number }) => number === release);
}

/** Returns words such as `v3, Jan 8, 2027, 1:51:10 PM, by user ann`. */
export function releaseText({ number, atMs, by }: AppReport['releases'][number]): string {
  return `v${number}, ${moment(atMs)}${by === undefined ? '' : `, by ${by}`}`;
}

export function branchText({ url, branch, folder }: SourceReport): string {
  return `${branch} of ${url}${folder ? `, folder ${folder}` : ''}`;
}

/** Links a preview to its pull request and its build log. Returns undefined for any other application. */
export function pullRequestOf(preview: string, sources: readonly SourceReport[]): ComponentChildren {
  for (const { app, pullRequests } of sources) {
    const pull = pullRequests.find((one) => one.app === preview);
    if (pull === undefined) continue;

    const target = linkTo('apps', { app, tab: 'source', deployment: pull.deployment?.number.toString() });
    return [link(target, `#${pull.number} of ${app}`), `: ${pull.title}`];
  }

  return undefined;
}

/** Returns what sets a preview or a copy apart, by name. */
export function previewFacts(
  { name, expiresMs, dataFrom, areJobsHeld, isOffline, services }: AppReport,
  sources: readonly SourceReport[],
): readonly (readonly [string, ComponentChildren])[] {
  const guarded = services.filter(({ hasBasicAuth }) => hasBasicAuth).map((service) => service.name);

  return [
    ['Pull request', pullRequestOf(name, sources)],
    ['Expires', expiresMs !== undefined && `${moment(expiresMs)}, with its data`],
    ['Data from', dataFrom !== undefined && link(appLink(dataFrom), dataFrom)],
    ['Password', guarded.length > 0 && `visitors of ${guarded.join(', ')} need one`],
    [
      'Access',
      services.some(({ isPrivate }) => isPrivate) && 'private, until its file has basic_auth or copies.public',
    ],
    ['Network', isOffline && 'offline, until its file has copies.online'],
    ['Jobs', areJobsHeld && 'held, so that they cannot act for the original'],
  ];
}
