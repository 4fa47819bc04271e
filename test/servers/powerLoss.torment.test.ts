import { expect, test } from 'vitest';
import { guestForTests, guestMsMax } from '../fixtures/guest/guestForTests.ts';
import { unit } from '../fixtures/guest/guestServer.ts';
import { interruptDeployments } from '../fixtures/guest/interruptedDeployments.ts';
import { durationOf, losePowerDuring, momentsIn } from '../fixtures/guest/powerLoss.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { sized } from '../fixtures/size.ts';

const guest = guestForTests();
const { server, apps } = guest;
/** The number of power losses during each kind of action. */
const losses = sized({ small: 2, large: 8 });

/** Twice the time that the manual promises, and far less than the 30 s after which the kernel writes by itself. */
const unsyncedMs = 4_000;

test('a power loss drops unsynced files, except the older ones of kept folders and volumes', {
  timeout: guestMsMax,
}, async () => {
  await server.request('notes', '/unsynced', 'kept');
  await apps.shell('pulled', 'printf kept > /data/unsynced');
  await pause(unsyncedMs);
  await server.run('printf dropped > unsynced');

  await server.powerOff();
  await server.powerOn();
  await apps.expectAllServe();

  expect(await server.run('cat unsynced || true')).toBe('');
  expect(await server.request('notes', '/unsynced')).toBe('kept');
  expect(await apps.shell('pulled', 'cat /data/unsynced')).toBe('kept');
});

test.for([
  ['deployments of a process', 'notes'],
  ['pulls', 'pulled'],
  ['builds', 'built'],
] as const)('power losses during %s lose nothing', { timeout: guestMsMax }, ([, app]) =>
  interruptDeployments(guest, app, losses),
);

test('the empty files that an earlier version has left are replaced', { timeout: guestMsMax }, async () => {
  await server.run(`
    systemctl stop ${unit}
    cd $SELFMAN_DATA/apps/releases
    for folder in *.node*; do mv $folder \${folder%.node*}; done
    find . -type f -exec truncate --size 0 {} +
    systemctl start ${unit}`);

  await apps.expectAllServe();
});

test('power losses during backups lose nothing, and the next backup is verified', { timeout: guestMsMax }, async () => {
  const backUp = () => server.run('selfman backups now');

  await server.writeFiles('.', { 'policy.yaml': 'backup:\n  repository: /var/backups/selfman\n' });
  await server.run('selfman policy set policy.yaml');
  await backUp();

  for (const momentMs of momentsIn(await durationOf(apps, backUp), losses))
    await losePowerDuring(guest, momentMs, backUp);

  await backUp();
});
