import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';

const program = join(import.meta.dirname, '../../dist/cli/main.js');

const reports: Readonly<Record<string, unknown>> = {
  '/apps': [
    {
      name: 'shop',
      services: [
        { name: 'cache', kind: 'store' },
        { name: 'maria', kind: 'program' },
      ],
    },
    { name: 'promote' },
  ],
  '/app-data': [{ kind: 'database', app: 'shop', service: 'db', hasImage: true, backupOwners: [] }],
  '/status': { self: { name: 'b' }, peers: [], cells: [] },
};

/** Runs a command line at a server that has the reports above, and refuses other requests by quoting them. */
async function errorsOf(line: string, existingFile?: string): Promise<string> {
  const server = createServer(({ method, url = '' }, response) => {
    const report = reports[url.split('?')[0]!];
    if (report === undefined) response.writeHead(400).end(`${method} ${url}`);
    else response.end(JSON.stringify(report));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const cwd = mkdtempSync(join(tmpdir(), 'selfman-spellings-'));
  if (existingFile !== undefined) writeFileSync(join(cwd, existingFile), '');
  onTestFinished(() => {
    server.close();
    rmSync(cwd, { recursive: true });
  });

  const [command = '', ...rest] = line.split(' ');
  const words = [program, command, '--http', `127.0.0.1:${(server.address() as AddressInfo).port}`, ...rest];
  const outcome = await promisify(execFile)(process.execPath, words, { cwd, env: { HOME: cwd } }).catch(
    (error) => error,
  );

  return outcome.stderr;
}

test.each([
  ['POST /split?key=m', ['cells split m', 'split m']],
  ['POST /merge?key=m', ['cells merge m', 'merge m']],
  ['POST /move?key=m&from=a&to=b', ['cells move m --from a --to b', 'move m --from a --to b']],
  ['POST /lead?key=m&peer=b', ['cells lead m b', 'lead m b']],
  ['GET /recover?cell=1', ['cells recover 1 --unsafe', 'recover 1 --unsafe']],
  ['POST /leave', ['leave b', 'leave --name b']],
  ['POST /app-data/shop/db/lead?peer=b', ['apps promote shop.db b', 'apps lead shop.db b', 'apps lead shop db b']],
  ['lead?peer=b&alone', ['apps promote shop.db b --alone']],
  ['lead?peer=b&lose-commits', ['apps promote shop.db b --lose-commits', 'apps lead shop db b --lose-commits']],
  ['DELETE /app-data/shop/db', ['apps delete-data shop.db', 'apps delete-data shop db']],
  ['/shop/scale?service=web&instances=2-3', ['scale shop.web=2-3', 'scale shop.web 2-3', 'scale shop web=2-3']],
  ['/shop/run?command=ls&service=web&input=', ['run shop.web -- ls', 'run --service web shop -- ls']],
  ['shop has no logs of web.3', ['logs shop.web.3', 'logs shop web.3']],
  ['/shop/db/restore?at=', ['backups restore --database shop.db --at 1m', 'restore --database shop.db --at 1m']],
  ['/shop/web/restore-folder?', ['backups restore --folder shop.web --at 1m', 'restore --folder shop.web --at 1m']],
])('each spelling leads to %s', async (expected, lines) => {
  for (const line of lines) expect(await errorsOf(line), line).toContain(expected);
});

test.each([
  ['leave c', 'is b, not c'],
  ['leave b --name c', 'Name the peer once'],
  ['apps promote shop.db', 'Name the database and the peer'],
  ['apps shop.web', 'shop has no service web'],
  ['apps promote shop b', 'Invalid service: shop.'],
  ['apps delete-data shop.db web', 'The service is named twice'],
  ['logs shop.', 'Invalid service: shop..'],
  ['scale shop.web=2 shop.api', 'Invalid number of instances: shop.api.'],
  ['restart shop', 'Did you mean selfman apps restart?'],
  ['statsu', 'Did you mean status?'],
  ['apps rename shop store', 'Commands of selfman apps: start, stop,'],
  ['domains rename', "unknown command 'rename'. Commands of selfman domains: add,"],
  ['apps stop shop blog', 'too many arguments'],
  ['secrets set shop KEY value', 'but got 3.\n'],
  ['restore --database shop.cache --at 1m', 'Use --store instead'],
  ['restore --database shop.maria --at 1m', 'use --folder instead'],
  ['restore --database shop.other --at 1m', '{ store: postgres }'],
  ['restore --database blog.db --as shop.db', '--as needs the current version on all peers'],
  ['backups restore', 'Name either'],
  ['backups restore recovery.json --database shop.db', 'Name either'],
  ['backups restore --database shop.db --folder shop.web', 'Name either'],
  ['backups restore --folder shop.web --take-over', '--take-over needs --snapshot'],
])('%s is refused', async (line, expected) => {
  expect(await errorsOf(line)).toContain(expected);
});

test.each(['now', 'key', 'restore'])('backup %s points to backups, and still names a file', async (name) => {
  const errors = await errorsOf(`backup ${name}`, name);

  expect(errors).toContain(`Did you mean selfman backups ${name}?`);
  expect(errors).toContain(`${name} already exists`);
});

test.each(['recovery.json', '--database shop.db'])('the error of backup restore %s points to backups', async (rest) => {
  expect(await errorsOf(`backup restore ${rest}`)).toContain('Did you mean selfman backups restore?');
});

test('another file name gets no hint', async () => {
  expect(await errorsOf('backup ./now', 'now')).not.toContain('Did you mean');
});

test('an application named promote can still be shown', async () => {
  expect(await errorsOf('apps promote --json')).toBe('');
});
