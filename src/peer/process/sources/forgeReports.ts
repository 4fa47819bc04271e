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

export function hasReportsDue(source: Source): boolean {
  const isDue = (target: Target): boolean =>
    target.attempts.some(({ state, reported }) => state !== reported) || (isPull(target) && isCommentDue(target));

  return source.api !== undefined && targetsOf(source).some(isDue);
}

/** Sends what differs from the last report. Returns the first problem; the next call repeats what has failed. */
export async function sendReports(source: Source, parts: ReportParts): Promise<string | undefined> {
  for (const target of targetsOf(source)) {
    const problem = await sendStatuses(source.main.app, target, parts);
    if (problem !== undefined) return problem;
  }

  for (const pull of source.pulls.filter(isCommentDue)) {
    const problem = await sendComment(source.main.app, pull, parts);
    if (problem !== undefined) return problem;
  }

  return undefined;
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

    // The host no longer has a commit that a force push has dropped.
    const sent = await forge.setStatus(commit.hash, { state: statusStates[state], context, description, url });
    const isGone = !sent.ok && sent.error.status !== undefined && commit.hash !== target.head;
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
  const url = pull.isClosed ? undefined : await urlOf(pull.app);
  const news = newsOf(pull);
  const text = pull.isClosed
    ? `The preview \`${pull.app}\` is removed.`
    : `**Preview \`${pull.app}\`**: ${url ?? 'no address yet'}\n\n${shortHashOf(pull.attempts.at(-1)!.commit.hash)}: ${publicTextOf(name, pull.attempts.at(-1)!)}`;

  const sent = await forge.setComment(pull.number, `<!-- selfman ${name} -->`, text);
  if (!sent.ok && !pull.isClosed)
    return `the comment in pull request ${pull.number} was not written: ${sent.error.text}`;

  await changeSource(records, name, ({ source }) => ({
    ...source,
    pulls: source.pulls.map((one) => (one.number === pull.number ? { ...one, comment: news } : one)),
  }));
  return undefined;
}

/** The repository may be public, and a problem may quote the output of the application. */
function publicTextOf(name: string, attempt: Attempt): string {
  const { state, number } = attempt;
  if (state !== 'failed' && state !== 'cancelled') return textOfDeployment(attempt);

  return `${state === 'failed' ? 'Failed' : 'Cancelled'}. See: selfman git log ${name} ${number}`;
}

export function isCommentDue(pull: PullTarget): boolean {
  return pull.attempts.length > 0 && newsOf(pull) !== pull.comment;
}

function newsOf({ isClosed, attempts }: PullTarget): string {
  const last = attempts.at(-1);

  return isClosed ? 'closed' : `${last?.number} ${last?.state}`;
}
