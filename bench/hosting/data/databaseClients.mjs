import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';

const prismaVersion = '7.10.1';
const schema = `generator client {
  provider = "prisma-client-js"
  output   = "client"
}
datasource db {
  provider = "postgresql"
}
model commits {
  id     BigInt @id @default(autoincrement())
  copyOf BigInt? @map("copy_of")
}
`;
export const table = 'create table commits (id bigserial primary key, copy_of bigint)';

/**
 * Each program runs four loops until its standard input ends. A transaction inserts a row, and then a second one that
 * refers to it. For each transaction the program prints the id of the second row, or an error. None is retried.
 */
const loops = `let isOver = false;
process.stdin.on('end', () => (isOver = true)).resume();
await Promise.all([0, 1, 2, 3].map(async () => {
  while (!isOver) {
    const line = await transact().then((id) => ({ id: Number(id) }), (error) => ({ error: error.message }));
    console.log(JSON.stringify(line));
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}));`;

const pgProgram = `import pg from '${import.meta.resolve('pg')}';
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', (error) => console.log(JSON.stringify({ error: error.message })));
pool.on('connect', (client) => client.on('error', () => undefined));
const insert = { name: 'insert', text: 'insert into commits (copy_of) values ($1) returning id' };
async function transact() {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const first = await client.query(insert, [null]);
    const second = await client.query(insert, [first.rows[0].id]);
    await client.query('commit');
    client.release();
    return second.rows[0].id;
  } catch (error) {
    client.release(error);
    throw error;
  }
}
${loops}
await pool.end();`;

const prismaProgram = `import { PrismaPg } from '@prisma/adapter-pg';
import { PrismaClient } from './client/index.js';
const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: process.env.DATABASE_URL }) });
const transact = () => prisma.$transaction(async ({ commits }) => {
  const first = await commits.create({ data: {} });
  return (await commits.create({ data: { copyOf: first.id } })).id;
});
${loops}
await prisma.$disconnect();`;

/** psycopg prepares a statement by itself after five executions. */
const psycopgProgram = `import json, os, sys, threading, psycopg
is_over = threading.Event()
insert = 'insert into commits (copy_of) values (%s) returning id'

def write():
    connection = None
    while not is_over.wait(0.02):
        try:
            connection = connection or psycopg.connect(os.environ['DATABASE_URL'])
            first, = connection.execute(insert, [None]).fetchone()
            second, = connection.execute(insert, [first]).fetchone()
            connection.commit()
            line = {'id': second}
        except psycopg.Error as error:
            connection, line = None, {'error': str(error)}
        os.write(1, (json.dumps(line) + '\\n').encode())

for _ in range(4): threading.Thread(target=write).start()
sys.stdin.read()
is_over.set()`;

const commands = {
  pg: [process.execPath, '--input-type=module', '--eval', pgProgram],
  psycopg: ['/usr/bin/python3', '-c', psycopgProgram],
  Prisma: [process.execPath, '--input-type=module', '--eval', prismaProgram],
};
export const libraries = Object.keys(commands);

/** Installs Prisma into a new folder and generates its client. Throws if Debian's `python3-psycopg` is missing. */
export async function installLibraries(folder) {
  // Only migrations use the schema engine. Without a path for it, every command of Prisma downloads it first.
  const env = { ...process.env, CHECKPOINT_DISABLE: '1', PRISMA_SCHEMA_ENGINE_BINARY: '/bin/false' };
  const run = (program, ...words) => promisify(execFile)(program, words, { cwd: folder, env });
  mkdirSync(folder);
  await run('/usr/bin/python3', '-c', 'import psycopg').catch((cause) => {
    throw new Error('Cannot load psycopg. Install it with: apt-get install python3-psycopg', { cause });
  });
  writeFileSync(join(folder, 'package.json'), '{}');
  writeFileSync(join(folder, 'schema.prisma'), schema);
  const packages = ['prisma', '@prisma/client', '@prisma/adapter-pg'].map((name) => `${name}@${prismaVersion}`);
  await run('npm', 'install', '--ignore-scripts', '--no-audit', '--no-fund', ...packages);
  await run(process.execPath, 'node_modules/.bin/prisma', 'generate');
}

/** A process that runs transactions with one library. */
export class DatabaseClient {
  /** The time of each acknowledgement, by the id of its row. */
  acknowledged = new Map();
  errors = [];
  #child;
  #closed;

  /** `folder`: the one of `installLibraries`. */
  constructor(library, folder, url) {
    const [program, ...words] = commands[library];
    const env = { ...process.env, DATABASE_URL: url };
    this.#child = spawn(program, words, { cwd: folder, env, stdio: ['pipe', 'pipe', 'inherit'] });
    this.#closed = once(this.#child, 'close');
    createInterface({ input: this.#child.stdout }).on('line', (line) => {
      const { id, error } = JSON.parse(line);
      if (error === undefined) this.acknowledged.set(id, performance.now());
      else this.errors.push(error.trim());
    });
  }

  /** Waits for the open transactions. Throws if the program has crashed. */
  async end() {
    this.#child.stdin.end();
    const [code, signal] = await this.#closed;
    if (code !== 0) throw new Error(`a database client ended with ${signal ?? `code ${code}`}`);
  }
}
