import { expect, test } from 'vitest';
import { banFirstMs, bansMax, probeMs, stuckDownloadsMax, stuckRequestsMin } from './limits.ts';
import { SlowClients, type Transfer } from './slowClients.ts';

const transfers = (count: number, waitsFor: Transfer['waitsFor']) => new Array(count).fill({ client: 'a', waitsFor });

test('many slow uploads cause one probe, and long polls none (LOAD-4)', () => {
  const clients = new SlowClients();

  expect(clients.suspectIn(transfers(1_000, 'response'))).toBeUndefined();
  expect(clients.suspectIn(transfers(stuckRequestsMin, 'upload'))).toMatchObject({ client: 'a', probeMs });
  expect(clients.suspectIn(transfers(stuckRequestsMin, 'upload'))).toBeUndefined();
});

test('too many stuck downloads need no probe', () => {
  expect(new SlowClients().suspectIn(transfers(stuckDownloadsMax, 'download'))).toMatchObject({ probeMs: 0 });
});

test('a repeated ban lasts longer, and the bans are bounded (LOAD-3)', () => {
  const clients = new SlowClients();
  for (const client of ['a', 'a', 'b']) clients.ban(client, 0);
  for (let i = 0; i < bansMax; i++) clients.ban(`client ${i}`, 1);

  expect(clients.banLeftMs('a', 0)).toBe(2 * banFirstMs);
  expect(clients.banLeftMs('b', 0)).toBe(0);
});
