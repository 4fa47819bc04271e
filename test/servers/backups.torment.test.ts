import { test } from 'vitest';
import { guestForTests, guestMsMax } from '../fixtures/guest/guestForTests.ts';
import { durationOf, losePowerDuring, momentsIn } from '../fixtures/guest/powerLoss.ts';

const guest = guestForTests();
const { server, apps } = guest;

const backUp = () => server.run('selfman backups now');

test('power losses during backups lose nothing, and the next backup is verified', { timeout: guestMsMax }, async () => {
  await server.writeFiles('.', { 'policy.yaml': 'backup:\n  repository: /var/backups/selfman\n' });
  await server.run('selfman policy set policy.yaml');
  await backUp();

  for (const momentMs of momentsIn(await durationOf(apps, backUp), 6)) await losePowerDuring(guest, momentMs, backUp);

  await backUp();
});
