import { bytesOfRow, isFirst, type Row } from '../../management/backup/lines/index.ts';
import type { StatusReport } from '../../management/httpApi/index.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { Progress } from '../core/progress.ts';
import { InvalidBackup } from './backupFile.ts';
import { redisAddresses } from './redisAddresses.ts';
import { RedisWriter } from './redisWriter.ts';

export interface FillingFlags extends PeerFlags {
  /** Write even if the store already has keys. */
  readonly intoFilled?: boolean;
}

/** Result of a restore or an import. */
export interface BulkWriteResult {
  readonly written: number;
  /** Number of keys that have expired since they were saved. */
  readonly expired: number;
  readonly progress: Progress;
}

/**
 * Writes rows into the store of a running system. If it fails in the middle, the error says how many keys were written,
 * followed by `again`, which says how to repeat the command.
 */
export async function bulkWrite(
  rows: AsyncIterable<Row>,
  flags: FillingFlags,
  { verb, again, expectedKeys }: { readonly verb: string; readonly again: string; readonly expectedKeys?: number },
): Promise<BulkWriteResult> {
  const writer = await openWriter(flags);
  const progress = new Progress(verb, expectedKeys);
  let expired = 0;
  try {
    if (flags.intoFilled !== true) await refuseFilled(writer, again);
    for await (const row of rows) {
      progress.add(isFirst(row) ? 1 : 0, bytesOfRow(row));
      if (row.expiresAtMs !== undefined && row.expiresAtMs <= Date.now()) expired += isFirst(row) ? 1 : 0;
      else await writer.put(row);
    }
    await writer.flush();
    return { written: writer.written, expired, progress };
  } catch (thrown) {
    if (!(thrown instanceof Exit) || !writer.hasBegun) throw thrown;
    const { written } = writer;
    const already = written === 0 ? 'Some keys may have been written.' : `At least ${written} keys have been written.`;
    throw new Exit(
      thrown.code,
      `${thrown instanceof InvalidBackup ? thrown.problem : thrown.message} ${already} ${again}`,
    );
  } finally {
    progress.end();
    writer.close();
  }
}

async function openWriter(flags: PeerFlags): Promise<RedisWriter> {
  return new RedisWriter(await redisAddresses(await fetchJson<StatusReport>('/status', flags), flags));
}

async function refuseFilled(writer: RedisWriter, again: string): Promise<void> {
  const keys = await writer.countKeys();
  if (keys === 0) return;
  throw new Exit(
    1,
    `The store already has ${keys} ${keys === 1 ? 'key' : 'keys'}. Nothing was written. ` +
      `To overwrite keys with the same names and keep the others, add --into-filled. ${again}`,
  );
}

export function filledWords({ written, expired, progress }: BulkWriteResult): string {
  const gone = expired === 0 ? '' : ` ${expired} more have expired since they were saved.`;
  return `${written} ${written === 1 ? 'key' : 'keys'} in ${progress.seconds}.${gone}`;
}
