import type { Client } from 'pg';
import type { DisabledAccess } from '../../../../management/httpApi/index.ts';
import type { PostgresServer } from '../postgresServer.ts';
import { publishSystemSettings } from './systemSettings.ts';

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

/** The wrappers that have a server, except for those that read only files of the copy. */
const outsideWrappersQuery = `select fdwname from pg_catalog.pg_foreign_data_wrapper wrapper
  where fdwhandler <> 0 and fdwname not in ('file_fdw', 'cstore_fdw', 'parquet_fdw', 'sqlite_fdw')
  and exists (select from pg_catalog.pg_foreign_server where srvfdw = wrapper.oid)`;

const disableCronJobs = 'update cron.job set active = false where active';
const netBatchSize = 'pg_net.batch_size';

/** Dropping a subscription would use the address to drop the slot of the original. An empty one means this server. */
const detachPglogical = `with nodes as (update pglogical.node_interface set if_dsn = 'host=/nonexistent')
  update pglogical.subscription set sub_enabled = false where sub_enabled`;

/** Its schema depends on the version of TimescaleDB. */
const timescaleJobsQuery = `select coalesce(to_regclass('_timescaledb_catalog.bgw_job'),
  to_regclass('_timescaledb_config.bgw_job'))::text as name`;

/**
 * Stops a copy of a database from acting in the name of its original: a subscription would take the changes that the
 * original waits for, and jobs, webhooks and foreign tables would write to its servers.
 */
export async function removeOutsideAccess(restored: PostgresServer): Promise<DisabledAccess> {
  const { subscriptions, databases } = await restored.withSession(restored.maintenance, async (client) => ({
    subscriptions: await countChanged(client, detachSubscriptions),
    databases: (await client.query(databasesQuery)).rows,
  }));
  const disabled = { subscriptions, cronJobs: 0, timescaleJobs: 0, netQueues: 0, userMappings: 0, foreignWrappers: 0 };

  for (const { datname } of databases)
    await restored.withSession(datname, async (client) => {
      // No trigger of the application runs.
      await client.query('set session_replication_role = replica');
      const { rows } = await client.query('select extname from pg_catalog.pg_extension');
      const has = (extension: string): boolean => rows.some(({ extname }) => extname === extension);

      disabled.userMappings += await countChanged(client, dropMappingPasswords);
      disabled.foreignWrappers += await closeForeignTables(client);
      if (has('pg_cron')) disabled.cronJobs += await countChanged(client, disableCronJobs);
      if (has('pglogical')) disabled.subscriptions += await countChanged(client, detachPglogical);
      if (has('timescaledb')) disabled.timescaleJobs += await disableTimescaleJobs(client);
      if (has('pg_net')) disabled.netQueues++;
    });

  if (disabled.netQueues > 0) await holdNetRequests(restored);
  return disabled;
}

/** A foreign server may need no password. Without a handler, the tables of a wrapper refuse each statement. */
async function closeForeignTables(client: Client): Promise<number> {
  const { rows } = await client.query(outsideWrappersQuery);
  for (const { fdwname } of rows)
    await client.query(`alter foreign data wrapper ${client.escapeIdentifier(fdwname)} no handler`);

  return rows.length;
}

/** The policies of TimescaleDB itself act only on the copy, so they go on. */
async function disableTimescaleJobs(client: Client): Promise<number> {
  const [{ name }] = (await client.query(timescaleJobsQuery)).rows;

  return countChanged(
    client,
    `update ${name} set scheduled = false where scheduled and proc_schema !~ '^_timescaledb_'`,
  );
}

/** The worker of `pg_net` then takes no request from its queue. */
async function holdNetRequests(restored: PostgresServer): Promise<void> {
  await restored.withSession(restored.maintenance, async (client) => {
    // Without its library, `alter system` knows the setting only after the session has set it.
    await client.query("select set_config($1, '0', false) where current_setting($1, true) is null", [netBatchSize]);
    await client.query(`alter system set ${netBatchSize} = 0`);
  });

  await publishSystemSettings(restored);
}

async function countChanged(client: Client, statement: string): Promise<number> {
  return (await client.query(statement)).rowCount ?? 0;
}
