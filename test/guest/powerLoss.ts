import { Random } from '../../src/foundation/base/index.ts';
import { pause } from '../e2e/processes.ts';
import type { GuestApps } from './guestApps.ts';
import type { GuestServer } from './guestServer.ts';

const seed = Number(process.env['SELFMAN_SEED'] ?? 1);
/** The last moments lie after the end of an action, when its files are trusted but may not be written back yet. */
const spanFactor = 1.25;

/** Returns seeded moments of an action that takes this long, one from each equal part of its time. */
export function momentsIn(durationMs: number, count: number): readonly number[] {
  const random = new Random(seed);
  const partMs = (spanFactor * durationMs) / count;

  return Array.from({ length: count }, (_, part) => Math.round((part + random.fraction()) * partMs));
}

/** Returns the time that an action takes while clients write. */
export async function durationOf(apps: GuestApps, action: () => Promise<unknown>): Promise<number> {
  const end = new AbortController();
  const writes = apps.writeUntil(end.signal);
  const beganMs = performance.now();

  await action().finally(() => end.abort());
  const durationMs = performance.now() - beganMs;

  await writes;
  return durationMs;
}

/**
 * Cuts the power at a moment of an action while clients write, boots, and checks all applications and their data.
 * Returns whether the action had reported its success before.
 */
export async function losePowerDuring(
  { server, apps }: { readonly server: GuestServer; readonly apps: GuestApps },
  momentMs: number,
  action: () => Promise<unknown>,
): Promise<'finished' | 'interrupted'> {
  const end = new AbortController();
  const acting = action();
  const outcomes = Promise.allSettled([acting, apps.writeUntil(end.signal)]);

  // An action that fails by itself is a fault, and would leave nothing to interrupt.
  const moment = pause(momentMs);
  await Promise.race([moment, acting.then(() => moment)]).finally(() => end.abort());
  await server.powerOff();

  const lostMs = performance.now();
  await server.powerOn();
  const [{ status }] = await outcomes;
  await apps.expectAllServe();

  const state = status === 'fulfilled' ? 'finished' : 'interrupted';
  const outage = `${Math.round((performance.now() - lostMs) / 1_000)} s`;
  console.log(
    `Seed ${seed}, ${momentMs} ms, ${state}: all served after ${outage}, with ${apps.confirmedCount} writes.`,
  );

  return state;
}
