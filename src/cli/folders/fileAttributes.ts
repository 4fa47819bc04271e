import { spawnSync } from 'node:child_process';
import { levelFor } from '../../foundation/base/index.ts';
import type { StatusReport } from '../../management/httpApi/index.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';

/** The files of an application must not get capabilities on this machine. */
const gnuPatterns = { pack: ['*'], unpack: ['user.*', 'system.posix_acl_*'] } as const;

/** Returns the options with which the local `tar` keeps extended attributes and ACLs. Warns if it cannot. */
export function attributeOptions(action: keyof typeof gnuPatterns): readonly string[] {
  const version = String(spawnSync('tar', ['--version']).stdout);
  if (version.includes('GNU tar')) return ['--xattrs', ...gnuPatterns[action].map((one) => `--xattrs-include=${one}`)];

  console.error('Warning: extended attributes and ACLs may be missing. To keep them, use GNU tar on this machine.');
  return [];
}

export async function warnOfOlderPeers(flags: PeerFlags): Promise<void> {
  const { featureLevel = 0 } = await fetchJson<StatusReport>('/status', flags);

  if (featureLevel < levelFor.fileAttributes)
    console.error(
      'Warning: older peers drop extended attributes, ACLs and hard links. To keep them, run selfman upgrade.',
    );
}
