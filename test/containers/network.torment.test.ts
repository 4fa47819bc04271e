import { beforeAll, expect, test, vi } from 'vitest';
import { processWith } from '../../src/apps/runner/machine/processTable.ts';
import { runnerOf, startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, reportOf } from '../fixtures/containers/projects.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { admitPort } from '../fixtures/testBed/firewall.ts';
import { processesIn } from '../fixtures/testBed/namespaceProcesses.ts';

vi.setConfig({ testTimeout: testMsMax });

/** Answers each line with its release, its host name and the address of its client. */
const server = `use IO::Socket; use Sys::Hostname;
$SIG{CHLD} = 'IGNORE';
$tcp = IO::Socket::INET->new(LocalPort => 70, Listen => 99, ReuseAddr => 1);
$udp = IO::Socket::INET->new(LocalPort => 70, Proto => 'udp');
sub answer { join(' ', $ENV{WORD}, hostname, shift->peerhost) . "\\n" }
if (!fork) { $udp->send(answer($udp)) while $udp->recv($_, 99) }
while ($client = $tcp->accept) { if (!fork) { print $client answer($client) while <$client>; exit } }`;

const bed = bedForFile({ machines: 2 });

const deploy = (word, replicas) =>
  deployFiles(bed.first, 'net', {
    'server.pl': server,
    'compose.yaml': `x-base: &base { image: debian, init: true }
services:
  client: { <<: *base, command: [tail, -f, /dev/null] }
  server:
    <<: *base
    command: [perl, /server.pl]
    environment: [WORD=${word}]
    volumes: ["./server.pl:/server.pl:ro"]
    deploy: { replicas: ${replicas} }`,
  });

const inClient = async (script) =>
  (await bed.first.selfman(`exec net.client -- bash -ec '${script}' < /dev/null`, testMsMax)).trim();
const askLine = (host, protocol = 'tcp') => `exec 3<> /dev/${protocol}/${host}/70; echo >&3; timeout 3 head -n 1 <&3`;
const ask = async (host, protocol) => (await inClient(askLine(host, protocol))).split(' ');
const servers = async () => (await reportOf(bed.first, 'net')).instances.filter(({ service }) => service === 'server');

beforeAll(async () => {
  await startWithImages(bed, { debian: 'debian' });
  await deploy('one', 2);
}, testMsMax);

test('each container has one address, at which others reach it from any machine', async () => {
  const instances = await servers();
  expect(new Set(instances.map(({ peer }) => peer)).size).toBe(2);

  for (const { id } of instances) {
    const inServer = async (words) => (await bed.first.selfman(`exec net.${id} -- ${words} < /dev/null`)).trim();
    const name = await inServer('hostname');
    const address = await inServer('hostname -I');

    for (const protocol of ['tcp', 'udp'])
      await eventually(async () => expect((await ask(address, protocol))[1]).toBe(name));
    expect((await ask(name))[1]).toBe(name);
  }
});

test('all instances get connections, which come from the address of the calling service', async () => {
  const source = await bed.first.selfman('exec net.server -- getent hosts net-client-1 < /dev/null');

  for (const protocol of ['tcp', 'udp']) {
    const answers = (await inClient(`for i in {1..40}; do ${askLine('server', protocol)}; done`)).split('\n');

    expect(new Set(answers).size).toBe(2);
    for (const answer of answers) expect(answer.split(' ')[2]).toBe(source.split(' ')[0]);
  }
});

test('the connections of inner replicas come from their own addresses', async () => {
  const [service] = (await inClient('getent hosts server')).split(' ');

  for (const { id } of await servers()) {
    const script = `hostname -I; for i in {1..8}; do ${askLine(service)} | cut -d " " -f 3; done`;
    const output = await bed.first.selfman(`exec net.${id} -- bash -ec '${script}' < /dev/null`);

    // A container that reaches itself through its service sees that.
    expect(new Set(output.split(/\s+/).filter((one) => one && one !== service)).size).toBe(1);
  }
});

test('no byte between containers on one machine passes through the runner', async () => {
  const { instances } = await reportOf(bed.first, 'net');
  const machine = bed.machine(instances.find(({ service }) => service === 'client').peer);
  const client = [...processesIn(machine.namespace)].find((pid) => processWith(pid)?.name === 'tail');
  const [address] = (await inClient('getent hosts server')).split(' ');
  const runner = await runnerOf(machine);

  // Half of the connections are for the other machine.
  const script = `for i in {1..16}; do (${askLine(address).replace('timeout 3', 'timeout 1')}) & done; wait`;
  process.kill(runner, 'SIGSTOP');
  const output = await machine
    .run(`nsenter --net --target ${client} bash -c '${script}'`)
    .finally(() => process.kill(runner, 'SIGCONT'));

  expect(output).toContain('one');
});

test('a release refuses no connection, lets an open one finish, and takes a stream of datagrams along', async () => {
  const until = (word) => `until grep -q ${word} /tmp/end; do`;
  await inClient('echo > /tmp/end');

  const { peer } = (await reportOf(bed.first, 'net')).instances.find(({ service }) => service === 'client');
  const near = (await servers()).find((one) => one.peer === peer);
  const name = (await bed.first.selfman(`exec net.${near.id} -- hostname < /dev/null`)).trim();

  const connections = inClient(`${until('all')} ${askLine('server')}; sleep 0.02; done`);
  const datagrams = inClient(
    `exec 3<> /dev/udp/server/70; ${until('all')} echo >&3 || :; timeout 1 head -n 1 <&3 || :; sleep 0.1; done`,
  );
  const session = inClient(
    `exec 3<> /dev/tcp/${name}/70; ${until('session')} sleep 0.1; done; echo >&3; head -n 1 <&3`,
  );
  const release = deploy('two', 2);

  await eventually(async () => expect((await servers()).find(({ id }) => id === near.id).state).toBe('stopping'));
  await pause(4_000);
  await inClient('echo session > /tmp/end');
  expect(await session).toMatch(/^one /);

  await release;
  await eventually(async () => expect(await servers()).toHaveLength(2));
  await pause(2_000);
  await inClient('echo all > /tmp/end');

  expect(await connections).toMatch(/^one .*\ntwo [^\n]*$/s);
  expect(await datagrams).toMatch(/^one .*\ntwo [^\n]*$/s);
});

test('a container pings the outside', async () => {
  const ping = `socket(S, 2, 2, 1); send(S, pack("CCnnn", 8, 0, 0, 0, 1), 0, sockaddr_in(0, inet_aton(shift))); alarm 3; recv(S, $reply, 99, 0); print ord $reply`;

  expect(
    await bed.first.selfman(`exec net.client -- perl -MSocket -e '${ping}' ${bed.network.hubAddress} < /dev/null`),
  ).toBe('0');
});

test('a port of a published range of 1,000 is reached as soon as it opens, and dns names the servers', async () => {
  const { first, clients, network } = bed;
  const range = '10000-10999';
  for (const protocol of ['tcp', 'udp']) admitPort(first.namespace, range, protocol);

  // It answers each query with 203.0.113.99.
  const answer = `Buffer.concat([query, Buffer.from("c00c00010001000000010004cb007163", "hex")]).fill(129, 2, 3).fill(1, 7, 8)`;
  const nameServer = `const socket = dgram.createSocket("udp4").bind(53).on("message", (query, from) => socket.send(${answer}, from.port, from.address))`;
  clients.spawn(`node -e '${nameServer}'`);

  await deployFiles(first, 'range', {
    'server.pl': server.replaceAll('70', '10567'),
    'compose.yaml': `services:
  media:
    image: debian
    command: [tail, -f, /dev/null]
    init: true
    volumes: ["./server.pl:/server.pl:ro"]
    dns: ${network.hubAddress}
    ports: ["${range}:${range}", "${range}:${range}/udp"]`,
  });
  const inMedia = (line) => first.selfman(`exec range.media -- sh -c '${line}' < /dev/null`);
  expect(await inMedia('getent ahostsv4 example.org')).toContain('203.0.113.99');

  const serving = inMedia('echo > /began; timeout 8 perl /server.pl || :');
  await eventually(() => inMedia('cat /began'));
  for (const protocol of ['udp', 'tcp'])
    expect(await clients.run(`bash -ec '${askLine(first.address, protocol).replace('/70', '/10567')}'`)).toContain(
      'media',
    );
  await serving;
});

test('without nft the runner carries the traffic, and the log says so', async () => {
  for (const machine of bed.machines) {
    machine.wrapper = `unshare --mount sh -c 'mount --bind /dev/null /usr/sbin/nft && exec "$@"' sh`;
    await machine.stopPeer();
    await machine.startPeer();
  }

  await eventually(async () => expect((await ask('server'))[0]).toBe('two'), 120_000);
  expect(bed.machines.map(({ log }) => log).join()).toContain('The kernel cannot route between containers');
});
