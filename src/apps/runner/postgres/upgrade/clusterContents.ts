/** The facts by which a copy of a cluster is compared with its source. */
import type { Client } from 'pg';
import { superuser } from '../settings.ts';
import type { Sessions } from './sourceCluster.ts';

/** By descriptions such as `the rows of public.orders in shop`. */
export type Contents = ReadonlyMap<string, string>;

/** The tables of an extension come from its new version. */
const relationsQuery = `select oid::regclass::text as name, relkind = 'S' as "isSequence" from pg_class
  where relkind in ('r', 'S') and relpersistence <> 't' and relnamespace::regnamespace::text not in ('pg_catalog', 'information_schema')
    and not exists (select from pg_depend where classid = 'pg_class'::regclass and objid = pg_class.oid and deptype = 'e')`;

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

  for (const database of databases)
    for (const [subject, value] of await sessions(database, factsIn)) contents.set(`${subject} in ${database}`, value);

  return contents;
}

async function factsIn(client: Client): Promise<Contents> {
  const read = async (query: string): Promise<string> => (await client.query(query)).rows[0].value;
  const facts = new Map([['the large objects', await read(largeObjectsQuery)]]);

  // The names are quoted by the server.
  for (const { name, isSequence } of (await client.query(relationsQuery)).rows)
    if (isSequence)
      facts.set(`the sequence ${name}`, await read(`select row(last_value, is_called)::text as value from ${name}`));
    else facts.set(`the rows of ${name}`, await read(`select count(*)::text as value from only ${name}`));

  return facts;
}

/** Returns a clause about the first fact of the source that the copy lacks. */
export function differenceIn(source: Contents, copy: Contents): string | undefined {
  const [subject] = [...source].find(([key, value]) => copy.get(key) !== value) ?? [];

  return (
    subject && `the copy differs in ${subject}: ${copy.get(subject) ?? 'nothing'} in place of ${source.get(subject)}`
  );
}
