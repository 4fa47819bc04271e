import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Disk } from '../../bench/chaos/disk.mjs';
import { Processes } from '../fixtures/peers/processes.ts';
import { AlertReceivers } from '../fixtures/rigs/alertReceivers.ts';
import { waitMsMax } from './faultySystem.ts';

const patience = { timeout: waitMsMax, interval: 500 };

test('a sender that leaves resolves the alerts about itself', { timeout: 4 * waitMsMax }, async () => {
  const receivers = await AlertReceivers.start();
  const processes = await Processes.start(0);
  const smallDisk = new Disk(join(processes.folder, 'a'), true, 280 * 2 ** 20);
  onTestFinished(async () => {
    receivers.close();
    await processes.peers[0]?.stop();
    smallDisk.remove();
    await processes.stop();
  });

  const sender = await processes.startPeer('a');
  for (const name of ['b', 'c', 'd']) await processes.startPeer(name);

  const body = JSON.stringify({ alerts: { webhook: receivers.urlOf('webhook') } });
  const statusOf = async (path: string, init: RequestInit) =>
    (await fetch(`http://${sender.http}${path}`, init)).status;
  await expect.poll(() => statusOf('/policy', { method: 'PUT', body }), patience).toBe(200);
  await expect.poll(() => receivers.changes, patience).toContain('firing disk-full/a');

  expect(await statusOf('/leave', { method: 'POST' })).toBe(200);
  expect(receivers.changes).toContain('resolved disk-full/a');
});
