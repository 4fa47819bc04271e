import { expect, onTestFinished, test } from 'vitest';
import { HostedApps, processesWith } from '../fixtures/peers/hostedApps.ts';

const soon = { timeout: 30_000 };

/** After the signal, the timers of components throw as a bug would. */
const bug = `const original = setTimeout;
process.on('SIGWINCH', () => {
  globalThis.setTimeout = (...words) => {
    if (new Error().stack.includes('.after ')) throw new Error('the bug');
    return original(...words);
  };
});`;

test('a peer that a bug has stopped exits, and its instances end', async () => {
  const apps = await HostedApps.start({
    NODE_OPTIONS: `--import data:text/javascript,${encodeURIComponent(bug).replaceAll("'", '%27')}`,
  });
  onTestFinished(async () => {
    // Without a majority, a graceful stop would wait a minute for its hand-over.
    await Promise.all(apps.processes.peers.map((peer) => peer.kill()));
    await apps.stop();
  });

  const marker = `sleep 600.${process.pid}`;
  await apps.deploy('worker', { 'selfman.yaml': `services: { work: { command: exec ${marker}, instances: 1 } }` });
  const [instance] = (await apps.app('worker')).instances;
  const peer = apps.processes.peers.find(({ name }) => name === instance.peer);
  const before = processesWith(marker);
  expect(before).not.toEqual([]);

  process.kill((await peer.status()).self.processId, 'SIGWINCH');

  await expect.poll(() => peer.isRunning, soon).toBe(false);
  expect(peer.said).toContain('A bug stopped this peer');
  await expect.poll(() => processesWith(marker).filter((line) => before.includes(line)), soon).toEqual([]);
});
