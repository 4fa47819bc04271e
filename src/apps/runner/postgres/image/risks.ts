import type { PostgresServer } from '../postgresServer.ts';

const risksQuery = `select format('%s has %s, so a failover can lose its commits',
    coalesce('the role ' || rolname, 'the database ' || datname, 'each role'), setting) as risk
  from pg_db_role_setting left join pg_roles on pg_roles.oid = setrole left join pg_database on pg_database.oid = setdatabase,
    unnest(setconfig) as setting
  where setting ~* '^synchronous_commit=(off|false|no|0|local|remote_write)$'
union all select format('the tablespace %s has no copies and no backups', spcname)
  from pg_tablespace where spcname !~ '^pg_'
union all select 'its configuration has wal_level=logical, which a managed database ignores'
  from pg_file_settings where name = 'wal_level' and setting = 'logical'
limit 1`;

/** Returns what the superuser of an application has done that no setting can override; undefined if there is nothing. */
export async function findRisk(server: PostgresServer): Promise<string | undefined> {
  return (await server.query<{ risk: string }>(risksQuery))?.[0]?.risk;
}
