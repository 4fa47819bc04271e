import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { bundledProgram } from '../fixtures/testBed/bundledProgram.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

/** An address of no peer, and one under a name that the system was not given. */
export const foreignAddress = '203.0.113.200';

/** Starts Knot with the zone example.org beside the clients. */
export async function startKnot({ clients, network }: TestBed) {
  const host = network.hubAddress;
  const secret = randomBytes(32).toString('base64');

  writeFiles(clients.home, {
    'knot.conf': `server:
  rundir: ${clients.home}
  listen: [${host}@53, 127.0.0.1@53]
database:
  storage: ${clients.home}
key:
  - id: selfman
    algorithm: hmac-sha256
    secret: ${secret}
acl:
  - id: updates
    key: selfman
    action: update
zone:
  - domain: example.org
    storage: ${clients.home}
    file: example.org.zone
    acl: updates
`,
    'example.org.zone': `$TTL 3600
@ SOA ns admin 1 3600 600 86400 1
@ NS ns
ns A ${host}
shop A ${foreignAddress}
mail A 203.0.113.2
`,
  });
  clients.spawn('knotd --config knot.conf >knot.log 2>&1');

  const dig = async (name: string, type = 'A'): Promise<string[]> =>
    (await clients.run(`kdig +short @${host} '${name}' ${type}`)).split('\n').filter(Boolean).sort();
  await eventually(() => clients.run(`kdig +short +retry=0 @${host} ns.example.org | grep ${host}`));

  return { dig, providerWith: (key = secret) => `rfc2136://selfman:${key}@${host}` };
}

/** Starts an ACME authority that asks Knot. Machines trust it from their next start on. */
export async function startAuthority({ clients, network, machines }: TestBed): Promise<string> {
  const host = network.hubAddress;
  const addresses = { listenAddress: `${host}:14000`, managementListenAddress: `${host}:15000` };
  const pebble = { ...addresses, certificate: 'acme.pem', privateKey: 'acme.key', httpPort: 80 };
  writeFiles(clients.home, { 'pebble.json': JSON.stringify({ pebble }) });

  const subject = `-subj /CN=acme -addext subjectAltName=IP:${host}`;
  await clients.run(`openssl req -x509 -newkey rsa:2048 -nodes ${subject} -keyout acme.key -out acme.pem`);
  clients.spawn('env PEBBLE_VA_NOSLEEP=1 pebble -config pebble.json -dnsserver 127.0.0.1:53 >acme.log 2>&1');
  await eventually(() => clients.run(`curl --fail --cacert acme.pem -o root.pem https://${host}:15000/roots/0`));

  for (const machine of machines) machine.variables = { NODE_EXTRA_CA_CERTS: join(clients.home, 'acme.pem') };
  return `https://${host}:14000/dir`;
}

/** Starts the stand-in for Cloudflare beside the clients. Machines use it from their next start on. */
export async function startCloudflare({ clients, network, machines }: TestBed) {
  const url = `http://${network.hubAddress}:8787`;
  const program = await bundledProgram(join(import.meta.dirname, 'cloudflareMain.ts'));
  writeFiles(clients.home, { 'cloudflare.mjs': program });
  clients.spawn('node cloudflare.mjs');

  for (const machine of machines) machine.variables = { CLOUDFLARE_BASE_URL: url };
  const state = () => JSON.parse(readFileSync(join(clients.home, 'cloudflare.json'), 'utf8'));

  return {
    addresses: (): string[] =>
      state()
        .records.map(({ content }: { content: string }) => content)
        .sort(),
    limitRate: (seconds: number) =>
      writeFileSync(join(clients.home, 'limited-until'), String(Date.now() + 1_000 * seconds)),
  };
}
