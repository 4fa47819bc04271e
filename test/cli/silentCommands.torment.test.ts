import { afterAll, beforeAll, expect, test } from 'vitest';
import { HostedApps } from '../fixtures/peers/hostedApps.ts';

let apps: HostedApps;
beforeAll(async () => {
  apps = await HostedApps.start();
});
afterAll(() => apps?.stop());

test('a command and a build that print nothing for more than five minutes run to their end', async () => {
  const server = { 'server.js': "require('http').createServer((a, b) => b.end()).listen(process.env.PORT);" };
  await apps.deploy('shop', server);
  const file = 'services: { web: { command: node server.js } }\nbuild: sleep 315';
  const [output, deployed] = await Promise.all([
    apps.selfman('run', 'shop', 'sleep 315; echo done'),
    apps.deploy('slow', { ...server, 'selfman.yaml': file }),
  ]);
  expect([output, deployed]).toEqual(['done\n', expect.stringContaining('v1 is live')]);
}, 600_000);
