import { expect, test } from 'vitest';
import { deployFiles, writeFiles } from '../fixtures/containers/projects.ts';
import { noteDelay } from '../fixtures/delay.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { cloudflareToken } from '../fixtures/rigs/cloudflareServer.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';
import { foreignAddress, startAuthority, startCloudflare, startKnot } from './dnsWorld.ts';

const options = { timeout: testMsMax };
const withdrawalGoalMs = 20_000;
const ttlSeconds = 4;

async function startSite(bed: TestBed): Promise<void> {
  for (const machine of bed.machines) machine.ingressPorts = [80, 443];
  await bed.startSystem();

  const appFile = 'services: { web: { static: public, domains: [site.apps.example.org] } }';
  await deployFiles(bed.first, 'site', { 'selfman.yaml': appFile, 'public/index.html': 'hello' });
}

async function setProvider(machine: Machine, provider: string, names: string): Promise<void> {
  writeFiles(machine.home, {
    'policy.yaml': `dns:\n  provider: ${provider}\n  names: ${names}\n  ttl: ${ttlSeconds} s\n`,
  });
  await machine.selfman('policy set policy.yaml');
}

const conditionsAt = (machine: Machine): Promise<string> => machine.selfman('status || true');
const addressesOf = (machines: readonly Machine[]): string[] => machines.map(({ address }) => address);

async function managerOf(bed: TestBed): Promise<Machine> {
  return bed.machine((await bed.first.status()).reservedCell!.leader);
}

test(
  'RFC 2136: the zone follows a lost, a cut-off and a drained machine, and a wildcard gets its certificate',
  options,
  async () => {
    const bed = bedForTest();
    const { first, machines, clients, network } = bed;
    const { dig, providerWith } = await startKnot(bed);
    const directory = await startAuthority(bed);
    await startSite(bed);

    const names = '[shop.example.org, "*.apps.example.org"]';
    const expectOnly = (serving: readonly Machine[]) =>
      eventually(async () => {
        expect(await dig('shop.example.org')).toEqual([...addressesOf(serving), foreignAddress].sort());
        expect(await dig('site.apps.example.org')).toEqual(addressesOf(serving));
      });

    await setProvider(first, providerWith(btoa('another secret')), names);
    await eventually(async () => expect(await conditionsAt(first)).toMatch(/DNS does not follow the peers: .*BADSIG/));
    expect(await dig('shop.example.org')).toEqual([foreignAddress]);

    await setProvider(first, providerWith(), names);
    await expectOnly(machines);
    await eventually(async () => expect(await conditionsAt(first)).not.toContain('DNS'));

    await first.selfman(`certificate request --email admin@example.org --directory ${directory}`);
    const secure = `curl -sS --cacert root.pem --resolve site.apps.example.org:443:${first.address} https://site.apps.example.org/`;
    expect(await eventually(() => clients.run(secure), 120_000)).toBe('hello');
    expect(JSON.parse(await first.selfman('certificate list --json'))).toMatchObject([
      { domain: '*.apps.example.org' },
    ]);
    expect(await dig('_acme-challenge.apps.example.org', 'TXT')).toEqual([]);

    const lost = await managerOf(bed);
    const survivors = machines.filter((one) => one !== lost);
    await lost.powerOff();
    const lostMs = performance.now();
    await expectOnly(survivors);
    noteDelay('the withdrawal of a dead manager from DNS', performance.now() - lostMs, withdrawalGoalMs);
    expect(await survivors[0]!.selfman(`why ${lost.name}`)).toContain(
      `${lost.address} of ${lost.name} leaves DNS, because it does not answer`,
    );

    await lost.powerOn();
    await expectOnly(machines);
    console.log(`It has returned ${Date.now() - lost.readyAtMs} ms after the peer was ready.`);

    // The minority still reaches the DNS server, and takes the others for dead.
    await first.selfman('status --wait');
    const cutOff = await managerOf(bed);
    const majority = machines.filter((one) => one !== cutOff);
    for (const { name } of majority) network.cut(cutOff.name, name);
    for (const endMs = performance.now() + 25_000; performance.now() < endMs; await pause(300))
      expect(await dig('site.apps.example.org')).toEqual(expect.arrayContaining(addressesOf(majority)));
    await expectOnly(majority);

    network.heal();
    await expectOnly(machines);

    await first.selfman('status --wait');
    await first.selfman('hold dns');
    await first.selfman('drain c');
    await expectOnly(machines);
    await first.selfman('drain c --undo');
    await first.selfman('resume dns');

    await first.selfman('status --wait');
    const drained = bed.machine('b');
    const drain = first.selfman('drain b');
    await expectOnly(machines.filter((one) => one !== drained));
    const leftMs = performance.now();
    await drain;
    expect(performance.now() - leftMs).toBeGreaterThan(1_000 * (ttlSeconds - 1));
    expect(await dig('mail.example.org')).toEqual([drained.address]);

    // A name that is removed does not get the addresses of the next policy.
    const before = await dig('shop.example.org');
    await setProvider(first, providerWith(), 'new.example.org\n  addresses: [a=203.0.113.81]');
    await eventually(async () => expect(await dig('new.example.org')).toContain('203.0.113.81'));
    expect(await dig('shop.example.org')).toEqual(before);
  },
);

test('Cloudflare: a wrong token and a rate limit raise a condition, and change no record', options, async () => {
  const bed = bedForTest();
  const { first, machines } = bed;
  const cloudflare = await startCloudflare(bed);
  await startSite(bed);

  await setProvider(first, 'cloudflare://another-token', 'shop.example.org');
  await eventually(async () => expect(await conditionsAt(first)).toContain('status 403: Invalid access token'));
  expect(cloudflare.addresses()).toEqual([]);

  await setProvider(first, `cloudflare://${cloudflareToken}`, 'shop.example.org');
  await eventually(async () => expect(cloudflare.addresses()).toEqual(addressesOf(machines)));

  cloudflare.limitRate(30);
  await bed.machine('c').powerOff();
  await eventually(async () => expect(await conditionsAt(first)).toContain('the rate limit of Cloudflare is exceeded'));
  expect(cloudflare.addresses()).toEqual(addressesOf(machines));

  await eventually(async () => expect(cloudflare.addresses()).toEqual(addressesOf(machines.slice(0, 2))));
  await eventually(async () => expect(await conditionsAt(first)).not.toContain('DNS'));
});
