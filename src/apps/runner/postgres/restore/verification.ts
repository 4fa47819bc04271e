import type { DatabaseOrder } from '../../../hosting/index.ts';
import { findOwner } from '../databaseOwner.ts';
import type { DatabaseParts } from '../postgresHome.ts';
import type { PostgresServer } from '../postgresServer.ts';
import { withScratchFolder } from '../scratchFolder.ts';
import { superuser } from '../settings.ts';
import type { BackupSource } from './backupSources.ts';
import { recoverBackup } from './recovery.ts';

/** The first version with `pg_amcheck`. */
const amcheckMajorMin = 14;

const databasesQuery =
  'select datname as name from pg_database where datallowconn and datconnlimit <> -2 and not datistemplate';

/** Restores a backup into a scratch folder, and checks its tables, indexes and pages. Throws if it finds a fault. */
export function verifyBackup(
  parts: DatabaseParts,
  order: DatabaseOrder,
  backup: BackupSource,
  signal: AbortSignal,
): Promise<void> {
  return parts.context.backupQueue.run(signal, () =>
    withScratchFolder(parts.context, async (scratch) => {
      const request = { parts, order, backup, scratch, signal, target: backup.toMs ?? 'end', isTrial: true } as const;
      const { home, directory } = await recoverBackup(request, (server) => checkDatabases(server, signal));
      await home.run(['pg_checksums', '--check', '-D', home.shownPathOf(directory)], { directory }, signal);
    }),
  );
}

async function checkDatabases(server: PostgresServer, signal: AbortSignal): Promise<void> {
  const { rows } = await server.withSession(server.maintenance, (client) => client.query(databasesQuery));
  const names: string[] = server.home.record.hasImage
    ? rows.map(({ name }) => name)
    : [(await findOwner(server)).database];

  for (const name of names) await checkRelations(server, name, signal);
}

async function checkRelations(server: PostgresServer, database: string, signal: AbortSignal): Promise<void> {
  const { home } = server;
  const canCheck = await server.withSession(database, async (client) => {
    // The application could change the settings of the check, or overload its functions in a schema of its own.
    await client.query(`alter database ${client.escapeIdentifier(database)} reset all`);
    await client.query('drop extension if exists amcheck cascade');

    const { rowCount } = await client.query("select from pg_available_extensions where name = 'amcheck'");
    return rowCount === 1 && home.record.major >= amcheckMajorMin;
  });
  if (!canCheck) return;

  const env = { PGHOST: home.socketFolder, PGUSER: superuser };
  // It would read a bare name with `=` as a connection string.
  const connection = `dbname='${database.replace(/['\\]/g, '\\$&')}'`;
  const amcheck = (...words: string[]) =>
    home.run(
      ['pg_amcheck', '--install-missing', '--on-error-stop', ...words, connection],
      { env, hasErrorsOnStdout: true },
      signal,
    );

  // Comparing indexes with their tables runs functions of the application, which may fail without its settings.
  await amcheck('--heapallindexed').catch((error: Error) => {
    if (error.message.includes('lacks matching index tuple')) throw error;
    return amcheck();
  });
}
