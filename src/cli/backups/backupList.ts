import { listStates } from '../../management/backup/bucket/index.ts';
import {
  currentSnapshots,
  endOfStore,
  isInterim,
  lastWriters,
  locationOf,
  roundTimes,
  type Snapshot,
  wasRepeated,
} from '../../management/backup/index.ts';
import { Repository } from '../../management/backup/repository/index.ts';
import { refusalIn } from '../../management/httpApi/client/index.ts';
import type { BackupPartReport, RepositoryReport, StatusReport } from '../../management/httpApi/index.ts';
import { candidates, fetchFirst, fetchJson, type PeerFlags, unreachable } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { printJson, size, table } from '../core/format.ts';
import { protectionText } from '../core/protectionText.ts';
import { bucketTimeOf } from './bucketTime.ts';
import { snapshotListMsMax } from './limits.ts';
import { readRecoveryFile } from './recoveryFile.ts';

interface ListFlags extends PeerFlags {
  readonly key?: string;
  readonly from?: string;
  readonly bucketAt?: string;
  readonly bucketStates?: boolean;
  readonly json?: boolean;
}

const unprotected = 'Not protected: the key of any peer can delete the backups. See backup.protect in the policy.';

type Listing = Awaited<ReturnType<Repository['list']>>;

export async function listBackups(flags: ListFlags): Promise<void> {
  if (flags.bucketStates) return listBucketStates(flags);
  if (flags.key !== undefined) return listOffline(flags.key, flags);
  if (flags.from !== undefined) throw new Exit(2, '--from needs the recovery file in --key.');
  if (flags.bucketAt !== undefined) throw new Exit(2, '--bucket-at needs the recovery file in --key.');

  const { systemId } = await fetchJson<StatusReport>('/status', flags);
  const report = await fetchJson<RepositoryReport | null>('/backups', flags);
  if (report !== null && !flags.json) console.log(`${reportText(report)}\n`);

  const urls = candidates(flags.http, flags.data);
  const response = await fetchFirst(urls, '/backups/snapshots', 'GET', undefined, undefined, snapshotListMsMax);
  if (response === undefined) throw new Exit(3, unreachable(urls, flags.data));
  if (!response.ok) throw new Exit(1, await refusalIn(response));

  printListing((await response.json()) as Listing, systemId, flags, report);
}

async function listOffline(path: string, flags: ListFlags): Promise<void> {
  const file = await readRecoveryFile(path, flags.from);
  const bucketAt = bucketTimeOf(flags.bucketAt, file.address);
  const listing = await new Repository({ ...file, bucketAt }).list().catch(({ message }: Error) => {
    throw new Exit(1, `Cannot list the backups: ${message}.`);
  });

  printListing(listing, lastWriters(listing.snapshots, Infinity)[0]?.system ?? file.system, flags, null);
}

async function listBucketStates({ key, from, json }: ListFlags): Promise<void> {
  if (key === undefined) throw new Exit(2, '--bucket-states needs the recovery file in --key.');

  const { address } = await readRecoveryFile(key, from);
  if (locationOf(address)?.login === undefined)
    throw new Exit(2, '--bucket-states needs a repository in a bucket. A path has no past state.');

  const states = await listStates(address).catch(({ message }: Error) => {
    throw new Exit(1, `Cannot list the states: ${message}.`);
  });
  const rows = states.map(({ id, atMs, modifiedMs }) => [id, timeText(atMs), timeText(modifiedMs)]);

  if (json) printJson(states.map(({ id, atMs, modifiedMs }) => ({ id, atMs, modifiedMs })));
  else if (rows.length === 0) console.log('The bucket has no protected state.');
  else console.log(table(['STATE', 'BACKUPS UP TO', 'STORED OR CHANGED'], rows));
}

function printListing(listing: Listing, system: string, { json }: ListFlags, report: RepositoryReport | null): void {
  const current = currentSnapshots(listing.snapshots).sort((a, b) => nameOf(a).localeCompare(nameOf(b)));
  const snapshots = current.filter(({ kind }) => kind !== 'changes');
  const changes = current.filter(({ kind }) => kind === 'changes');
  const rows = snapshots.map((one) => [
    nameOf(one),
    one.id.slice(0, 8),
    size(one.bytes),
    timesOf(one.kind === 'store' ? { ...one, toMs: endOfStore(current, one) } : one) + remarkOn(one, snapshots, system),
  ]);

  const rounds = roundTimes(snapshots, system);
  const unsaved = report?.parts.filter(({ savedMs }) => savedMs === undefined).map(nameOf) ?? [];
  const gap = unsaved.length === 0 ? '' : ` (without ${unsaved.join(', ')})`;
  for (const atMs of rounds) rows.push(['all parts', '', '', timesOf({ fromMs: atMs, toMs: atMs }) + gap]);

  const others = new Set(snapshots.map((one) => one.system).filter((one) => one !== system));
  for (const other of others)
    for (const atMs of roundTimes(snapshots, other))
      rows.push(['all parts', '', '', `${timesOf({ fromMs: atMs, toMs: atMs })} (of system ${other})`]);

  if (json) printJson({ ...report, system, snapshots, changes, rounds });
  else if (rows.length === 0) console.log('The repository has no backup yet.');
  else console.log(table(['PART', 'SNAPSHOT', 'SIZE', 'CAN BE RESTORED TO'], rows));

  if (listing.damage !== undefined) throw new Exit(1, `A snapshot cannot be read: ${listing.damage}.`);
}

function remarkOn(snapshot: Snapshot, all: readonly Snapshot[], system: string): string {
  if (snapshot.system !== system) return ` (of system ${snapshot.system})`;
  if (isInterim(snapshot)) return ' (interim, not verified)';

  return wasRepeated(snapshot, all) ? ' (not verified, and repeated)' : '';
}

export function reportText(report: RepositoryReport): string {
  const { name, problem, isKeySaved, protection } = report;
  const rows = partsWithChanges(report).map((part) => [
    nameOf(part),
    part.savedMs === undefined ? 'never' : timeText(part.savedMs),
    part.check === undefined ? 'never' : part.check.problem === undefined ? timeText(part.check.atMs) : 'failed',
    part.lagMs === undefined ? '-' : lagText(part.lagMs),
    part.problem ?? part.check?.problem ?? '',
  ]);

  const lines = [
    `Repository ${name}${problem === undefined ? '' : `: ${problem}.`}`,
    protection ? protectionText(protection) : name.startsWith('s3:') && unprotected,
    rows.length > 0 && table(['PART', 'LAST SAVED', 'LAST VERIFIED', 'LAG', 'PROBLEM'], rows),
    !isKeySaved && 'No recovery file was saved for this repository. Run: selfman backups key > recovery.json',
  ];
  return lines.filter(Boolean).join('\n');
}

/** The changes of the store have a test restore of their own. */
function partsWithChanges({ parts, changesCheck: check }: RepositoryReport): readonly BackupPartReport[] {
  return parts.flatMap((part) =>
    part.kind === 'store' && check !== undefined
      ? [part, { ...part, kind: 'changes', check, problem: undefined }]
      : part,
  );
}

function lagText(ms: number): string {
  const minutes = Math.ceil(ms / 60_000);

  return minutes < 120 ? `${Math.max(1, minutes)} min` : `${Math.ceil(minutes / 60)} h`;
}

function nameOf({ kind, name }: Pick<BackupPartReport, 'kind' | 'name'>): string {
  if (kind === 'changes') return 'store changes';

  return kind === 'system' || kind === 'store' ? kind : `${kind} ${name}`;
}

/** Each time that is shown selects its snapshot in `--at`. */
function timesOf({ fromMs, toMs }: Pick<Snapshot, 'fromMs' | 'toMs'>): string {
  const firstMs = Math.ceil(fromMs / 1_000) * 1_000;
  return toMs <= firstMs ? timeText(firstMs) : `any time from ${timeText(firstMs)} to ${timeText(toMs)}`;
}

export function timeText(atMs: number): string {
  return `${new Date(atMs).toISOString().slice(0, 19)}Z`;
}
