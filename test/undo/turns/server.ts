/** Writes a file, a row and a counter in turn, each after the one before is durable. */
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { Redis } from 'ioredis';
import pg from 'pg';

const file = 'data/turns';
const pool = new pg.Pool({ connectionString: process.env['DATABASE_URL'] }).on('error', () => undefined);
const store = new Redis(process.env['REDIS_URL']!).on('error', () => undefined);
let isRunning = false;
let loop: Promise<unknown> = Promise.resolve();

async function counts(): Promise<{ file: number; rows: number; counter: number }> {
  const { rows } = await pool.query<{ count: number }>('select count(*)::int from turns');

  return { file: readFileSync(file).length, rows: rows[0]!.count, counter: Number(await store.get('turns')) };
}

/** It first completes a turn that was interrupted. */
async function takeTurns(): Promise<void> {
  const before = await counts();

  for (let turn = Math.max(1, before.file); isRunning; turn++) {
    if (turn > before.file) appendFileSync(file, 'x', { flush: true });
    await pool.query('insert into turns values ($1) on conflict do nothing', [turn]);
    await store.set('turns', turn);
  }
}

async function answer({ url }: IncomingMessage): Promise<unknown> {
  if (url === '/') return 'up';

  isRunning = false;
  await loop;
  const state = { ...(await counts()), isMigrated: existsSync('data/migrated'), level: process.env['LEVEL'] };

  isRunning = url === '/start';
  if (isRunning) loop = takeTurns().catch(() => undefined);
  return state;
}

mkdirSync('data', { recursive: true });
appendFileSync(file, '');
await pool.query('create table if not exists turns (turn int primary key)');

// A release that destroys all three parts, and then fails.
if (process.argv[2] === 'migrate') {
  writeFileSync('data/migrated', '');
  writeFileSync(file, '', { flush: true });
  await pool.query('truncate turns');
  await store.del('turns');

  await pause(Number(process.argv[3] ?? 0));
  process.exit(1);
}

createServer((request, response) =>
  answer(request).then(
    (value) => response.end(JSON.stringify(value)),
    (error: Error) => response.writeHead(500).end(error.message),
  ),
).listen(Number(process.env['PORT']), process.env['HOST']);
