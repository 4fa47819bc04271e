import { expect, test } from 'vitest';
import { guestForTests, guestMsMax } from '../fixtures/guest/guestForTests.ts';
import { unit } from '../fixtures/guest/guestServer.ts';
import { interruptDeployments } from '../fixtures/guest/interruptedDeployments.ts';
import { pause } from '../fixtures/peers/processes.ts';

const guest = guestForTests();
const { server, apps } = guest;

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

test('power losses during deployments of a process lose nothing', { timeout: guestMsMax }, () =>
  interruptDeployments(guest, 'notes', 8),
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
