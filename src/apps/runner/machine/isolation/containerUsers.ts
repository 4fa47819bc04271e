import { lstatSync, writeFileSync } from 'node:fs';
import { Namespace } from './namespace.ts';

/**
 * CONT-1: the user and group IDs of containers on the host, from their root on. They are the same on all peers, so images,
 * copies and backups keep their owners. They lie above those of `AppUsers`.
 */
export const containerRoot = 0x7f00_0000;
export const containerIdCount = 0x00f0_0000;

let namespace: Namespace | undefined;

export function isContainerId(id: number): boolean {
  return id >= containerRoot && id < containerRoot + containerIdCount;
}

/** Whether an ID is that of a user of containers other than their root, such as the owner of a database. */
export function isImageUser(id: number): boolean {
  return isContainerId(id) && id !== containerRoot;
}

export function belongsToContainers(path: string): boolean {
  return isContainerId(lstatSync(path, { throwIfNoEntry: false })?.uid ?? 0);
}

/** Returns the path of a user namespace with those IDs, for the programs that handle the files of containers. */
export function containerUserNamespace(): string {
  if (process.getuid?.() !== 0) throw new Error('containers need a peer that runs as root');

  namespace ??= new Namespace('user', (pid) => {
    for (const map of ['uid_map', 'gid_map'])
      writeFileSync(`/proc/${pid}/${map}`, `0 ${containerRoot} ${containerIdCount}`);
  });
  return namespace.path;
}
