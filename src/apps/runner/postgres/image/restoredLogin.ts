import type { PostgresServer } from '../postgresServer.ts';
import { outputOf } from './imagePrograms.ts';
import type { ServerImage } from './serverImage.ts';

/** The one that an entry point has created comes first, and else the default one. */
const databasesQuery = "select datname from pg_database where not datistemplate order by datname = 'postgres', oid";

/** Gives the backup of another database the superuser, the password and the database of this service. */
export async function applyLogin(server: PostgresServer, image: ServerImage, signal: AbortSignal): Promise<void> {
  const role = (await variableOf(image, 'POSTGRES_USER', signal)) || 'postgres';
  const database = (await variableOf(image, 'POSTGRES_DB', signal)) || role;
  const password = await variableOf(image, 'POSTGRES_PASSWORD', signal);

  await server.withSession(server.maintenance, async (client) => {
    const { rowCount } = await client.query('select from pg_roles where rolname = $1', [role]);
    const login = `${client.escapeIdentifier(role)} superuser login password ${client.escapeLiteral(password ?? '')}`;

    // The log would show the password after an error.
    await client.query('set log_min_error_statement = panic');
    await client.query(`${rowCount === 0 ? 'create' : 'alter'} role ${login}`);

    const names: string[] = (await client.query(databasesQuery)).rows.map(({ datname }) => datname);
    if (names.includes(database) || names[0] === undefined) return;

    await client.query('select pg_terminate_backend(pid) from pg_stat_activity where datname = $1', [names[0]]);
    await client.query(
      `alter database ${client.escapeIdentifier(names[0])} rename to ${client.escapeIdentifier(database)}`,
    );
  });
}

/** Gives the superuser of the image the present password of its service. The backup may have one that was replaced. */
export async function applyPassword(server: PostgresServer, image: ServerImage, signal: AbortSignal): Promise<void> {
  const role = (await variableOf(image, 'POSTGRES_USER', signal)) || 'postgres';
  const password = await variableOf(image, 'POSTGRES_PASSWORD', signal);
  if (!password) return;

  await server.withSession(server.maintenance, async (client) => {
    const { rowCount } = await client.query('select from pg_roles where rolname = $1', [role]);
    if (rowCount === 0) return;

    // The log would show the password after an error.
    await client.query('set log_min_error_statement = panic');
    await client.query(`alter role ${client.escapeIdentifier(role)} password ${client.escapeLiteral(password)}`);
  });
}

/** As in the official image, `NAME_FILE` may name a file with the value. */
async function variableOf(image: ServerImage, name: string, signal: AbortSignal): Promise<string | undefined> {
  const file = image.variables[`${name}_FILE`];

  return file ? outputOf(image, { words: ['cat', '--', file], folders: [] }, signal) : image.variables[name];
}
