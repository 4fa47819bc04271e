import { type Bucket, BucketError, isRefusal } from './bucket.ts';
import { probeCutMs } from './limits.ts';
import { textIn } from './xml.ts';

/** An object of a repository. Without `versionId`: its live version. */
interface Target {
  readonly name: string;
  readonly versionId?: string | undefined;
}

const probeName = 'selfman-probe';
const bypass = { 'x-amz-bypass-governance-retention': 'true' };

/** Locks an object in compliance mode, at least up to a date. */
export async function lockObject(bucket: Bucket, target: Target, untilMs: number): Promise<void> {
  try {
    await setLock(bucket, target, untilMs);
  } catch (error) {
    // A bucket refuses to shorten a lock that its own rule or an earlier policy has set.
    if (!isRefusal(error) || !(await isLocked(bucket, target, untilMs))) throw error;
  }
}

/** BACKUP-16: throws unless a small object of its own withstands the key with which it was locked. */
export async function probeLocks(bucket: Bucket, untilMs: number): Promise<void> {
  const versionId = await bucket.write(probeName, Buffer.from('Selfman checks Object Lock with this object.\n'));
  if (versionId === undefined) throw new BucketError('the bucket keeps no versions, so it has no Object Lock');

  const probe = { name: probeName, versionId };
  await lockObject(bucket, probe, untilMs).catch((error) => {
    throw isRefusal(error) ? new BucketError(`this key cannot set an Object Lock: ${error.message}`) : error;
  });

  await isAccepted(setLock(bucket, probe, untilMs - probeCutMs, bypass));
  if (!(await isLocked(bucket, probe, untilMs)))
    throw new BucketError('the bucket does not keep a lock in compliance mode, or this key cannot read it');

  await isAccepted(bucket.read({ method: 'DELETE', name: probeName, query: { versionId }, headers: bypass }));
  if (!(await isAccepted(bucket.read({ method: 'GET', name: probeName, query: { versionId } }))))
    throw new BucketError('the bucket has deleted a locked object, or this key cannot read versions');
}

function setLock(bucket: Bucket, { name, versionId }: Target, untilMs: number, headers = {}): Promise<unknown> {
  const lock = `<Mode>COMPLIANCE</Mode><RetainUntilDate>${new Date(untilMs).toISOString()}</RetainUntilDate>`;
  const body = Buffer.from(`<Retention xmlns="http://s3.amazonaws.com/doc/2006-03-01/">${lock}</Retention>`);

  return bucket.read({ method: 'PUT', name, query: { retention: '', versionId }, headers, body });
}

async function isLocked(bucket: Bucket, { name, versionId }: Target, untilMs: number): Promise<boolean> {
  const reading = bucket.read({ method: 'GET', name, query: { retention: '', versionId } });
  if (!(await isAccepted(reading))) return false;

  const xml = String(await reading);
  return textIn(xml, 'Mode') === 'COMPLIANCE' && Date.parse(textIn(xml, 'RetainUntilDate') ?? '') >= untilMs;
}

/** Throws any failure other than a refusal, because that proves nothing. */
async function isAccepted(request: Promise<unknown>): Promise<boolean> {
  try {
    await request;
    return true;
  } catch (error) {
    if (isRefusal(error)) return false;
    throw error;
  }
}
