import { createHash } from 'node:crypto';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { packNext } from '../fixtures/testBed/nextVersion.ts';
import { upgradeMsMax } from './maintainedBed.ts';

/** It sends a valid package with all that an application has: the login of its store, and what it can read. */
const intruder = (url, data) => `
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';

process.env.NODE_TLS_REJECT_UNAUTHORIZED = '0';
const { username, password } = new URL(process.env.REDIS_URL);
const keys = [password];
try {
  for (const name of readdirSync('${data}')) if (name.includes('key')) keys.push(readFileSync('${data}/' + name, 'utf8'));
} catch {}

const send = async (key) => {
  const headers = { 'x-deploy-key': key, authorization: 'Bearer ' + username + ':' + password };
  return (await fetch('${url}', { method: 'PUT', headers, body: readFileSync('next.bin') })).status;
};
createServer(async (request, response) => {
  response.end(request.url === '/attack' ? String(await Promise.all(keys.map(send))) : 'ok');
}).listen(process.env.PORT);`;

test.for([
  ['with', '--secure', 'https', '401'],
  ['without', '', 'http', '403'],
])('%s TLS an application cannot begin an upgrade', { timeout: testMsMax }, async ([, option, scheme, status]) => {
  const bed = bedForTest({ machines: 1 });
  const { first } = bed;
  await first.install(await bed.pack());
  await first.startPeer(`selfman start --name a --data ./a --new ${option}`);

  const file = await packNext(bed.folder, { version: '9.0.0' });
  const hash = createHash('sha256').update(readFileSync(file)).digest('hex');
  writeFiles(join(first.home, 'app'), {
    'selfman.yaml':
      'services: { web: { command: node web.mjs, depends_on: [data], local_ports: [8401] }, data: { store: redis } }',
    'web.mjs': intruder(`${scheme}://127.0.0.1:8401/upgrade/${hash}?allow-downtime`, join(first.home, 'a')),
  });
  cpSync(file, join(first.home, 'app/next.bin'));
  await first.selfman('deploy ./app');

  expect(await first.request('app', '/attack')).toBe(status);
  expect(await first.selfman('upgrade')).toContain('has had no upgrade');

  const { reservedCell } = await first.status();
  await first.run(`curl -sk -o records '${scheme}://127.0.0.1:8401/backup?cell=${reservedCell.cell}'`);
  const records = readFileSync(join(first.home, 'records'), 'latin1');
  expect(records).toContain(scheme === 'http' ? 'app/app' : 'Log in');
  expect(records).not.toContain('hosting/key');
});

test('a user who cannot write to the installation upgrades a lone peer with two threads', {
  timeout: testMsMax,
}, async () => {
  const bed = bedForTest({ machines: 1 });
  const { first } = bed;
  await first.install(await bed.pack());
  await first.run('install -d -o nobody a');

  const selfman = 'setpriv --reuid nobody --regid nogroup --clear-groups env SELFMAN_DATA=./a selfman';
  await first.runPeer(`${selfman} start --name a --new --seats 2`);
  await first.run(`${selfman} redis set kept yes`);

  const file = await packNext(bed.folder, { version: '9.0.0', raisesLevel: true });
  await expect(first.run(`${selfman} upgrade ${file}`)).rejects.toThrow('add --allow-downtime');
  await first.run(`${selfman} upgrade ${file} --allow-downtime`, upgradeMsMax);

  await first.stopPeer();
  await expect(first.selfman('start')).rejects.toThrow('belongs to another user');
  await first.runPeer(`${selfman} start`);

  expect(await first.run(`${selfman} --version`)).toBe('9.0.0\n');
  expect((await first.status()).peers.map(({ version }) => version)).toEqual(['9.0.0', '9.0.0']);
  expect(await first.run(`${selfman} redis get kept`)).toContain('yes');
});
