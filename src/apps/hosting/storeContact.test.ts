import { expect, test } from 'vitest';
import { levelFor } from '../../foundation/base/index.ts';
import type { View } from '../../foundation/membership/index.ts';
import type { World } from '../../foundation/world/index.ts';
import { StoreContact } from './contact/storeContact.ts';
import { busyStopMs, onceStopMs } from './limits.ts';

const viewWith = (status: string): View => ({ peers: [{ id: 'b#1', status }] }) as unknown as View;

test.each([
  { ageMs: onceStopMs, busyMs: 0, other: 'dead', hasExpired: false },
  { ageMs: onceStopMs + 1, busyMs: 0, other: 'alive', hasExpired: true },
  { ageMs: busyStopMs, busyMs: busyStopMs, other: 'alive', hasExpired: false },
  { ageMs: onceStopMs + 1, busyMs: onceStopMs, other: 'suspected', hasExpired: true },
  { ageMs: busyStopMs + 1, busyMs: busyStopMs, other: 'alive', hasExpired: true },
])('busy time extends the contact only while no peer is lost (BUSY-4): %o', ({ ageMs, busyMs, other, hasExpired }) => {
  const now = { realMs: 0, patientMs: 0 };
  const patientClock = { monotonicMs: () => now.patientMs };
  const world = { clock: { monotonicMs: () => now.realMs }, busyPeers: { patientClock } } as World;
  const contact = new StoreContact(world, viewWith('alive'));

  now.realMs = ageMs;
  now.patientMs = ageMs - busyMs;

  expect(contact.hasExpired(viewWith(other), levelFor.busyPeers)).toBe(hasExpired);
});
