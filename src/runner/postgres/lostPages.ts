import { withPrimarySession } from './backup/primarySession.ts';
import { pageCheckMs, pageRecheckMs } from './limits.ts';
import type { DatabaseParts } from './postgresHome.ts';
import type { PostgresServer } from './postgresServer.ts';

/** The files of tables and indexes in the databases `$1`. Unlogged ones, which have a file `_init`, are not replicated. */
const filesQuery = `with names as (select 'base/' || id || '/' || name as path
    from unnest($1::oid[]) id, pg_ls_dir('base/' || id, true, false) name)
  select path, (pg_stat_file(path, true)).size from names
  where path ~ '/[0-9.]+$' and split_part(path, '.', 1) || '_init' not in (select path from names where path ~ '_init$')`;

const positionQuery = `select (pg_last_wal_replay_lsn() - '0/0')::text as replayed, array_agg(oid)::text as databases
  from pg_database where datallowconn`;
const sizesQuery = `select jsonb_object_agg(path, size)::text as sizes from (${filesQuery}) files`;

/** For each file that is shorter in the sizes `$2`: the start of the first page that is not whole there. */
const headersQuery = `select path, pg_read_binary_file(path, other - other % current_setting('block_size')::int, 8, true) as header
  from (select *, coalesce(($2::jsonb ->> path)::bigint, 0) as other from (${filesQuery}) files) compared where other < size`;

/**
 * PG-18: finds a file of a standby that has shrunk or vanished. PostgreSQL takes it for a shorter table. As the primary
 * it would write new pages there, and its log would replace the rows of the good copies.
 */
export class LostPages {
  readonly #parts: DatabaseParts;
  #dueMs = performance.now() + pageRecheckMs;
  #suspects: readonly string[] = [];

  constructor(parts: DatabaseParts) {
    this.#parts = parts;
  }

  /** Returns the path of such a file; undefined if there is none, or no search is due. */
  async searchIfDue(standby: PostgresServer, signal: AbortSignal): Promise<string | undefined> {
    if (performance.now() < this.#dueMs) return undefined;
    this.#dueMs = Number.POSITIVE_INFINITY;

    // Without an answer nothing is known, and the state of the copy shows the reason.
    const limited = AbortSignal.any([signal, AbortSignal.timeout(pageCheckMs)]);
    const found = await this.#search(standby, limited).catch(() => []);

    // A standby may replay the removal of a table before the primary removes its file.
    const confirmed = found.find((path) => this.#suspects.includes(path));
    this.#suspects = confirmed === undefined ? found : [];
    this.#dueMs = performance.now() + (this.#suspects.length > 0 ? pageRecheckMs : pageCheckMs);
    return confirmed;
  }

  async #search(standby: PostgresServer, signal: AbortSignal): Promise<readonly string[]> {
    const { replayed, databases, sizes } = await standby.withSession(standby.maintenance, async (client) => {
      const [position] = (await client.query(positionQuery)).rows;
      const [files] = (await client.query(sizesQuery, [position.databases])).rows;
      return { ...position, ...files };
    });

    const { rows } = await withPrimarySession({ parts: this.#parts, record: standby.home.record, signal }, (client) =>
      client.query<{ path: string; header: Buffer | null }>(headersQuery, [databases, sizes]),
    );
    return rows.filter(({ header }) => wasReplayed(header, BigInt(replayed))).map(({ path }) => path);
  }
}

/** A page begins with the position of its last change in the log. That of an unused page is 0. */
function wasReplayed(header: Buffer | null, replayed: bigint): boolean {
  if (header?.length !== 8) return false;

  const changed = (BigInt(header.readUInt32LE(0)) << 32n) + BigInt(header.readUInt32LE(4));
  return changed > 0n && changed <= replayed;
}
