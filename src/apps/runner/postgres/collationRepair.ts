import type { Client } from 'pg';
import { icuMajorMin } from '../../hosting/index.ts';
import { ImageHome } from './image/imageHome.ts';
import { noteQuery, writeNoteQuery } from './image/notes.ts';
import type { PostgresServer } from './postgresServer.ts';

const actualVersion = 'pg_database_collation_actual_version(oid)';
/** A database that was dropped in part has this limit. */
const databasesQuery = 'select datname as name from pg_database where datallowconn and datconnlimit <> -2';

/** Vectors and numbers need no repair, and their indexes can take hours. An expression may compare text in any index. */
const sortedIndexesQuery = `select indexrelid::regclass::text as name from pg_index join pg_class on oid = indexrelid
  where relkind = 'i' and relpersistence <> 't' and indisvalid and (indexprs is not null or indpred is not null
    or exists (select from pg_collation c where c.oid = any(indcollation) and collname not in ('C', 'POSIX')))`;

/** `ALTER … REFRESH VERSION` refuses a change to or from a library without versions, such as musl. */
const refreshDatabase = `update pg_database set datcollversion = ${actualVersion} where datname = current_database()`;
const refreshCollations = `do $$ declare id oid; begin
  for id in select oid from pg_collation where collversion is not null loop begin
    update pg_collation set collversion = pg_collation_actual_version(id) where oid = id;
  exception when others then null; -- These programs lack its locale.
  end; end loop;
end $$`;

/** The note of a database whose indexes may be sorted by different libraries. */
const mixed = 'mixed';

/** PG-15: rebuilds the indexes that other libraries have sorted. Standbys only replay pages, so they need no repair. */
export class CollationRepair {
  readonly #server: PostgresServer;
  /** The libraries of an image. PostgreSQL notes none before version 15, nor for some locales. */
  readonly #libraries: string | undefined;
  readonly #hasVersions: boolean;
  #state: 'due' | 'running' | 'done' = 'due';
  /** Only a client could remove the cause, such as two keys that are now equal. So clients are admitted all the same. */
  problem: string | undefined;

  constructor(server: PostgresServer) {
    const { home } = server;
    this.#server = server;
    this.#libraries = home instanceof ImageHome ? home.image.build!.collations : undefined;
    this.#hasVersions = home.record.major >= icuMajorMin;
  }

  /** Returns whether clients may be admitted, and otherwise begins the repair. */
  async isDone(): Promise<boolean> {
    if (this.#state !== 'due') return this.#state === 'done';

    const outdated = await this.#findOutdated();
    if (outdated?.length) void this.#repair(outdated.map(({ name }) => name));

    return outdated?.length === 0;
  }

  #findOutdated(): Promise<readonly { name: string }[] | undefined> {
    const byVersion = this.#hasVersions ? `datcollversion <> ${actualVersion}` : 'false';
    if (this.#libraries === undefined) return this.#server.query(`${databasesQuery} and ${byVersion}`);

    const byNote = `(${noteQuery('collations')}) is distinct from $1`;
    return this.#server.query(`${databasesQuery} and (${byVersion} or ${byNote})`, [this.#libraries]);
  }

  async #repair(databases: readonly string[]): Promise<void> {
    this.#state = 'running';
    this.#server.home.log('Rebuilding the indexes of texts, because the library that sorts them has changed.\n');
    await this.#note(mixed);

    for (const database of databases)
      await this.#server
        .withSession(database, (client) => this.#rebuild(client))
        .catch(({ message }: Error) => {
          this.problem ??= `an index in ${database} is sorted by another library, and cannot be rebuilt: ${message}`;
        });

    if (this.problem === undefined) await this.#note(this.#libraries);
    this.#state = 'done';
  }

  async #rebuild(client: Client): Promise<void> {
    const { rows } = await client.query(sortedIndexesQuery);
    const errors: unknown[] = [];

    // Functions in indexes often name others without their schema. They run as the owner of the table.
    await client.query('set search_path = pg_catalog, public');
    for (const { name } of rows) await client.query(`reindex index ${name}`).catch((error) => errors.push(error));
    await client.query('reset search_path');
    if (errors.length > 0) throw errors[0];

    await client.query(refreshCollations);
    if (this.#hasVersions) await client.query(refreshDatabase);
  }

  async #note(libraries: string | undefined): Promise<void> {
    if (this.#libraries !== undefined) await this.#server.query(writeNoteQuery('collations'), [libraries!]);
  }
}
