import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ask, HostedApps } from '../fixtures/peers/hostedApps.ts';

let apps: HostedApps;
beforeAll(async () => {
  apps = await HostedApps.start();
});
afterAll(() => apps?.stop());

test('the shop of the guide sells an apple, which all its instances know', async () => {
  await apps.selfman('deploy', join(import.meta.dirname, '../../examples/shop'), '--name', 'fruit');
  const { ingresses } = (await apps.app('fruit'))!;
  expect(await ask(ingresses[0]!.address, 'fruit', '/', 'POST', 'fruit=apple')).toBe('status 303');
  for (const { address } of ingresses) expect(await ask(address, 'fruit')).toContain('apple<td>0.40 €<td>1 sold');
});
