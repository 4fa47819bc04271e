import type { Database, DatabaseOwner } from '../../hosting/index.ts';
import type { PostgresServer } from './postgresServer.ts';
import { roleOf } from './settings.ts';

/** The superuser works in this database. An application may fill it, but never owns it. */
const maintenance = 'postgres';

const ownerQuery = `select rolname as role, coalesce((select datname from pg_database
    where has_database_privilege(rolname, oid, 'create') order by oid limit 1), '${maintenance}') as database
  from pg_roles where rolcanlogin and not rolsuper order by oid limit 1`;

export type NamedDatabase = Pick<Database, 'name' | 'owner'>;

export function ownerOf({ name, owner }: NamedDatabase): DatabaseOwner {
  return owner ?? { role: roleOf(name), database: roleOf(name) };
}

/** Returns the statements that create the role and its database. The user of a replaced image may create further ones. */
export function ownerStatements(record: NamedDatabase): readonly string[] {
  const { role, database } = ownerOf(record);
  const creation = `create role "${role}" login${record.owner ? ' createdb' : ''}`;
  if (database !== maintenance) return [creation, `create database "${database}" owner "${role}"`];

  return [creation, `grant all on database ${maintenance} to "${role}"`, `alter schema public owner to "${role}"`];
}

/** Returns the names in a restored backup, whose record may be gone. */
export function findOwner(server: PostgresServer): Promise<DatabaseOwner> {
  return server.withSession(maintenance, async (client) => (await client.query(ownerQuery)).rows[0]);
}

/** Gives a restored backup the names of the database that it replaces. */
export async function renameOwner(server: PostgresServer, record: NamedDatabase): Promise<void> {
  const from = await findOwner(server);
  const to = ownerOf(record);

  await server.withSession(maintenance, async (client) => {
    const rename = (kind: 'role' | 'database') =>
      client.query(`alter ${kind} ${client.escapeIdentifier(from[kind])} rename to "${to[kind]}"`);
    const found = await client.query(
      "select from pg_database where datname = $1 and has_database_privilege($2, oid, 'create')",
      [to.database, from.role],
    );
    const isMissing = found.rowCount === 0;
    if (isMissing && [from.database, to.database].includes(maintenance))
      throw new Error(`its backup has the database ${from.database}, which cannot become ${to.database}`);

    if (isMissing) await rename('database');
    if (from.role !== to.role) await rename('role');
  });
}
