import { expect, onTestFinished, test } from 'vitest';
import { HostedApps, processesWith } from './hostedApps.ts';

const soon = { timeout: 30_000 };
const wire = new URL('../../dist/world/real/tcpWire.js', import.meta.url);

/** After the signal, sending a frame throws as a bug would. */
const bug = `import { TcpWire } from '${wire}';
process.on('SIGWINCH', () => { TcpWire.prototype.transmit = () => { throw new Error('the bug'); }; });`;

test('a peer that a bug has stopped exits, and its instances end', async () => {
  const apps = await HostedApps.start({
    NODE_OPTIONS: `--import data:text/javascript,${encodeURIComponent(bug).replaceAll("'", '%27')}`,
  });
  onTestFinished(() => apps.stop());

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
