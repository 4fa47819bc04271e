// One instance of the wiki on PostgreSQL at DATABASE_URL. Only its `Storage` differs from the example.
import { createRequire } from 'node:module';
import { serve } from '../../examples/wiki/dist/web/server.js';
import { driverFolder } from './packages.mjs';

const pg = createRequire(driverFolder)('pg');
const connectionString = process.env.DATABASE_URL;

/** One statement, so an edit takes one round trip. The primary key of `revisions` decides between concurrent edits. */
const appendSql = `
  with added as (
    insert into revisions values ($1, $2, $3, $4, $5, $6) on conflict do nothing returning title
  ), old as (
    select unnest(terms) as term from pages where title = $1
  ), page as (
    insert into pages select title, $5, $7 from added
    on conflict (title) do update set revision = excluded.revision, terms = excluded.terms
  ), removed as (
    delete from postings where title = (select title from added)
    and term = any (array(select term from old except select unnest($7::text[])))
  ), inserted as (
    insert into postings select term, title from added, (select unnest($7::text[]) as term except select term from old) t
  )
  select title from added`;

class PostgresStorage {
  #pool = new pg.Pool({ connectionString, max: 8, idleTimeoutMillis: 0 });

  async append({ revision, text, editId, terms }) {
    const { title, number, atMs } = revision;
    const added = await this.#column('append', appendSql, [title, number, atMs, editId, revision, text, terms]);
    if (added.length === 0) return false;
    // In the edit's transaction, NOTIFY would hold a global lock until the standby has answered.
    await this.#column('notify', "select pg_notify('revisions', $1)", [JSON.stringify([title, number])]);
    return true;
  }

  async head(title) {
    return (await this.#column('head', 'select revision from pages where title = $1', [title]))[0];
  }

  async text(title, number) {
    const sql = 'select body from revisions where title = $1 and number = $2';
    return (await this.#column('text', sql, [title, number]))[0];
  }

  async numberOfEdit(title, editId) {
    const sql = 'select number from revisions where title = $1 and edit_id = $2';
    return (await this.#column('edit', sql, [title, editId]))[0];
  }

  history(title, before, limit) {
    const sql = `select revision from revisions where title = $1 and number < $2 order by number desc limit ${limit}`;
    return this.#column(`history ${limit}`, sql, [title, before]);
  }

  recent(limit) {
    return this.#column(`recent ${limit}`, `select revision from revisions order by at_ms desc limit ${limit}`, []);
  }

  async find(terms, after, limit) {
    const joins = terms.slice(1).map((_, i) => `join postings p${i + 1} using (title)`);
    const filters = terms.map((_, i) => `p${i}.term = $${i + 2} and p${i}.title > $1`);
    const sql = `select title from postings p0 ${joins.join(' ')} where ${filters.join(' and ')}
      order by title limit ${limit + 1}`;
    const titles = await this.#column(`find ${terms.length} ${limit}`, sql, [after, ...terms]);
    return { titles: titles.slice(0, limit), next: titles.length > limit ? titles[limit - 1] : undefined };
  }

  async watch(onRevision, onGap) {
    const listener = new pg.Client({ connectionString });
    listener.on('notification', ({ payload }) => onRevision(...JSON.parse(payload)));
    await listener.connect();
    await listener.query('listen revisions');
    onGap();
  }

  /** Runs a prepared statement, and returns the first column of its rows. */
  async #column(name, text, values) {
    return (await this.#pool.query({ name, text, values, rowMode: 'array' })).rows.map(([value]) => value);
  }
}

serve(new PostgresStorage());
