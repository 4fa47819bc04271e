import type { Client } from 'pg';
import { maintenanceOf, sessionOptions } from '../settings.ts';
import type { BackupJob } from './backupProgram.ts';

/** Runs `use` in a session of the superuser on the primary. A new term breaks it, and so does the signal of the job. */
export async function withPrimarySession<T>(
  { parts, record, signal }: Pick<BackupJob, 'parts' | 'record' | 'signal'>,
  use: (client: Client) => Promise<T>,
): Promise<T> {
  const { Client } = (await import('pg')).default;
  const { PGHOST, PGPORT, PGUSER, PGPASSWORD } = await parts.gate.adminLogin();
  const login = {
    host: PGHOST,
    port: Number(PGPORT),
    user: PGUSER,
    password: PGPASSWORD,
    database: maintenanceOf(record),
  };
  signal.throwIfAborted();

  const client = new Client({ ...login, ssl: false, options: sessionOptions('on') });
  const close = (): void => void client.connection.stream.destroy();
  client.on('error', close);
  signal.addEventListener('abort', close);

  try {
    await client.connect();
    return await use(client);
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}
