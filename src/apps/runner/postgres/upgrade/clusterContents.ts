/** The facts by which a copy of a cluster is compared with its source. */
import type { Client } from 'pg';
import { superuser } from '../settings.ts';
import type { Sessions } from './sourceCluster.ts';

/** By descriptions such as `the rows of public.orders in shop`. */
export type Contents = ReadonlyMap<string, string>;

/** Each version quotes other names, so only `name` can be compared. */
const relationsQuery = `select nspname || '.' || relname as name, one.oid::regclass::text as quoted, relkind = 'S' as "isSequence",
    relpersistence = 'u' as "isUnlogged",
    exists (select from pg_depend where classid = 'pg_class'::regclass and objid = one.oid and deptype = 'e') as "isOfExtension"
  from pg_class one join pg_namespace on pg_namespace.oid = relnamespace
  where relkind in ('r', 'S') and relpersistence <> 't' and nspname not in ('pg_catalog', 'information_schema')`;

const rolesQuery = `select rolname as name,
    md5(row(rolsuper, rolcreaterole, rolcreatedb, rolcanlogin, rolreplication, rolbypassrls, rolpassword)::text) as value
  from pg_authid where rolname !~ '^pg_' and rolname <> '${superuser}'`;

const largeObjectsQuery = 'select count(*)::text as value from pg_largeobject_metadata';

export async function contentsOf(
  sessions: Sessions,
  maintenance: string,
  databases: readonly string[],
): Promise<Contents> {
  const { rows: roles } = await sessions(maintenance, (client) => client.query(rolesQuery));
  const contents = new Map<string, string>(
    roles.map(({ name, value }) => [`the rights and the password of ${name}`, value]),
  );
  contents.set('the number of roles', String(roles.length));

  for (const database of databases)
    for (const [subject, value] of await sessions(database, factsIn)) contents.set(`${subject} in ${database}`, value);

  return contents;
}

async function factsIn(client: Client): Promise<Contents> {
  const read = async (query: string): Promise<string> => (await client.query(query)).rows[0].value;
  const facts = new Map([['the large objects', await read(largeObjectsQuery)]]);

  for (const { name, quoted, isSequence, isUnlogged, isOfExtension } of (await client.query(relationsQuery)).rows) {
    if (!isOfExtension) {
      const value = isSequence ? 'row(last_value, is_called)' : 'count(*)';
      facts.set(
        `the ${isSequence ? 'sequence' : 'rows of'} ${name}`,
        await read(`select ${value}::text as value from only ${quoted}`),
      );
      continue;
    }

    // The new version of an extension fills its own tables. A dump omits those that it has made later, such as queues.
    const hasRows =
      !isSequence && !isUnlogged && (await client.query(`select from only ${quoted} limit 1`)).rowCount === 1;
    if (hasRows) facts.set(`the table ${name}, which belongs to an extension,`, 'some rows');
  }

  return facts;
}

/** Returns a clause about the first fact of the source that the copy lacks. */
export function differenceIn(source: Contents, copy: Contents): string | undefined {
  const [subject] = [...source].find(([key, value]) => copy.get(key) !== value) ?? [];

  return (
    subject && `the copy differs in ${subject}: ${copy.get(subject) ?? 'nothing'} in place of ${source.get(subject)}`
  );
}
