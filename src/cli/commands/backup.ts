import { writeBackup } from '../../backup/writer/index.ts';
import type { PeerFlags } from '../httpClient.ts';
import { save } from '../transfer/output.ts';

/** Writes all keys and values to a file or to standard output while the system serves clients. */
export function backup(path: string, flags: PeerFlags): Promise<void> {
  return save(path, flags, 'Saved', (entry, sink, progress) =>
    writeBackup(entry, sink, ({ keys, bytes }) => progress.add(keys, bytes)),
  );
}
