import { randomUUID } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import Database from 'better-sqlite3';

mkdirSync('data/uploads', { recursive: true });
const db = new Database('data/notes.db');
db.pragma('journal_mode = wal');
db.exec('create table if not exists notes (id integer primary key, file text not null)');

/** A note is an uploaded file and a row with its path. */
async function handle(request) {
  if (request.url === '/integrity') return db.pragma('integrity_check', { simple: true });
  if (request.url !== '/notes') return 'ok';
  if (request.method === 'POST') {
    const file = `data/uploads/${randomUUID()}`;
    await writeFile(file, request);
    return db.prepare('insert into notes (file) values (?)').run(file);
  }
  const files = db.prepare('select file from notes').pluck().all();
  return Promise.all(files.map((file) => readFile(file, 'utf8')));
}

createServer(async (request, response) => {
  try {
    response.end(JSON.stringify(await handle(request)));
  } catch (error) {
    console.error(error);
    response.writeHead(500).end();
  }
}).listen(process.env.PORT);
