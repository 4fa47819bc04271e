import { writeBackup } from '../../management/backup/writer/index.ts';
import type { DataReport, StreamReport } from '../../management/httpApi/index.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { save } from '../transfer/output.ts';

/** Writes all keys and values to a file or to standard output while the system serves clients. */
export async function backup(path: string, flags: PeerFlags): Promise<void> {
  await save(path, flags, 'Saved', (entry, sink, progress) =>
    writeBackup(entry, sink, ({ keys, bytes }) => progress.add(keys, bytes)),
  );

  await sayWhatIsLeftOut(flags);
}

async function sayWhatIsLeftOut(flags: PeerFlags): Promise<void> {
  // Older peers have no such data, and no such routes.
  const data = await fetchJson<readonly DataReport[]>('/app-data', flags).catch(() => []);
  const streams = await fetchJson<readonly StreamReport[]>('/tv', flags).catch(() => []);

  const names = [
    ...data.map(({ kind, app, service }) => `the ${kind} ${app}.${service}`),
    ...streams.map(({ name }) => `the stream ${name}`),
  ];
  if (names.length > 0)
    console.error(`It leaves out ${names.join(', ')}. To back up everything, set backup.repository in the policy.`);
}
