import { spawnSync } from 'node:child_process';
import type { Readable } from 'node:stream';
import { levelFor } from '../../foundation/base/index.ts';
import type { StatusReport } from '../../management/httpApi/index.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';

/** The files of an application must not get capabilities on this machine. */
const harmlessPattern = /^(user\.|system\.posix_acl_)/;

/** Returns the options with which the local `tar` packs extended attributes and ACLs. Warns if it cannot. */
export function attributeOptions(): readonly string[] {
  const version = String(spawnSync('tar', ['--version']).stdout);
  if (version.includes('GNU tar')) return ['--xattrs', '--xattrs-include=*'];

  console.error('Warning: extended attributes and ACLs may be missing. To keep them, use GNU tar on this machine.');
  return [];
}

/** Reads the attributes in a compressed archive. Returns the function that gives them to its unpacked files. */
export async function followAttributes(archive: Readable): Promise<(folder: string) => Promise<void>> {
  const { archivedAttributes, attributesWithin, FileTree, writeAttributes } = await import(
    '../../apps/runner/index.ts'
  );
  const onLoss = (text: string): void => console.error(`Warning: ${text}.`);
  const found = archivedAttributes(archive, onLoss);

  return async (folder) => {
    const tree = new FileTree(folder);
    const harmless = (await found).filter(({ name }) => harmlessPattern.test(name));
    writeAttributes(tree, attributesWithin(tree, harmless), onLoss);
  };
}

export async function warnOfOlderPeers(flags: PeerFlags): Promise<void> {
  const { featureLevel = 0 } = await fetchJson<StatusReport>('/status', flags);

  if (featureLevel < levelFor.fileAttributes)
    console.error(
      'Warning: older peers drop extended attributes, ACLs and hard links. To keep them, run selfman upgrade.',
    );
}
