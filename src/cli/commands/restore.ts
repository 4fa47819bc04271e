import type { SystemRecord } from '../../management/backup/index.ts';
import type { Row } from '../../management/backup/lines/index.ts';
import { rowsIn } from '../../management/backup/lines/index.ts';
import type { AppReport, StatusReport } from '../../management/httpApi/index.ts';
import {
  type Contents,
  checkedRecords,
  checkMagic,
  PreviewFilter,
  policyWithout,
  recordsOf,
  verifyBackupFile,
} from '../../peer/backupFiles/index.ts';
import type { PartFlags } from '../backups/partOptions.ts';
import { isForPart, restorePart } from '../backups/partRestore.ts';
import { fetchJson } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { asBackup } from '../transfer/backupFile.ts';
import { bulkWrite, type FillingFlags, filledWords } from '../transfer/bulkWrite.ts';
import { FileSource } from '../transfer/fileSource.ts';
import { refuseForeign } from '../transfer/foreignFile.ts';
import { sendRecords } from '../transfer/systemRecords.ts';

interface RestoreFlags extends FillingFlags, PartFlags {
  /** Restore the system's own records too. */
  readonly withSystem?: boolean;
}

/** The counts and the deferred records that a restore collects while it writes the keys. */
interface Rest {
  readonly previews: PreviewFilter;
  records: number;
  /** The id of the system that was saved. */
  systemId?: string;
  readonly policy: SystemRecord[];
}

const usage =
  'Name either a file with a backup of the store, or one of --database, --folder and --store with APP.SERVICE --at TIME.';
const again =
  'If an earlier restore of this backup was interrupted, run it again with --into-filled. It starts from the beginning.';

export async function restore(path: string | undefined, flags: RestoreFlags): Promise<void> {
  const { at, intoFilled, withSystem } = flags;
  if (path !== undefined && (at ?? flags.takeOver) === undefined && !isForPart(flags)) return restoreFile(path, flags);
  if ((path ?? intoFilled ?? withSystem) !== undefined) throw new Exit(2, usage);

  return restorePart(flags, usage);
}

/**
 * Writes the rows of a backup into the store. A file is checked as a whole first. A pipe that is too long for memory is
 * checked record by record while it is written, so that it needs no copy on the disk.
 */
async function restoreFile(path: string, flags: RestoreFlags): Promise<void> {
  const source = await FileSource.open(path);
  try {
    await refuseForeign(source, 'restore');
    checkMagic(asBackup(source), await source.head());
    if (await source.isRepeatable()) await checkWhole(source, flags);

    const rest: Rest = { previews: new PreviewFilter(), records: 0, policy: [] };
    const rows = rest.previews.rows(rowsOf(source, flags, rest));
    const written = await bulkWrite(rows, flags, { verb: 'Restored', again });
    console.error(`Restored ${filledWords(written)}`);

    // After the keys, because a policy may begin regular backups, which should have all of them.
    if (rest.policy.length > 0) await restorePolicy(rest, flags);
    if (flags.withSystem) console.error(`Restored ${recordWords(rest)}.`);
    for (const line of rest.previews.lines) console.error(line);
    if (flags.withSystem) await warnOfEmptyData(flags);
  } finally {
    await source.close();
  }
}

async function restorePolicy({ policy, systemId }: Rest, flags: RestoreFlags): Promise<void> {
  const isOwn = (await fetchJson<StatusReport>('/status', flags)).systemId === systemId;

  await sendRecords(
    isOwn ? policy : policy.map((record) => policyWithout(record, ['backup', 'dns'], console.error)),
    flags,
    false,
  );
}

async function warnOfEmptyData(flags: RestoreFlags): Promise<void> {
  const apps = await fetchJson<readonly AppReport[]>('/apps', flags).catch(() => []);
  if (apps.length > 0)
    console.error(
      'The file has no databases, kept folders or videos. Restore those before you start the applications: see selfman backups restore --help.',
    );
}

async function checkWhole(source: FileSource, flags: RestoreFlags): Promise<void> {
  console.error(`${source.name} is complete: ${words(await verifyBackupFile(asBackup(source)))}.`);
  if (!flags.withSystem) return;
  for await (const piece of recordsOf(asBackup(source))) {
    // They come before the cells.
    if (piece.kind === 'cell') return;
    if (piece.kind === 'records') await sendRecords(piece.records, flags, true);
  }
}

function words({ systemId, createdMs, cells, keys }: Contents): string {
  const amount = `${keys} ${keys === 1 ? 'key' : 'keys'} of ${cells} ${cells === 1 ? 'cell' : 'cells'}`;
  return `${amount}, saved from system ${systemId} at ${new Date(createdMs).toISOString()}`;
}

function recordWords({ records }: Rest): string {
  return `${records} ${records === 1 ? 'record' : 'records'} of the system`;
}

async function* rowsOf(source: FileSource, flags: RestoreFlags, rest: Rest): AsyncGenerator<Row> {
  for await (const piece of checkedRecords(asBackup(source, true))) {
    yield* rowsIn(piece);
    if (piece.kind === 'system') rest.systemId = piece.systemId;
    if (piece.kind === 'end' && rest.records > 0 && !flags.withSystem)
      console.error(`It also has ${recordWords(rest)}, such as the policy. To restore them too, add --with-system.`);
    if (piece.kind !== 'records') continue;

    const records = flags.withSystem ? rest.previews.records(piece.records) : piece.records;
    rest.records += records.length;
    if (!flags.withSystem) continue;

    rest.policy.push(...records.filter(({ name }) => name === 'policy'));
    await sendRecords(
      records.filter(({ name }) => name !== 'policy'),
      flags,
      false,
    );
  }
}
