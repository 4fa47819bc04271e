/** Tells the host of a repository what became of its commits and pull requests. */
import {
  type Attempt,
  isPull,
  type PullTarget,
  type Source,
  type Target,
  targetsOf,
  withAttempt,
} from '../../../apps/hosting/index.ts';
import { commitTextOf, shortHashOf, textOfDeployment } from '../../../management/httpApi/index.ts';
import type { RecordStore } from '../core/recordStore.ts';
import type { CommitStatus, Forge } from './forge.ts';
import { statusLengthMax } from './limits.ts';
import { changeSource } from './sourceRecords.ts';

const statusStates: Readonly<Record<Attempt['state'], CommitStatus['state']>> = {
  building: 'pending',
  'rolling-out': 'pending',
  live: 'success',
  unchanged: 'success',
  failed: 'failure',
  cancelled: 'error',
};

export interface ReportParts {
  readonly records: RecordStore;
  readonly forge: Forge;
  /** Undefined if the application has no domain. */
  urlOf(app: string): Promise<string | undefined>;
}

/** The state of the last comment of a pull request. */
export const closedCommentState = 'closed';

/** Gitea answers 500 for a commit that a force push has dropped, and GitHub 422. */
const unknownCommitStatuses = [404, 422, 500];

export function hasReportsDue(source: Source): boolean {
  return source.api !== undefined && targetsOf(source).some(isReportDue);
}

export function isReportDue(target: Target): boolean {
  return target.attempts.some(({ state, reported }) => state !== reported) || (isPull(target) && isCommentDue(target));
}

/** Sends what differs from the last report. Returns the first problem; the next call repeats what has failed. */
export async function sendReports(source: Source, parts: ReportParts): Promise<string | undefined> {
  const problems: (string | undefined)[] = [];

  for (const target of targetsOf(source)) {
    problems.push(await sendStatuses(source.main.app, target, parts));
    if (isPull(target) && isCommentDue(target)) problems.push(await sendComment(source.main.app, target, parts));
  }

  return problems.find((problem) => problem !== undefined);
}

async function sendStatuses(
  name: string,
  target: Target,
  { records, forge, urlOf }: ReportParts,
): Promise<string | undefined> {
  const context = `selfman/${name}${isPull(target) ? '/preview' : ''}`;

  for (const attempt of target.attempts.filter(({ state, reported }) => state !== reported)) {
    const { state, number, commit } = attempt;
    const url = statusStates[state] === 'success' ? await urlOf(target.app) : undefined;
    const description = commitTextOf(publicTextOf(name, attempt), statusLengthMax);

    const sent = await forge.setStatus(commit.hash, { state: statusStates[state], context, description, url });
    const isGone = !sent.ok && unknownCommitStatuses.includes(sent.error.status!) && commit.hash !== target.head;
    if (!sent.ok && !isGone) return `the status of ${shortHashOf(commit.hash)} was not set: ${sent.error.text}`;

    await changeSource(records, name, ({ source }) =>
      withAttempt(source, number, (one) => ({ ...one, reported: state })),
    );
  }

  return undefined;
}

async function sendComment(
  name: string,
  pull: PullTarget,
  { records, forge, urlOf }: ReportParts,
): Promise<string | undefined> {
  const last = pull.attempts.at(-1)!;
  const heading = `**Preview \`${pull.app}\`**: ${pull.isClosed ? 'it is removed' : ((await urlOf(pull.app)) ?? 'no address')}`;
  const text = pull.isClosed ? heading : `${heading}\n\n${shortHashOf(last.commit.hash)}: ${publicTextOf(name, last)}`;

  const sent = await forge.setComment(pull.number, pull.comment?.id, text);
  const comment = { id: sent.ok ? sent.value : undefined, state: commentStateOf(pull) };
  if (!sent.ok && !pull.isClosed)
    return `the comment in pull request ${pull.number} was not written: ${sent.error.text}`;

  await changeSource(records, name, ({ source }) => ({
    ...source,
    pulls: source.pulls.map((one) => (one.number === pull.number ? { ...one, comment } : one)),
  }));
  return undefined;
}

/** The repository may be public, and a problem may quote the output of the application. */
function publicTextOf(name: string, attempt: Attempt): string {
  const { state, number } = attempt;
  if (state !== 'failed' && state !== 'cancelled') return textOfDeployment(attempt);

  return `${state === 'failed' ? 'Failed' : 'Cancelled'}. See: selfman git log ${name} ${number}`;
}

function isCommentDue(pull: PullTarget): boolean {
  return pull.attempts.length > 0 && commentStateOf(pull) !== pull.comment?.state;
}

function commentStateOf({ isClosed, attempts }: PullTarget): string {
  const last = attempts.at(-1);

  return isClosed ? closedCommentState : `${last?.number} ${last?.state}`;
}
