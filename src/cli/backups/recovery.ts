import { levelFor } from '../../foundation/base/index.ts';
import { sinceMsOf } from '../apps/appLogs.ts';
import { runWorkflow } from '../apps/operationFollower.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { reachesLevel } from '../connection/levelCheck.ts';
import { Exit } from '../core/exit.ts';
import { bucketTimeOf } from './bucketTime.ts';
import { readRecoveryFile } from './recoveryFile.ts';

export interface RecoveryFlags extends PeerFlags {
  readonly from?: string;
  readonly bucketAt?: string;
  readonly at?: string;
  readonly system?: string;
  readonly takeOver?: boolean;
  readonly allowMissing?: boolean;
}

/** Lets the peers of a new system restore a whole one. The same command follows a recovery that runs already. */
export async function recover(
  path: string,
  { from, bucketAt: past, at, system, takeOver, allowMissing, ...peer }: RecoveryFlags,
): Promise<void> {
  const atMs = at === undefined ? undefined : sinceMsOf(at, Date.now(), '--at');
  const { address, password, system: printedBy } = await readRecoveryFile(path, from);
  const bucketAt = bucketTimeOf(past, address);
  if (!(await reachesLevel(bucketAt === undefined ? levelFor.workflows : levelFor.lastingBackups, peer)))
    throw new Exit(1, 'Nothing was restored: a recovery needs the current version on all peers. Upgrade them first.');

  const request = {
    address,
    password,
    printedBy,
    system,
    atMs,
    bucketAt,
    isTakeover: takeOver ?? false,
    allowsMissing: allowMissing ?? false,
  };
  const form = { type: 'application/json', body: Buffer.from(JSON.stringify(request)) };
  await runWorkflow('/backups/recovery', 'The recovery', 'Nothing was restored', peer, { form });

  // From now on the same command is refused.
  await fetchText('/backups/recovery', peer, 'DELETE', undefined, deployKeyIn(peer.data));
}
