/** A table in the maintenance database. Standbys and backups get it with the log, so it always fits their data. */

/**
 * `collations`: the libraries that have sorted the indexes. `settings`: the text of `postgresql.auto.conf`. `walLevel`:
 * the last value of `wal_level` that was removed from that file.
 */
type Note = 'collations' | 'settings' | 'walLevel';

export const createNotes = 'create table public.notes (name text primary key, value text not null)';

export function noteQuery(name: Note): string {
  return `select value from public.notes where name = '${name}'`;
}

/** `value`: an expression. */
export function writeNoteQuery(name: Note, value = '$1'): string {
  return `insert into public.notes values ('${name}', ${value}) on conflict (name) do update set value = excluded.value`;
}
