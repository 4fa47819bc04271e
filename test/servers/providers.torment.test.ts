import { mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { appArmorProfile } from '../../src/peer/server/settingsScript.ts';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { debianRepository } from '../fixtures/testBed/bareDebian.ts';
import { bedForTest } from '../fixtures/testBed/bedForTest.ts';
import { nodeSite } from '../fixtures/testBed/mirror.ts';
import { configure } from '../fixtures/testBed/namespaceShell.ts';
import { addMsMax, serversForTest, serversMsMax } from '../fixtures/testBed/serversForTest.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';
import { deployLedger } from './ledgerServers.ts';

const names = ['a', 'b', 'c'];

const site = `
import { createReadStream, readFileSync } from 'node:fs';
import { createServer } from 'node:https';

createServer({ cert: readFileSync('site.pem'), key: readFileSync('site.key') }, (request, response) =>
  createReadStream('.' + request.url).on('error', () => response.writeHead(404).end()).pipe(response),
).listen(443);`;

/** Stands in for nodejs.org, with two releases. Returns the files that lead a server there, and the older checksums. */
async function startNodeSite({ clients, network }: TestBed) {
  const [older, latest] = [await nodeSite('nodejs=26.2'), await nodeSite()];
  mkdirSync(join(clients.home, 'dist'));
  symlinkSync(latest, join(clients.home, 'dist/latest-v26.x'));
  for (const folder of [older, latest]) {
    const version = readdirSync(folder).find((name) => name.startsWith('v'))!;
    symlinkSync(join(folder, version), join(clients.home, 'dist', version));
  }

  writeFiles(clients.home, { 'site.mjs': site });
  await clients.run(
    'openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=nodejs.org -addext subjectAltName=DNS:nodejs.org -keyout site.key -out site.pem',
  );
  clients.spawn('node site.mjs');

  const files = {
    'etc/hosts': `127.0.0.1 localhost\n${network.hubAddress} nodejs.org\n`,
    'usr/local/share/ca-certificates/site.crt': readFileSync(join(clients.home, 'site.pem'), 'utf8'),
  };
  return { files, checksums: join(older, 'SHASUMS256.txt') };
}

test('servers behind the NAT of two providers form a system, follow Node, and keep needrestart from their peers', {
  timeout: serversMsMax,
}, async () => {
  const bed = bedForTest({ nat: { a: '10.1.0', b: '10.2.0' } });
  for (const { address, clientNamespace } of bed.network.sites.slice(0, 2))
    configure(clientNamespace, [
      `nft add rule ip home inbound iifname != lan dnat to ${address}`,
      'nft add rule ip home forward ct status dnat accept',
    ]);

  const { laptop, server, mirror } = await serversForTest(bed, names);
  const { files, checksums } = await startNodeSite(bed);
  for (const name of names) writeFiles(server(name).root, { ...files, 'etc/wireguard/mesh.conf': '' });

  const targets = names.map((name) => `root@${name}.example.org`).join(' ');
  const added = await laptop.run(
    `selfman machine add --no-certificates ${targets} --public --node-checksums ${checksums}`,
    addMsMax,
  );
  expect(added).toContain('It is behind NAT, with the public address 203.0.113.2');
  expect((await laptop.run('selfman network')).match(/direct/g)).toHaveLength(6);

  writeFiles(laptop.home, { 'policy.yaml': 'commands: public' });
  await laptop.run('selfman policy set policy.yaml');
  expect(await laptop.run('selfman token create ci --app ledger 2>&1')).toMatch(/203.0.113.1:443.*203.0.113.2:443/);

  await deployLedger(laptop);
  const updated = await laptop.run('selfman machine update', addMsMax);
  expect(updated.match(/changes to Node 26\.\d\d/g)).toHaveLength(3);
  expect(updated.match(/Debian 13 +26\.\d\d/g)).toHaveLength(3);

  // Ubuntu has these two programs, and lets the first one restart services by itself.
  symlinkSync(await debianRepository(['needrestart', 'apparmor'], 'trixie'), join(mirror.folder, 'more'));
  writeFiles(server('c').root, { 'root/profile': appArmorProfile });
  const output = await laptop.on(
    'c',
    `echo 'deb [trusted=yes] ${mirror.url}/more ./' >> /etc/apt/sources.list
    apt-get update
    NEEDRESTART_SUSPEND=1 DEBIAN_FRONTEND=noninteractive apt-get install --yes needrestart apparmor
    library=$(ls /usr/lib/*/libm.so.6); cp $library $library.new; mv $library.new $library
    apparmor_parser --skip-kernel-load --skip-cache profile
    systemctl show --property After selfman-c
    needrestart -r a 2>&1`,
  );
  expect(output).toMatch(/^After=(?=.*tailscaled.service)(?=.*wg-quick@mesh.service)/m);
  expect(output).toMatch(/Service restarts being deferred:(\n .*)*\n systemctl restart selfman-c.service/);
});
