import type { PostgresServer } from '../postgresServer.ts';
import { settingsName } from '../settings.ts';
import { shownSettingsFolder } from './containerPaths.ts';
import { noteQuery } from './notes.ts';

/** Reading the settings logs each optional file that is missing. The server tests this condition before it reads. */
const quietly = "(select set_config('log_min_messages', 'fatal', true)) is not null";

const risksQuery = `select format('%s has %s, so a failover can lose its commits',
    coalesce('the role ' || rolname, 'the database ' || datname, 'each role'), setting) as risk
  from pg_db_role_setting left join pg_roles on pg_roles.oid = setrole left join pg_database on pg_database.oid = setdatabase,
    unnest(setconfig) as setting
  where setting ~* '^synchronous_commit=(off|false|no|0|local|remote_write)$'
union all select format('the tablespace %s has no copies and no backups', spcname)
  from pg_tablespace where spcname !~ '^pg_'
union all select 'its configuration has wal_level=logical, which a managed database ignores'
  from pg_file_settings where name = 'wal_level' and setting = 'logical' and ${quietly}
union all select 'ALTER SYSTEM has set wal_level=logical, which a managed database ignores. Use x-selfman: { store: false }, or set it to replica'
  where (${noteQuery('walLevel')}) = 'logical'
limit 1`;

/** `initdb` writes 1GB. */
const logSizeQuery = `select file.setting from pg_file_settings file join pg_settings used using (name)
  where name = 'max_wal_size' and used.sourcefile = '${shownSettingsFolder}/${settingsName}'
    and file.sourcefile <> used.sourcefile and file.setting <> '1GB' and ${quietly}
  order by seqno desc limit 1`;

/** Returns what the superuser of an application has done that no setting can override; undefined if there is nothing. */
export async function findRisk(server: PostgresServer): Promise<string | undefined> {
  return (await server.query<{ risk: string }>(risksQuery))?.[0]?.risk;
}

/** Tells the log if the configuration of the image asks for a size that Selfman replaces. */
export async function logReplacedLogSize(server: PostgresServer): Promise<void> {
  const size = (await server.query<{ setting: string }>(logSizeQuery))?.[0]?.setting;
  if (size === undefined) return;

  server.home.log(
    `Selfman fits max_wal_size to the database and the disk. To keep ${size}, set it in the command or with ALTER SYSTEM.\n`,
  );
}
