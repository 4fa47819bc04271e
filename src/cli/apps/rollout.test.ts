import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { setPaused } from './pause.ts';
import { followRollout } from './rollout.ts';

const releases = [1, 2].map((number) => ({ number, wasLive: true }));
const unproven = { rollout: { to: 2, phase: 'live', isUnproven: true } };
const crash = 'web.2 on peer a has ended soon after its start: exit code 1';

/** A peer that reports these states of an application in turn, and then stays with the last one. */
async function peerWith(...states: object[]) {
  const app = { name: 'shop', release: 2, releases, services: [], instances: [], runs: [], jobs: [] };
  const server = createServer(({ url }, response) => {
    const isRead = url === '/apps';
    const state = isRead && states.length > 1 ? states.shift() : states[0];
    response.end(JSON.stringify(isRead ? [{ ...app, ...state }] : {}));
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');

  return { http: `127.0.0.1:${(server.address() as AddressInfo).port}`, data: '/no such folder' };
}

test('LIVE-1: a deployment fails if its live release crashes, and says why that stays', async () => {
  const regression = { problem: crash, migration: 'its release step may have migrated data' };
  const flags = await peerWith(unproven, { rollout: { to: 2, phase: 'live', crash }, regression });

  await expect(followRollout('shop', 2, flags)).rejects.toThrow(
    /v2 crashes: web.2.*stays, because its release step.*selfman rollback shop/s,
  );
});

test('the first start of a paused service fails if the system takes its release back', async () => {
  const back = { to: 1, rolledBackBy: 'the system', undone: { release: 2, reason: crash } };
  const flags = await peerWith(
    unproven,
    { rollout: { ...back, phase: 'replacing' } },
    { release: 1, rollout: { ...back, phase: 'live' } },
  );

  await expect(setPaused('shop.web', false, flags)).rejects.toThrow(/v2 was taken back: web.2.*v1 serves all/s);
});
