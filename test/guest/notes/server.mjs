// POST /notes stores its body in a kept folder, a database and the store, and answers when all three have synced it.
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { appendFile, readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';

const run = promisify(execFile);

async function sql(query) {
  const table = 'create table if not exists notes (note text)';
  const { stdout } = await run('psql', [process.env.DATABASE_URL, '-Atq', '-c', table, '-c', query]);

  return stdout;
}

async function redis(command) {
  const { hostname, port, username, password } = new URL(process.env.REDIS_URL);
  const socket = connect(Number(port), hostname);
  await once(socket, 'connect');

  socket.write(`AUTH ${decodeURIComponent(username)} ${decodeURIComponent(password)}\r\n${command}\r\nQUIT\r\n`);
  const replies = await text(socket);
  if (!/^\+OK\r\n[:*]/.test(replies)) throw new Error(`The store has answered ${replies}`);

  return replies;
}

async function add(note) {
  await Promise.all([
    appendFile('data/notes', `${note}\n`, { flush: true }),
    sql(`insert into notes values ('${note}')`),
    redis(`SADD notes ${note}`),
  ]);
  await run('sync', ['data']);
}

async function list() {
  return JSON.stringify({
    folder: await readFile('data/notes', 'utf8'),
    database: await sql('select note from notes'),
    store: await redis('SMEMBERS notes'),
  });
}

const routes = {
  'GET /': () => readFile('version'),
  'GET /notes': list,
  'POST /notes': add,
  'GET /unsynced': () => readFile('data/unsynced'),
  'POST /unsynced': (body) => appendFile('data/unsynced', body),
};

createServer(async (request, response) => {
  try {
    response.end(await routes[`${request.method} ${request.url}`](await text(request)));
  } catch (error) {
    response.writeHead(500).end(error.message);
  }
}).listen(process.env.PORT);
