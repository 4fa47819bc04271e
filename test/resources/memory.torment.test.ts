import { expect, onTestFinished, test } from 'vitest';
import { deployFiles, instanceOf, reportOf, writeFiles } from '../fixtures/containers/projects.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { LimitedMemory } from './limitedMemory.ts';

const options = { timeout: testMsMax };

/** `/N` makes it take N MB more. */
const server = `const kept = [];
const take = (megabytes) => kept.push(Buffer.alloc(megabytes * 2 ** 20, crypto.randomUUID()));
take(Number(process.argv[2]));

require('node:http').createServer(({ url }, response) => {
  take(Number(url.slice(1)));
  response.end('ok');
}).listen(process.env.PORT, process.env.HOST);`;

function appFileOf(megabytes: number, more: string): string {
  return `services: { web: { command: node server.cjs ${megabytes}, instances: 1 } }\n${more}`;
}

function deployTaking(machine: Machine, app: string, megabytes: number, more = ''): Promise<string> {
  return deployFiles(machine, app, { 'selfman.yaml': appFileOf(megabytes, more), 'server.cjs': server });
}

async function startLimited(megabytes: number) {
  const memories = new Map<string, LimitedMemory>();
  // Hooks run in reverse order, so this one follows the removal of the test bed.
  onTestFinished(async () => void (await Promise.all([...memories.values()].map((one) => one.remove()))));

  const bed = bedForTest();
  for (const machine of bed.machines) memories.set(machine.name, new LimitedMemory(machine, megabytes));
  await bed.startSystem();

  return { bed, memories, kills: () => [...memories.values()].map(({ kills }) => kills) };
}

test('a growing instance leaves a small machine before the kernel kills anything', options, async () => {
  const { bed, memories, kills } = await startLimited(2_048);
  const { first } = bed;
  await deployTaking(first, 'grower', 0);

  const { peer } = await instanceOf(first, 'grower', 'web');
  memories.get(peer)!.resize(480);

  // 400 MB in all, which the small machine does not have left.
  for (let step = 0; step < 100; step++) {
    await first.request('grower', '/4');
    await pause(1_500);
  }

  expect(kills()).toEqual([0, 0, 0]);
  expect((await instanceOf(first, 'grower', 'web')).peer).not.toBe(peer);
  expect(await first.selfman('why grower')).toMatch(
    new RegExp(`moves from ${peer} to ., because ${peer} has .* of 480 MB left`),
  );
});

test('a full system says so, and after a loss the higher priority runs', options, async () => {
  const { bed, kills } = await startLimited(720);
  const { first } = bed;
  const status = () => first.selfman('status || true');

  await deployTaking(first, 'shop', 300, 'priority: 10');
  await eventually(async () => expect(await status()).toContain('survives now: 1 failure'));

  await deployTaking(first, 'blog', 300);
  await deployTaking(first, 'wiki', 300);
  const { peer } = await instanceOf(first, 'shop', 'web');
  await eventually(async () => expect(await status()).toContain(`shop.web would not fit after the loss of ${peer}`));
  expect(await status()).not.toContain('survives now: 1 failure');

  const survivor = bed.machines.find(({ name }) => name !== peer)!;
  await bed.machine(peer).powerOff();
  await eventually(() => survivor.request('shop', '/0'), 120_000);
  expect(await survivor.selfman('decisions')).toContain('is stopped, because shop.web has a higher priority');

  // A release needs room beside the old instance.
  await deployTaking(survivor, 'shop', 301, 'priority: 10');
  expect(await survivor.selfman('exec shop.web -- cat /proc/self/oom_score_adj < /dev/null')).toBe('480\n');

  await bed.machine(peer).powerOn();
  for (const app of ['shop', 'blog', 'wiki'])
    await eventually(async () => expect((await reportOf(survivor, app)).instances).toMatchObject([{ state: 'ready' }]));
  expect(kills()).toEqual([0, 0, 0]);
});

test('a token keeps a priority, and cannot raise it', options, async () => {
  const bed = bedForTest({ machines: 1 });
  const { first, clients } = bed;
  await bed.startSystem();
  await deployTaking(first, 'shop', 0, 'priority: 10');

  const token = (await first.selfman('token create ci --app shop')).trim();
  const deployWith = (priority: number): Promise<string> => {
    writeFiles(clients.home, {
      'shop/selfman.yaml': appFileOf(priority, `priority: ${priority}`),
      'shop/server.cjs': server,
    });
    return clients.run(`env SELFMAN_TOKEN=${token} ${first.home}/bin/selfman deploy ./shop 2>&1`, commandMsMax);
  };

  expect(await deployWith(100)).toContain('The priority stays 10, because a token cannot raise it.');
  expect(await first.selfman('exec shop.web -- cat /proc/self/oom_score_adj < /dev/null')).toBe('480\n');
  expect(await deployWith(10)).not.toContain('priority');
});
