import type { Client } from 'pg';
import type { DisabledAccess } from '../../../../management/httpApi/index.ts';
import type { PostgresServer } from '../postgresServer.ts';

/** A connection limit of -2 marks a database whose removal was interrupted. It refuses all sessions. */
const databasesQuery = 'select datname from pg_catalog.pg_database where datallowconn and datconnlimit <> -2';

/**
 * All databases share this catalog. `alter subscription` would refuse a connection without a password unless the owner
 * is a superuser. Without its slot name, dropping the subscription leaves the slot of the original alone.
 */
const detachSubscriptions = `update pg_catalog.pg_subscription set subenabled = false, subslotname = null, subconninfo = ''
  where subenabled or subslotname is not null or subconninfo <> ''`;

const dropMappingPasswords = `update pg_catalog.pg_user_mapping
  set umoptions = nullif(array(select one from unnest(umoptions) one where one not like '%password=%'), '{}')
  where exists (select from unnest(umoptions) one where one like '%password=%')`;

/**
 * Stops a copy of a database from acting in the name of its original: a subscription would take the changes that the
 * original waits for, and jobs and foreign tables would write to its servers.
 */
export async function removeOutsideAccess(restored: PostgresServer): Promise<DisabledAccess> {
  const { subscriptions, databases } = await restored.withSession(restored.maintenance, async (client) => ({
    subscriptions: await countChanged(client, detachSubscriptions),
    databases: (await client.query(databasesQuery)).rows,
  }));
  const disabled = { subscriptions, cronJobs: 0, userMappings: 0 };

  for (const { datname } of databases)
    await restored.withSession(datname, async (client) => {
      // No trigger of the application runs.
      await client.query('set session_replication_role = replica');

      disabled.userMappings += await countChanged(client, dropMappingPasswords);
      disabled.cronJobs += await disableCronJobs(client);
    });

  return disabled;
}

async function disableCronJobs(client: Client): Promise<number> {
  const { rowCount } = await client.query("select from pg_catalog.pg_extension where extname = 'pg_cron'");

  return rowCount === 0 ? 0 : countChanged(client, 'update cron.job set active = false where active');
}

async function countChanged(client: Client, statement: string): Promise<number> {
  return (await client.query(statement)).rowCount ?? 0;
}
