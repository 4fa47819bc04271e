import type { Client } from 'pg';
import type { PostgresServer } from '../postgresServer.ts';

const subscriptionsQuery = `select subname from pg_catalog.pg_subscription
  where subdbid = (select oid from pg_catalog.pg_database where datname = current_database())`;
const dropMappingPasswords = `update pg_catalog.pg_user_mapping
  set umoptions = nullif(array(select one from unnest(umoptions) one where one not like '%password=%'), '{}')`;

/**
 * Stops the backup of another application from acting in its name: a subscription would take the changes that the
 * original waits for, and jobs and foreign tables would write to its servers.
 */
export async function removeOutsideAccess(restored: PostgresServer): Promise<void> {
  const { rows } = await restored.withSession(restored.maintenance, (client) =>
    client.query('select datname from pg_catalog.pg_database where datallowconn'),
  );

  for (const { datname } of rows) await restored.withSession(datname, removeFromDatabase);
}

async function removeFromDatabase(client: Client): Promise<void> {
  // No trigger of the application runs.
  await client.query('set session_replication_role = replica');

  for (const { subname } of (await client.query(subscriptionsQuery)).rows)
    for (const change of ['disable', 'set (slot_name = none)', "connection ''"])
      await client.query(`alter subscription ${client.escapeIdentifier(subname)} ${change}`);

  await client.query(dropMappingPasswords);

  const { rowCount } = await client.query("select from pg_catalog.pg_extension where extname = 'pg_cron'");
  if (rowCount !== 0) await client.query('update cron.job set active = false');
}
