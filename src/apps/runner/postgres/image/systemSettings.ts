/** `ALTER SYSTEM` changes a file of one server. A note takes its text to the other copies and to backups. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { replaceFile } from '../../data/index.ts';
import { systemSettingsBytesMax } from '../limits.ts';
import type { PostgresServer } from '../postgresServer.ts';
import { isReserved } from './imageSettings.ts';
import { noteQuery, writeNoteQuery } from './notes.ts';

const fileName = 'postgresql.auto.conf';
const startedName = 'started.conf';
const textsQuery = `select coalesce(pg_read_file('${fileName}', 0, ${systemSettingsBytesMax}, true), '') as file,
  (${noteQuery('settings')}) as note`;
const reload = 'select pg_reload_conf()';

interface Texts {
  readonly file: string;
  readonly note: string | null;
}

/** For a primary: copies the file to the note. */
export async function publishSystemSettings(server: PostgresServer): Promise<void> {
  const texts = await readTexts(server);

  if (texts !== undefined && texts.file !== texts.note) await server.query(writeNoteQuery('settings'), [texts.file]);
}

/** Copies the note to the file. Returns undefined if that must be tried again. */
export async function takeSystemSettings(server: PostgresServer): Promise<'changed' | 'unchanged' | undefined> {
  const texts = await readTexts(server);
  if (texts === undefined) return undefined;
  if (texts.note === null || texts.note === texts.file) return 'unchanged';

  await writeSettings(server, texts.note);
  await server.query(reload);
  return 'changed';
}

/** Keeps the settings with which a server has started. Returns false if it does not answer yet. */
export async function keepStartSettings(server: PostgresServer): Promise<boolean> {
  const texts = await readTexts(server);
  if (texts !== undefined) await replaceFile(join(server.home.folder.base, startedName), texts.file, undefined);

  return texts !== undefined;
}

/** For a server that has ended: puts the settings of its last good start back. */
export async function restoreStartSettings(server: PostgresServer): Promise<void> {
  await writeSettings(server, await readFile(join(server.home.folder.base, startedName), 'utf8').catch(() => ''));
}

/** PG-13: the superuser could exchange a draft within its directory for a link. */
function writeSettings({ directory, home }: PostgresServer, text: string): Promise<void> {
  return replaceFile(join(directory, fileName), text, home.uid, join(home.folder.base, fileName));
}

/** PG-16: it first removes the settings that only Selfman may make. */
async function readTexts(server: PostgresServer): Promise<Texts | undefined> {
  const read = async () => (await server.query<Texts>(textsQuery))?.[0];

  const texts = await read();
  const reserved = texts?.file.toLowerCase().match(/^\w+/gm)?.filter(isReserved) ?? [];
  if (reserved.length === 0) return texts;

  // The application may depend on it, so the status goes on to show it.
  const walLevel = /^wal_level\W+(\w+)/m.exec(texts!.file.toLowerCase())?.[1];
  if (walLevel !== undefined) await server.query(writeNoteQuery('walLevel'), [walLevel]);

  for (const name of reserved) await server.query(`alter system reset ${name}`);
  await server.query(reload);
  server.home.log(`ALTER SYSTEM is undone for the settings that Selfman manages: ${reserved.join(', ')}.\n`);

  return read();
}
