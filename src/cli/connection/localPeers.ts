import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type FolderNote, readNote, seatFolder, seatsIn } from '../../peer/folder/index.ts';

/** Where `selfman cluster` keeps the folders of its peers, and where commands look for them. */
export const dataDefault = '.selfman';

export interface LocalPeer extends FolderNote {
  readonly folder: string;
}

/** The first peer of each process with a folder in `data`, sorted by name. */
export function localPrograms(data: string): LocalPeer[] {
  if (!existsSync(data)) return [];
  const folders = readdirSync(data, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  const found = folders.flatMap(({ name }) => peerIn(join(data, name)));
  return found.sort((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * Like `localPrograms`, but each first peer is followed by the other peers of its process. `data` may also be the
 * folder of one peer.
 */
export function localPeers(data: string): LocalPeer[] {
  const own = peerIn(data);
  return (own.length > 0 ? own : localPrograms(data)).flatMap((program) => {
    const { folder } = program;
    return [program, ...seatsIn(folder).flatMap((seat) => peerIn(seatFolder(folder, seat)))];
  });
}

function peerIn(folder: string): LocalPeer[] {
  const note = readNote(folder);
  return note === undefined ? [] : [{ ...note, folder }];
}
