import { execFile } from 'node:child_process';
import { appendFileSync, chmodSync, existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { spawnBound, stopProcess, until } from './processes.mjs';

const versions = '/usr/lib/postgresql';
/** PostgreSQL refuses to run as root. */
const asUser = process.getuid() === 0 ? ['--reuid=postgres', '--regid=postgres', '--clear-groups'] : [];
/** A commit waits until both servers have synced it. The rest suits a small database on an SSD. */
const settings = `
listen_addresses = '127.0.0.1'
unix_socket_directories = ''
synchronous_commit = on
synchronous_standby_names = '*'
shared_buffers = 1GB
max_wal_size = 8GB
checkpoint_timeout = 15min
default_toast_compression = lz4
random_page_cost = 1.1
autovacuum_naptime = 10s
jit = off
log_min_messages = panic
`;

/** Returns the folder with the programs of the newest installed version, or exits with a message. */
export function postgresPrograms() {
  const folders = existsSync(versions) ? readdirSync(versions).sort((a, b) => b - a) : [];
  const found = folders.map((version) => join(versions, version, 'bin')).find((bin) => existsSync(`${bin}/initdb`));
  if (found !== undefined) return found;
  console.error(
    'This measures beside PostgreSQL, which is missing. Install it as root and try again:\n' +
      '  apt-get update && apt-get install -y --no-install-recommends postgresql',
  );
  process.exit(2);
}

/** Starts a primary with the wiki's tables at `port`, and its synchronous standby at the next port. */
export async function startPostgres(folder, port) {
  const bin = postgresPrograms();
  const url = `postgres://wiki@127.0.0.1:${port}/postgres`;
  const execute = async (program, ...words) => (await promisify(execFile)(program, words, { cwd: '/' })).stdout.trim();
  const run = (program, ...words) => execute('setpriv', ...asUser, join(bin, program), ...words);
  const sql = (...words) => execute(join(bin, 'psql'), url, '-XAt', '--set=ON_ERROR_STOP=1', ...words);
  const serve = (data, at) => spawnBound([...asUser, join(bin, 'postgres'), '-D', data, '-p', at], { signal: 'INT' });
  const [primary, standby] = [join(folder, 'primary'), join(folder, 'standby')];
  chmodSync(folder, 0o1777);
  await run('initdb', '-D', primary, '--username=wiki', '--auth=trust', '--encoding=UTF8', '--locale=C');
  appendFileSync(join(primary, 'postgresql.conf'), settings);
  const processes = [serve(primary, port)];
  await until('the primary starts', () => sql('-c', 'select 1'));
  await run('pg_basebackup', '-d', url, '-D', standby, '--write-recovery-conf', '--checkpoint=fast');
  processes.push(serve(standby, port + 1));
  const isSynchronous = async () => (await sql('-c', 'select sync_state from pg_stat_replication')) === 'sync';
  await until('the standby is synchronous', isSynchronous);
  await sql('-f', fileURLToPath(new URL('./schema.sql', import.meta.url)));
  const stop = async () => {
    for (const one of processes) await stopProcess(one, 'SIGINT');
  };
  return { url, processes, stop, version: (await sql('-c', 'show server_version')).split(' ')[0] };
}
