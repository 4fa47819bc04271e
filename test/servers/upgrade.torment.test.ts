import { expect, test } from 'vitest';
import { retried } from '../fixtures/guest/guest.ts';
import { guestForTests, guestMsMax } from '../fixtures/guest/guestForTests.ts';
import { losePowerDuring, momentsIn } from '../fixtures/guest/powerLoss.ts';
import { packNext } from '../fixtures/testBed/nextVersion.ts';

const version = '99.0.0';
const guest = guestForTests((shared) => packNext(shared, { version }));
const { server } = guest;

/** The time for the installation, the drain and the restart. The new version is then only watched for two minutes. */
const restartMs = 30_000;

const upgrade = () => server.run(`selfman upgrade --allow-downtime /mnt/selfman-${version}.tgz`);

async function runningVersion(): Promise<string> {
  return JSON.parse(await retried(() => server.run('selfman status --json'))).peers[0].version;
}

test('power losses during an upgrade lose nothing', { timeout: guestMsMax }, async () => {
  for (const momentMs of momentsIn(restartMs, 5)) {
    await losePowerDuring(guest, momentMs, upgrade);

    // An upgrade that goes on would leave nothing for the next round to interrupt.
    await server.outcomeOf('selfman upgrade --cancel');
    expect(await runningVersion()).not.toBe(version);
  }
});

test('the new version stays after a power loss at the end of the upgrade', { timeout: guestMsMax }, async () => {
  await upgrade();
  await losePowerDuring(guest, 0, async () => undefined);

  expect(await runningVersion()).toBe(version);
});
