/** The steps of a recovery that bring the records of the system back. Each can be repeated. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Result } from '../../../foundation/base/index.ts';
import { authoritiesIn } from '../../../foundation/security/index.ts';
import { parsePolicy, textOfProblem } from '../../../management/autopilot/document/index.ts';
import { type RepositoryAccess, type SystemRecord, systemPart } from '../../../management/backup/index.ts';
import { partText } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { PreviewFilter, policyWithout, policyWithRepository } from '../../backupFiles/index.ts';
import { problemOf, restoreRecords } from '../records/index.ts';
import { waitPollMs } from '../workflows/index.ts';
import { recordBatchBytes, recordBatchMax, rotationMsMax } from './limits.ts';
import type { SavedRecords } from './recoverySource.ts';
import type { Work } from './savedData.ts';

const { policy, holds } = systemRecords;
const newRepositoryAdvice =
  'This system makes no backups yet, because it has read a past state of the bucket. Save the policy with selfman policy --text > policy.yaml, uncomment the section backup, give it a new path and a new access key, and run: selfman policy set policy.yaml';

/** Throws if this version cannot restore a record. Returns the filter that leaves the previews out. */
export async function checkRecords({ records }: SavedRecords): Promise<PreviewFilter> {
  const previews = new PreviewFilter();

  for await (const record of records()) {
    const [problem] = previews.records([record]).flatMap((one) => problemOf(one) ?? []);
    if (problem !== undefined) throw new Error(problem.replace(/\.$/, ''));
    if (policy.matches(record.name)) valuesOf(record);
  }

  return previews;
}

function valuesOf({ value }: SystemRecord) {
  const values = parsePolicy(policy.codec.decode(value).text);
  if (!values.ok)
    throw new Error(
      `the policy in the backup is invalid in this version:\n${values.error.map(textOfProblem).join('\n')}`,
    );

  return values.value;
}

/** These records could stop the loops that a recovery needs, or begin backups. */
function isSteering({ name }: SystemRecord): boolean {
  return policy.matches(name) || holds.matches(name);
}

export async function restoreSettings(work: Work): Promise<void> {
  const { context, source, plan, previews } = work;
  let batch: SystemRecord[] = [];
  let bytes = 0;

  for await (const record of (await source.recordsOf(plan)).records()) {
    if (!isSteering(record)) batch.push(...previews.records([record]));
    bytes += record.value.length;
    if (bytes < recordBatchBytes && batch.length < recordBatchMax) continue;

    await store(work, batch);
    batch = [];
    bytes = 0;
  }

  await store(work, batch);
  await context.say(`Restored ${partText(systemPart)}.`);
}

async function store({ host: { root, seal, security }, context }: Work, batch: readonly SystemRecord[]): Promise<void> {
  requireStored(await restoreRecords({ records: context.records, state: () => root.state() }, batch, seal));
  if (security !== undefined) requireStored(await security.reseal());
}

function requireStored<T>(result: Result<T, string>): T {
  if (!result.ok) throw new Error(`the records of the system cannot be restored: ${result.error}`);

  return result.value;
}

/** The policy comes last, so that the first backup of this system has everything. */
export async function restoreSteering(work: Work, access: RepositoryAccess): Promise<void> {
  const { host, context, source, plan, isTakeover } = work;

  for await (const record of (await source.recordsOf(plan)).records()) {
    if (holds.matches(record.name)) await store(work, [record]);
    if (!policy.matches(record.name)) continue;

    const notes: string[] = [];
    const adapted = isTakeover
      ? policyAfterTakeover(record, access, (note) => notes.push(note))
      : policyWithout(record, ['backup', 'alerts', 'dns'], (note) => notes.push(note));

    context.requireLease();
    const kept = requireStored(await host.policy.restore(policy.codec.decode(adapted.value).text, valuesOf(adapted)));
    for (const note of [...notes, ...kept]) await context.say(note);
  }
}

/** The present state of a bucket that was read in the past is not to be trusted, and neither is its key. */
function policyAfterTakeover(record: SystemRecord, access: RepositoryAccess, say: (note: string) => void) {
  if (access.bucketAt === undefined) return policyWithRepository(record, access.address);

  return policyWithout(record, ['backup'], () => say(newRepositoryAdvice));
}

/** An earlier key may have been replaced because it was stolen. */
export async function adoptAuthority({ host: { security }, context, source, plan }: Work): Promise<void> {
  const { say, requireLease } = context;
  const { authority } = (await source.recordsOf(plan)).saved;
  if (authority === undefined) return;
  if (security === undefined) return say('The old system had TLS and passwords, and this one has none.');
  if (!plan.isLatest) return say('This system keeps its own key. Give clients the certificate that selfman ca prints.');

  const given = authoritiesIn(authority)?.authority;
  if (given === undefined) throw new Error('the key of the old system is unreadable');

  // The system was started with this key in --ca, or an earlier attempt has begun the rotation.
  const begun = await security.rotate(given);
  if (!begun.ok && !begun.error.includes('has had this key')) throw new Error(`cannot replace the key: ${begun.error}`);

  for (const endMs = performance.now() + rotationMsMax; performance.now() < endMs; await pause(waitPollMs)) {
    requireLease();

    const rotation = await security.rotation();
    if (rotation.ok && rotation.value.isDone)
      return say('The system has the key of the old one, so its clients trust it.');
  }

  throw new Error(
    `the key is not replaced everywhere after ${rotationMsMax / 60_000} minutes. selfman status shows the peers`,
  );
}
