import type { Client } from 'pg';
import { withPrimarySession } from './backup/primarySession.ts';
import { pageCheckMs, pageRecheckMs, primaryRecheckMs, sampledPagesMax, sampledPagesPerFile } from './limits.ts';
import { withoutOrphans } from './orphanedFiles.ts';
import type { DatabaseParts } from './postgresHome.ts';
import type { PostgresServer } from './postgresServer.ts';

/** The files of tables and indexes in the databases `$1`. Unlogged ones, which have a file `_init`, are not replicated. */
const filesQuery = `with names as (select 'base/' || id || '/' || name as path
    from unnest($1::oid[]) id, pg_ls_dir('base/' || id, true, false) name)
  select path, (pg_stat_file(path, true)).size from names
  where path ~ '/[0-9.]+$' and split_part(path, '.', 1) || '_init' not in (select path from names where path ~ '_init$')`;

/** All changes up to `replayed` have extended their files, and those up to `written` are on the disk. */
const positionQuery = `select (pg_last_wal_replay_lsn() - '0/0')::text as replayed,
    ((pg_control_checkpoint()).redo_lsn - '0/0')::text as written, array_agg(oid)::text as databases
  from pg_database where datallowconn`;
const logEndQuery = `select (pg_current_wal_lsn() - '0/0')::text as "logEnd"`;
const sizesQuery = `select jsonb_object_agg(path, size)::text as sizes from (${filesQuery}) files`;

const pageBytes = "current_setting('block_size')::int";

/**
 * A later write fills the lost part of a file with zeros. This finds such pages among the first ones of the files and
 * a sample, which moves on with the round `$2`. The catalogs of a new database have shorter names, and are left out.
 */
const blanksQuery = `select coalesce(jsonb_agg(pages), '[]')::text as blanks
  from (select path, start from (select *, size / ${pageBytes} / ${sampledPagesPerFile} + 1 as step from (${filesQuery}) files) stepped,
      lateral (select 0 union select generate_series($2::int % step * ${pageBytes}, size - 1, step * ${pageBytes})) starts(start)
    where path ~ '/[0-9]{5}[0-9.]*$' order by md5(path || $2::int), start limit ${sampledPagesMax}) pages
  where pg_read_binary_file(path, start, 8, true) = int8send(0)`;

/** The headers of the first pages that the sizes `$2` of another copy lack, and of its blank pages `$3`. */
const headersQuery = `select path, "isBlank", pg_read_binary_file(path, start, 8, true) as header from (
    select path, other - other % ${pageBytes} as start, false as "isBlank"
    from (select *, coalesce(($2::jsonb ->> path)::bigint, 0) as other from (${filesQuery}) files) sized where other < size
    union all select path, start, true from jsonb_to_recordset($3::jsonb) as blank(path text, start bigint)) pages`;

interface HeaderRow {
  readonly path: string;
  readonly isBlank: boolean;
  readonly header: Buffer | null;
}

/** The sizes of the files of the primary, and the ends of its log before and after they were read. */
interface PrimaryFiles {
  readonly databases: string;
  readonly sizes: string;
  readonly before: bigint;
  readonly after: bigint;
}

/** Paths of files that have lost pages. `ofPrimary` is missing if the standby is too far behind to tell. */
interface Losses {
  readonly own: readonly string[];
  readonly ofPrimary?: readonly string[] | undefined;
}

/**
 * PG-18: finds a file of a standby that has lost pages. PostgreSQL takes it for a smaller table. As the primary
 * it would write new pages there, and its log would replace the rows of the good copies. For the same reason
 * it reports such a file of the primary.
 */
export class LostPages {
  readonly #parts: DatabaseParts;
  #dueMs = performance.now() + pageRecheckMs;
  #round = 0;
  #suspects: readonly string[] = [];
  #ofPrimary:
    | { readonly term: number; readonly suspects: readonly string[]; readonly confirmed: string | undefined }
    | undefined;

  constructor(parts: DatabaseParts) {
    this.#parts = parts;
  }

  /** Whether the last search has found such a file of the standby, and the next one has yet to confirm it. */
  get hasSuspects(): boolean {
    return this.#suspects.length > 0;
  }

  /** Returns the path of such a file on the primary of a term. */
  lossOfPrimary(term: number): string | undefined {
    return this.#ofPrimary?.term === term ? this.#ofPrimary.confirmed : undefined;
  }

  /** Returns the path of such a file; undefined if there is none, or no search is due. */
  async searchIfDue(standby: PostgresServer, signal: AbortSignal): Promise<string | undefined> {
    if (performance.now() < this.#dueMs) return undefined;
    this.#dueMs = Number.POSITIVE_INFINITY;

    const limited = AbortSignal.any([signal, AbortSignal.timeout(pageCheckMs)]);
    const { term } = standby.home.record;
    const { own: found, ofPrimary } = await this.#search(standby, limited).catch(({ message }: Error): Losses => {
      if (!signal.aborted) standby.home.log(`The files were not compared with those of the primary: ${message}\n`);
      return { own: [] };
    });
    if (ofPrimary !== undefined) this.#notePrimary(term, ofPrimary);

    // A standby may replay the removal of a table before the primary removes its file.
    const confirmed = found.find((path) => this.#suspects.includes(path));
    this.#suspects = confirmed === undefined ? found : [];
    const doubtsPrimary = Boolean(ofPrimary?.length) && this.lossOfPrimary(term) === undefined;
    const usualMs = doubtsPrimary ? primaryRecheckMs : pageCheckMs;
    this.#dueMs = performance.now() + (this.hasSuspects ? pageRecheckMs : usualMs);
    if (this.#suspects.length === 0) this.#round++;

    return confirmed;
  }

  /** The primary may remove a file before it has written the record of that. */
  #notePrimary(term: number, suspects: readonly string[]): void {
    const earlier = this.#ofPrimary?.term === term ? this.#ofPrimary.suspects : [];

    this.#ofPrimary = { term, suspects, confirmed: suspects.find((path) => earlier.includes(path)) };
  }

  async #search(standby: PostgresServer, signal: AbortSignal): Promise<Losses> {
    const { replayed, written, databases, sizes, blanks } = await standby.withSession(
      standby.maintenance,
      async (client) => {
        const [position] = (await client.query(positionQuery)).rows;
        const [files] = (await client.query(sizesQuery, [position.databases])).rows;
        const [sample] = (await client.query(blanksQuery, [position.databases, this.#round])).rows;
        return { ...position, ...files, ...sample };
      },
    );

    const job = { parts: this.#parts, record: standby.home.record, signal };
    const { rows, primary } = await withPrimarySession(job, async (client) => ({
      rows: (await client.query<HeaderRow>(headersQuery, [databases, sizes, blanks])).rows,
      primary: await readPrimaryFiles(client, databases),
    }));

    const lost = rows.filter(({ header, isBlank }) => isChangedBy(header, BigInt(isBlank ? written : replayed)));
    const ofPrimary = await standby.withSession(standby.maintenance, (client) => findLostBy(primary, client));
    const own = lost.map(({ path }) => path);

    return {
      own: await withoutOrphans(standby, own),
      ofPrimary: ofPrimary && (await withoutOrphans(standby, ofPrimary)),
    };
  }
}

async function readPrimaryFiles(primary: Client, databases: string): Promise<PrimaryFiles> {
  const [before] = (await primary.query(logEndQuery)).rows;
  const [{ sizes }] = (await primary.query(sizesQuery, [databases])).rows;
  const [after] = (await primary.query(logEndQuery)).rows;

  return { databases, sizes, before: BigInt(before.logEnd), after: BigInt(after.logEnd) };
}

/** Returns the files in which a standby has older pages that the primary lacks; undefined if it may just be behind. */
async function findLostBy(primary: PrimaryFiles, standby: Client): Promise<readonly string[] | undefined> {
  const [{ replayed }] = (await standby.query(positionQuery)).rows;
  if (BigInt(replayed) < primary.after) return undefined;

  const { rows } = await standby.query<HeaderRow>(headersQuery, [primary.databases, primary.sizes, '[]']);
  return rows.filter(({ header }) => isChangedBy(header, primary.before)).map(({ path }) => path);
}

/** An unused page has the position 0. A new GiST index has this one, whenever it was built (`GistBuildLSN`). */
const gistBuildPosition = 1n;

/** A page begins with the position of its last change in the log. */
function isChangedBy(header: Buffer | null, position: bigint): boolean {
  if (header?.length !== 8) return false;

  const changed = (BigInt(header.readUInt32LE(0)) << 32n) + BigInt(header.readUInt32LE(4));
  return changed > gistBuildPosition && changed <= position;
}
