/** Stores each note in PostgreSQL, in the Redis store and in a kept folder, and lists the notes that all three have. */
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { Redis } from 'ioredis';
import pg from 'pg';

const redis = new Redis(process.env['REDIS_URL']!);

async function query(statement: string, values: string[] = []): Promise<string[]> {
  const client = new pg.Client(process.env['DATABASE_URL']);
  await client.on('error', () => undefined).connect();

  const { rows } = await client.query(statement, values).finally(() => client.end());
  return rows.map(({ note }) => note);
}

async function store(note: string): Promise<string[]> {
  await query('insert into notes values ($1)', [note]);
  await redis.sadd('notes', note);
  appendFileSync('data/notes', `${note}\n`, { flush: true });

  return [note];
}

async function list(): Promise<string[]> {
  const others = [new Set(await redis.smembers('notes')), new Set(readFileSync('data/notes', 'utf8').split('\n'))];

  return (await query('select note from notes')).filter((note) => others.every((all) => all.has(note)));
}

await query('create table if not exists notes (note text)');

createServer(async (request, response) => {
  try {
    if (request.url !== '/notes') response.end('ready');
    else response.end(JSON.stringify(await (request.method === 'POST' ? store(await text(request)) : list())));
  } catch (error) {
    console.error(error);
    response.writeHead(500).end();
  }
}).listen(Number(process.env['PORT']), process.env['HOST']);
