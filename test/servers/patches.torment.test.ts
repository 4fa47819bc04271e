import { expect, test } from 'vitest';
import { bedForTest } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { Load } from '../fixtures/testBed/load.ts';
import { publishUpdate } from '../fixtures/testBed/securityUpdates.ts';
import { addMsMax, serversForTest, serversMsMax } from '../fixtures/testBed/serversForTest.ts';
import { conditionsAt, deployLedger, expectNotesAt, failureOf, failuresOf, startAlerts } from './ledgerServers.ts';

const names = ['a', 'b', 'c'];

test('three servers install an update and reboot in turn under load, and alert no one; two need a permission', {
  timeout: serversMsMax,
}, async () => {
  const bed = bedForTest();
  const { laptop, server, mirror, mirrorOptions } = await serversForTest(bed, names, { hasVolumes: true });
  const { alerts, setMaintenance } = startAlerts(bed, laptop);
  const targets = names.map((name) => `root@${name}.example.org`).join(' ');

  expect(await laptop.run(`selfman machine add --no-certificates ${targets} ${mirrorOptions}`, addMsMax)).toMatch(
    /^c( +passed){6}$/m,
  );
  await deployLedger(laptop);
  await setMaintenance({ mode: 'advise' });

  // PostgreSQL has loaded this library.
  await publishUpdate(mirror, 'libxml2');
  await laptop.on('a', 'apt-get update');
  await eventually(async () => expect(await conditionsAt(laptop)).toContain('updates/a'));
  expect(await laptop.run('selfman machine list')).toMatch(/^a +Debian 13 +26\S+ +1 \(1 for security\) +no /m);
  await laptop.run('selfman status --wait');

  const load = new Load({ clients: bed.clients, machines: names.map(server) }, 'ledger', { isPatient: true });
  await load.untilMore();
  await setMaintenance({ mode: 'act', window: '00:00-24:00' });

  await eventually(async () => {
    const { maintenance, machines } = JSON.parse(await laptop.run('selfman machine list --json'));
    expect(names.map((name) => server(name).reboots.length)).toEqual([1, 1, 1]);
    expect(maintenance.turn).toBeUndefined();
    expect(machines.map(({ server }) => [server.updates, server.rebootReason])).toEqual(
      names.map(() => [0, undefined]),
    );
  }, addMsMax / 2);

  await load.untilMore();
  const notes = await load.stop();
  await expectNotesAt(laptop, server('a').address, notes);
  expect(failuresOf(load, server)).toEqual([]);
  expect(alerts()).toBe('');

  // Each has rested for a minute before the next one began.
  const [first, second, third] = names.map((name) => server(name).reboots[0]).sort();
  expect(Math.min(second - first, third - second)).toBeGreaterThan(60_000);
  for (const name of names) expect(await laptop.on(name, 'dpkg-query --show libxml2')).toContain('+update');
  expect(await laptop.run('selfman why maintenance')).toContain('The machine of b is updated');

  await laptop.run('selfman machine remove c', addMsMax);
  await publishUpdate(mirror, 'libxml2');
  expect(await failureOf(laptop, 'selfman machine update')).toContain('fewer than three machines');
  await laptop.run('selfman machine update --allow-downtime', addMsMax);
  expect(names.map((name) => server(name).reboots.length)).toEqual([2, 2, 1]);
  await expectNotesAt(laptop, server('b').address, notes);
  expect(alerts()).not.toMatch(/maintenance|unpatched/);

  // Other packages need exactly its old version.
  await publishUpdate(mirror, 'gpgconf');
  expect(await failureOf(laptop, 'selfman machine update --allow-downtime')).toContain('a: apt keeps back gpgconf');
});
