import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ask, HostedApps } from '../fixtures/peers/hostedApps.ts';
import { AlertReceivers } from '../fixtures/rigs/alertReceivers.ts';

const patience = { timeout: 300_000, interval: 1_000 };

/** A server that crashes if its home lies in this folder. */
function shopThatFailsIn(folder: string): Record<string, string> {
  return {
    'selfman.yaml': 'services:\n  web: { command: node main.mjs, instances: 3 }\n',
    'main.mjs': `
      import { createServer } from 'node:http';
      if (process.env.HOME.startsWith(${JSON.stringify(folder)})) setTimeout(() => process.exit(1), 3000);
      createServer((_, response) => response.end('hello')).listen(process.env.PORT);`,
  };
}

test('a manager whose instances crash is quarantined, keeps its vote, and is readmitted', {
  timeout: 900_000,
}, async () => {
  const receivers = await AlertReceivers.start();
  onTestFinished(() => receivers.close());
  const apps = await HostedApps.start();
  onTestFinished(() => apps.stop());

  const { processes } = apps;
  await processes.untilWhole();
  const victim = await processes.leader();
  const { name } = victim;

  const body = JSON.stringify({ alerts: { webhook: receivers.urlOf('webhook') } });
  const setPolicy = async () => (await fetch(`http://${victim.http}/policy`, { method: 'PUT', body })).status;
  await expect.poll(setPolicy, patience).toBe(200);

  await apps.deploy('shop', shopThatFailsIn(join(processes.folder, name, '/')));
  await expect.poll(() => receivers.changes, patience).toContain(`firing quarantine/${name}`);
  expect(await apps.selfman('status')).toContain(`Peer ${name} is quarantined`);
  expect(await apps.selfman('why', name)).toContain('shop.web v1 crashes there and works on other peers');
  expect(await apps.selfman('loops')).toContain('quarantine');

  const leaders = async () => (await processes.status())!.cells.map(({ leader }) => leader);
  const hosts = async () => (await apps.app('shop'))!.instances.map(({ peer }) => peer);
  await expect.poll(leaders, patience).not.toContain(name);
  await expect.poll(hosts, patience).not.toContain(name);
  expect(await ask(await apps.ingress('shop'), 'shop')).toBe('hello');

  // QUAR-2: from here on each write needs the vote of the quarantined peer.
  await processes.peers.findLast((peer) => peer !== victim)!.stop();
  await expect.poll(setPolicy, patience).toBe(200);

  expect(await apps.selfman('readmit', name)).toContain('has ended');
  await expect.poll(() => receivers.changes, patience).toContain(`resolved quarantine/${name}`);
  expect(await apps.selfman('why', name)).toContain('an operator ended it');
  await expect(apps.selfman('readmit', name)).rejects.toThrow('is not in quarantine');
});
