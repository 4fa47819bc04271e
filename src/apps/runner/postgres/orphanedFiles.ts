import type { PostgresServer } from './postgresServer.ts';

const databasesQuery = `select datname as name, array_agg(path) as paths
  from unnest($1::text[]) path join pg_database on oid::text = split_part(path, '/', 2) group by datname`;

const orphansQuery = `select path from unnest($1::text[]) path, pg_tablespace
  where spcname = 'pg_default' and pg_filenode_relation(oid, split_part(split_part(path, '/', 3), '.', 1)::oid) is null`;

/**
 * Returns the paths, such as `base/5/16384.1`, that belong to a table or an index. PostgreSQL removes the file of a
 * dropped table only after a standby has confirmed the commit. A copy that begins meanwhile keeps that file for good.
 */
export async function withoutOrphans(server: PostgresServer, paths: readonly string[]): Promise<readonly string[]> {
  if (paths.length === 0) return paths;

  const databases = await server.withSession(server.maintenance, (client) =>
    client.query<{ name: string; paths: string[] }>(databasesQuery, [paths]),
  );
  const orphans = new Set<string>();

  for (const database of databases.rows) {
    // A catalog that cannot be read may be the very file that has lost pages.
    const found = await server
      .withSession(database.name, (client) => client.query<{ path: string }>(orphansQuery, [database.paths]))
      .catch(() => undefined);

    for (const { path } of found?.rows ?? []) orphans.add(path);
  }

  return paths.filter((path) => !orphans.has(path));
}
