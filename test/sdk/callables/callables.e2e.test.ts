import { expect, onTestFinished, test } from 'vitest';
import { ask, HostedApps } from '../../fixtures/peers/hostedApps.ts';
import { eventually } from '../../fixtures/testBed/dataChecks.ts';
import type { Reply } from '../callables/app/server.ts';
import { CounterApp, counterFiles, counterNames } from '../callables/counterApp.ts';
import { expectIsolated } from '../callables/isolationCheck.ts';

async function deploy(apps: HostedApps, name: string, instances: number): Promise<CounterApp> {
  await apps.deploy(name, await counterFiles({ version: 1, instances }));

  const ingress = await apps.ingress(name);
  await eventually(async () => expect(await ask(ingress, name)).toBe('"ok"'));

  return new CounterApp(name, (path, body) => ask(ingress, name, path, 'POST', body));
}

test('deployed instances share their callable components, and another application cannot reach them', async () => {
  const apps = await HostedApps.start();
  onTestFinished(() => apps.stop());
  const [first, second] = await Promise.all([deploy(apps, 'first', 2), deploy(apps, 'second', 1)]);

  // The instance that starts first has all names for a while.
  const ids: number[] = [];
  await eventually(async () => {
    const id = ids.length;
    ids.push(id);
    const replies = await Promise.all(counterNames.map((name) => first.request<Reply>('/add', name, id)));

    expect(new Set(replies.map(({ owner }) => owner)).size).toBe(2);
    expect(replies.some(({ owner, caller }) => owner !== caller)).toBe(true);
  });
  expect(await first.request('/ids', ...counterNames)).toEqual(counterNames.map(() => ids));

  await expectIsolated(first, second);
});
