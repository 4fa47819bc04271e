import { icuMajorMin } from '../../hosting/index.ts';
import type { PostgresServer } from './postgresServer.ts';

const outdatedQuery = `select datname as name from pg_database
  where datallowconn and datlocprovider = 'i' and datcollversion <> pg_database_collation_actual_version(oid)`;

/** Rebuilds the indexes that another version of ICU has sorted. Standbys only replay pages, so they need no repair. */
export class CollationRepair {
  readonly #server: PostgresServer;
  readonly #attempted = new Set<string>();
  #isRunning = false;

  constructor(server: PostgresServer) {
    this.#server = server;
  }

  /** Returns whether clients may be admitted, and otherwise begins the next repair. */
  async isDone(major: number): Promise<boolean> {
    if (major < icuMajorMin) return true;
    if (this.#isRunning) return false;

    const outdated = await this.#server.query<{ name: string }>(outdatedQuery);
    const next = outdated?.find(({ name }) => !this.#attempted.has(name));
    if (next !== undefined) void this.#repair(next.name);

    return outdated !== undefined && next === undefined;
  }

  /** Only a client could remove the cause of a failure. The server logs it, and warns each session about the version. */
  async #repair(database: string): Promise<void> {
    this.#isRunning = true;
    this.#attempted.add(database);

    const repair = this.#server.withSession(database, async (client) => {
      const name = client.escapeIdentifier(database);
      await client.query(`reindex database ${name}`);
      await client.query(`alter database ${name} refresh collation version`);
    });
    await Promise.allSettled([repair]);

    this.#isRunning = false;
  }
}
