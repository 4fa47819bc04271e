import { randomBytes } from 'node:crypto';
import type { Client } from 'pg';
import type { DatabaseOrder, DatabaseOwner, DatabaseState } from '../../hosting/index.ts';
import { dataRetryMsMax } from '../data/index.ts';
import { ownerOf } from './databaseOwner.ts';
import type { PostgresServer } from './postgresServer.ts';

/** The extension on which another one builds. */
const requirements = new Map([['earthdistance', 'cube']]);

/** The functions that the role gets although their extension reserves them for superusers. They change no data. */
const grantedFunctions = ['bt_index_check', 'bt_index_parent_check', 'verify_heapam', 'pg_stat_statements_reset'];

/** Finds the parts of an extension that the superuser does not own: its objects have no row in `pg_shdepend`. */
const foreignPartsQuery = `select from pg_extension extension
  join pg_depend part on part.refclassid = 'pg_extension'::regclass and part.refobjid = extension.oid
  join pg_shdepend owner on (owner.classid, owner.objid) = (part.classid, part.objid)
  where extname = $1 and part.deptype = 'e' and owner.deptype = 'o'`;

/** Creates the extensions of the application file on a primary. It never drops one. */
export class ExtensionInstaller {
  state: Pick<DatabaseState, 'extensions' | 'extensionProblem'> = {};
  readonly #server: PostgresServer;
  #isRunning = false;
  #retryAtMs = 0;

  constructor(server: PostgresServer) {
    this.#server = server;
  }

  /** Works in the background, because a statement may wait for a lock or for the standby. */
  follow({ record, spec }: DatabaseOrder): void {
    const { extensions = [] } = this.state;
    const name = spec?.postgres?.extensions?.find((one) => !extensions.includes(one));

    if (name === undefined) this.state = { extensions };
    else if (!this.#isRunning && performance.now() >= this.#retryAtMs) void this.#install(name, ownerOf(record));
  }

  async #install(name: string, { role, database }: DatabaseOwner): Promise<void> {
    this.#isRunning = true;
    try {
      await this.#server.withSession(database, async (client) => {
        await client.query('begin; set local synchronous_commit = on');
        await createExtension(client, name, role);
        await client.query('commit');
      });
      this.state = { extensions: [...(this.state.extensions ?? []), name] };
    } catch (error) {
      this.state = {
        ...this.state,
        extensionProblem: `the extension ${name} cannot be created: ${(error as Error).message}`,
      };
      this.#retryAtMs = performance.now() + dataRetryMsMax;
    } finally {
      this.#isRunning = false;
    }
  }
}

/**
 * The script of an extension runs as the superuser, and could call a function that the application has put into its
 * schema. So it runs in an empty schema, and its objects move to `public` afterwards.
 */
async function createExtension(client: Client, name: string, role: string): Promise<void> {
  if ((await schemaOf(client, name)) !== undefined) return;

  const empty = `selfman_${randomBytes(8).toString('hex')}`;
  await client.query(`create schema ${empty}`);

  // The schemas to which the extensions go in the end.
  const homes = new Map([[name, 'public']]);
  const required = requirements.get(name);
  if (required !== undefined) {
    await createExtension(client, required, role);
    homes.set(required, (await schemaOf(client, required))!);
    await moveExtension(client, required, empty);

    const { rowCount } = await client.query(foreignPartsQuery, [required]);
    if (rowCount !== 0) throw new Error(`the application has added objects to the extension ${required}`);
  }

  await client.query(`create extension ${client.escapeIdentifier(name)} schema ${empty}`);
  await grantFunctions(client, empty, role);

  for (const [extension, schema] of [...homes].reverse()) await moveExtension(client, extension, schema);
  await client.query(`drop schema ${empty}`);

  // As with a trusted extension, the role owns it but not its objects. A dump needs that for its comment.
  const owner = 'select oid from pg_roles where rolname = $2';
  await client.query(`update pg_extension set extowner = (${owner}) where extname = $1`, [name, role]);
}

/** Undefined if the extension does not exist. */
async function schemaOf(client: Client, name: string): Promise<string | undefined> {
  const query = 'select nspname from pg_extension join pg_namespace n on n.oid = extnamespace where extname = $1';
  return (await client.query(query, [name])).rows[0]?.nspname;
}

async function moveExtension(client: Client, name: string, schema: string): Promise<void> {
  await client.query(`alter extension ${client.escapeIdentifier(name)} set schema ${client.escapeIdentifier(schema)}`);
}

async function grantFunctions(client: Client, schema: string, role: string): Promise<void> {
  const query =
    'select oid::regprocedure as signature from pg_proc where pronamespace = $1::regnamespace and proname = any($2)';
  for (const { signature } of (await client.query(query, [schema, grantedFunctions])).rows)
    await client.query(`grant execute on function ${signature} to ${client.escapeIdentifier(role)}`);
}
