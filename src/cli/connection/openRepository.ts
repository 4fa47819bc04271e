import type { RepositoryAccess } from '../../management/backup/index.ts';
import { Repository } from '../../management/backup/repository/index.ts';
import { deployKeyIn } from './deployKey.ts';
import { fetchText, type PeerFlags } from './httpClient.ts';

/** Returns the repository of a running system, for restic on this machine. It needs the role `admin`. */
export async function openRepository(flags: PeerFlags): Promise<Repository> {
  const response = await fetchText('/backups/key', flags, 'POST', undefined, deployKeyIn(flags.data));
  return new Repository((await response.json()) as RepositoryAccess);
}
