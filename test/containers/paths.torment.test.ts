import { expect, test } from 'vitest';
import { shellWord } from '../../src/foundation/base/index.ts';
import { builtCommit } from '../fixtures/builtCommit.ts';
import { root } from '../fixtures/checkout.ts';
import { deployFiles, runIn } from '../fixtures/containers/projects.ts';
import { Registry } from '../fixtures/containers/registry.ts';
import { testImage } from '../fixtures/containers/testImages.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';

const echo = `use IO::Socket;
$tcp = IO::Socket::INET->new(LocalPort => 80, Listen => 99);
$udp = IO::Socket::INET->new(LocalPort => 80, Proto => 'udp');
if (fork) { close $client while $client = $tcp->accept } else { $udp->send($_) while $udp->recv($_, 99) }`;

/** Tries each `NAME,ADDRESS,PORT` with both protocols and over each device, and prints the paths that answer. */
const probe = `use IO::Socket; use IO::Select;
$| = 1;
for $target (@ARGV) { for $protocol ('tcp', 'udp') { for $device ('any', 'eth0', 'tap0') {
  next if fork;
  ($name, $address, $port) = split /,/, $target;
  alarm 3;
  $socket = IO::Socket::INET->new(Proto => $protocol);
  exit if $device ne 'any' && !setsockopt($socket, SOL_SOCKET, 25, $device);
  exit if !connect($socket, sockaddr_in($port, inet_aton($address)));
  exit if $protocol eq 'udp' && !(send($socket, 'x', 0) && defined recv($socket, $reply, 9, 0));
  print "$name $protocol $device\\n";
  exit;
} } }
1 while wait > 0;`;

const compose = `x-echo: &echo { image: debian, command: [perl, -e, ${JSON.stringify(echo.split('$').join('$$'))}], init: true }
services:
  outer: { <<: *echo, networks: [default, inner] }
  inner: { <<: *echo, networks: [inner] }
  cache: { image: "redis:7", networks: [default, inner] }
networks: { inner: { internal: true } }`;

async function startWithApps(bed, checkout) {
  const registry = await new Registry(bed).start();
  await registry.push(await testImage('debian'), 'debian');
  await bed.startSystem(checkout);

  for (const app of ['one', 'other']) await deployFiles(bed.first, app, { 'compose.yaml': compose });

  return registry;
}

/** Returns the addresses of the services and containers of an application. */
async function targetsIn({ first }, app) {
  const targets = [];

  for (const [service, port] of Object.entries({ outer: 80, inner: 80, cache: 6379 })) {
    const [address] = (await runIn(first, app, 'outer', `getent hosts ${service}`)).split(' ');
    targets.push(`${app}.${service},${address},${port}`);
  }

  for (const service of ['outer', 'inner']) {
    const address = await first.selfman(`exec ${app}.${service} -- hostname -i < /dev/null`);
    targets.push(`container-of-${app}.${service},${address.trim()},80`);
  }

  return targets;
}

async function targetsAtPeer({ first }) {
  const listening = await first.run('ss --no-header --listening --tcp --udp --numeric');
  const ports = [...new Set(listening.match(/(?<=:)\d+/g))];
  const hosts = ['127.0.0.1', '127.0.0.11', '172.29.0.2', '172.29.0.3', '172.29.1.1', first.address];
  expect(ports.length).toBeGreaterThan(3);

  // The other ports differ between two starts.
  return hosts.flatMap((host) => ports.map((port) => `${port === '80' ? 'ingress' : 'peer'}@${host},${host},${port}`));
}

async function openPathsOf(checkout) {
  const bed = bedForTest({ machines: 1 });
  const registry = await startWithApps(bed, checkout);
  const targets = [
    ...(await targetsIn(bed, 'one')),
    ...(await targetsIn(bed, 'other')),
    ...(await targetsAtPeer(bed)),
    `outside,${registry.address.replace(':', ',')}`,
  ];

  async function pathsFrom(service) {
    const output = await bed.first.selfman(
      `exec one.${service} -- perl -e ${shellWord(probe)} ${targets.join(' ')} < /dev/null`,
    );
    return output.match(/.+/g).map((path) => `${service} to ${path}`);
  }

  const paths = await eventually(async () => {
    const found = [...(await pathsFrom('outer')), ...(await pathsFrom('inner'))];
    expect(found).toEqual(expect.arrayContaining(['outer to outside tcp any', 'inner to one.outer udp any']));
    return found;
  });

  await bed.first.stopPeer();
  return paths;
}

test('no path that 51815f45 refused leads to another application, the outside or the peer (CONT-2, CONT-3)', {
  timeout: testMsMax,
}, async () => {
  const released = await openPathsOf(builtCommit('51815f45'));
  const paths = await openPathsOf(root);

  expect(paths).toContain('inner to container-of-one.outer tcp any');
  expect(paths.filter((path) => !released.includes(path) && !/to (container-of-)?one\./.test(path))).toEqual([]);
  expect(paths.filter((path) => /other\.|peer@|inner to (outside|ingress@203)/.test(path))).toEqual([]);
});
