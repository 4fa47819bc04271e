import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { startBucket } from '../fixtures/testBed/bucket.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

const receiver = `
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

createServer(async (request, response) => {
  appendFileSync('calls.txt', request.url + ' ' + (await text(request)) + '\\n');
  response.end();
}).listen(9000);`;

/** Starts the outside services of the tutorial beside the clients: an ACME authority, a bucket, a receiver of alerts. */
export async function startWorld(bed: TestBed) {
  const { clients, network } = bed;
  const host = network.hubAddress;
  const pebble = {
    listenAddress: `${host}:14000`,
    managementListenAddress: `${host}:15000`,
    certificate: 'acme.pem',
    privateKey: 'acme.key',
    httpPort: 80,
  };
  writeFiles(clients.home, { 'pebble.json': JSON.stringify({ pebble }), 'receiver.mjs': receiver });

  const subject = `-subj /CN=acme -addext subjectAltName=IP:${host}`;
  await clients.run(`openssl req -x509 -newkey rsa:2048 -nodes ${subject} -keyout acme.key -out acme.pem`);

  clients.spawn(`pebble-challtestsrv -defaultIPv4 ${bed.machine('c').address} -defaultIPv6 '' >dns.log 2>&1`);
  clients.spawn('env PEBBLE_VA_NOSLEEP=1 pebble -config pebble.json -dnsserver 127.0.0.1:8053 >acme.log 2>&1');
  clients.spawn('node receiver.mjs');
  await eventually(() => clients.run(`curl --fail --cacert acme.pem -o root.pem https://${host}:15000/roots/0`));

  return {
    directory: `https://${host}:14000/dir`,
    authorityFile: join(clients.home, 'acme.pem'),
    repository: await startBucket(bed),
    receiver: `http://${host}:9000`,
    calls: () => readFileSync(join(clients.home, 'calls.txt'), 'utf8'),
  };
}
