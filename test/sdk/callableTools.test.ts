import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { attribute, wholeNumber } from '../../src/foundation/component/index.ts';
import { RangeKeys } from '../../src/sdk/appSdk/core/index.ts';
import { callable, loop } from '../../src/sdk/appSdk/index.ts';
import { callableRig, namesUpTo } from '../fixtures/rigs/callableRig.ts';

const { serving, peer } = callableRig();

const typeNamed = (type: string, sleepAfterMs = 60_000) =>
  callable(type, {
    state: { value: undefined as unknown },
    attributes: { kept: attribute(wholeNumber({ min: 1, max: 999 }), 100) },
    sleepAfterMs,
    calls: {
      keep({ state, setTimer }, value: unknown) {
        state.value = value;
        setTimer('later', { afterMs: 3_600_000, id: 'one', data: 7 });
      },
      kept: ({ attributes }) => attributes.kept,
    },
    timers: { later() {} },
  });

const request = (path: string, query = {}, method = 'GET') =>
  fetch(`http://${peer().http}/${path}?${new URLSearchParams(query)}`, { method });
const json = async (path: string, query = {}, method = 'GET') => (await request(path, query, method)).json();
const set = (path: string, value: number) => json('apps/local/components', { path, value }, 'POST');
const recordOf = (type: string, name: string) => json(`apps/local/callables/${type}/record`, { name });
const instancesOf = async (type: string) =>
  (await json('apps/local/callables')).find((one) => one.type === type).instances;

async function selfman(...words: string[]): Promise<string> {
  const command = ['dist/cli/main.js', ...words, '--http', peer().http];
  return (await promisify(execFile)(process.execPath, command)).stdout;
}

test('a system without a local program shows none', async () => {
  expect(await json('app-loops')).toEqual([]);
  expect(await json('decisions', { subject: 'local' })).toEqual([]);
  expect((await request('apps/local/components')).status).toBe(404);
  expect((await request('hold', { loop: 'local/*' }, 'POST')).status).toBe(404);
});

test('a placement is a loop, and a hold stops its rebalancing', async () => {
  const type = typeNamed('seat');
  const { app } = await serving(type);
  await app.run('idle', loop('idle', { everyMs: 1_000, initial: 0, measure: () => 0, decide: () => 0, act() {} }));
  await expect.poll(() => json('app-loops')).toHaveLength(2);
  expect(await selfman('hold', 'local/*')).toBe('Held: local/idle, local/seat.\n');

  await serving(type);
  expect(await selfman('components', 'set', '--app', 'local', 'seat/@kept', '9')).toBe('Set one attribute to 9.\n');
  expect(await selfman('loops')).toMatch(/local\/seat .* 2 instances, busiest 2.00 of the mean +1 +held/);

  await request('resume', { loop: 'local/seat' }, 'POST');
  await expect.poll(async () => (await instancesOf('seat')).every(({ ranges }) => ranges > 50)).toBe(true);
  expect(await selfman('why', 'local')).toMatch(/seat: \d+ ranges go to .* 2.00 times the mean/);
});

test('pages contain each stored name once', async () => {
  const { all } = await serving(typeNamed('page'));
  const names = [...namesUpTo(200), '', '#general', 'ü/?&', 'long'.repeat(200)];
  await Promise.all([...names, 'deleted'].map((name) => all.get(name).keep(1)));
  await all.delete('deleted');

  const path = 'apps/local/callables/page/names';
  const pages = [await json(path, { limit: 7 })];
  while (pages.at(-1).next) pages.push(await json(path, { limit: 7, after: pages.at(-1).next }));

  expect(pages.flatMap((page) => page.names).sort()).toEqual(names.sort());
  expect((await request(path, { after: '128.' })).status).toBe(400);
});

test('a record shows its state and timers, and an overwritten one is a health condition', async () => {
  const { all, store } = await serving(typeNamed('note'));
  await all.get('a/b').keep(new Set([1]));
  await all.get('').keep('x'.repeat(2_000_000));

  const printed = await selfman('components', '--app', 'local', '--state', 'note/a/b');
  expect(JSON.parse(printed)).toEqual({ value: { $: 'Set', v: [1] } });
  expect(await recordOf('note', 'none')).toMatchObject({ record: 'missing', owner: `process-${process.pid}` });

  const { state, timers } = await recordOf('note', '');
  expect(state.text.length).toBeLessThan(300_000);
  expect(timers).toMatchObject([{ handler: 'later', id: 'one', data: '7' }]);

  await store.put(RangeKeys.of({ type: 'note', name: 'bad' }).record('bad'), 'other');
  await expect(all.get('bad').kept()).rejects.toThrow('overwritten');
  expect((await recordOf('note', 'bad')).record).toBe('invalid');
  await expect.poll(() => json('app-loops')).toContainEqual(expect.objectContaining({ restraint: 'failing' }));
  await expect.poll(async () => (await request('conditions')).text()).toContain('component/local');
});

test('a path wakes a name, and attributes survive sleep and a move', async () => {
  const type = typeNamed('room', 100);
  const first = await serving(type);
  const spellings = {
    lobby: 'lobby',
    '': "'%'",
    "a/b@'%": "'a%2Fb%40%27%25'",
    'ü *': "'ü *'",
    '..': "'..'",
    room: "'%72oom'",
  };
  const reports = await Promise.all(Object.values(spellings).map((name) => set(`room/${name}/@kept`, 5)));
  expect(reports.map(({ found }) => found)).toEqual([1, 1, 1, 1, 1, 1]);

  await set('room/@kept', 200);
  await expect.poll(() => instancesOf('room')).toMatchObject([{ awake: 0 }]);
  expect((await recordOf('room', 'lobby')).attributes).toEqual([{ name: 'kept', value: '5', scope: 'name' }]);
  expect((await recordOf('room', 'other')).attributes).toEqual([{ name: 'kept', value: '200', scope: 'type' }]);

  const { all } = await serving(type);
  await first.app.close();
  const values = await Promise.all([...Object.keys(spellings), 'other'].map((name) => all.get(name).kept()));
  expect(values).toEqual([5, 5, 5, 5, 5, 5, 200]);
});

test('a query with more results than fit shows the first', async () => {
  const { all } = await serving(typeNamed('crowd'));
  await Promise.all(namesUpTo(100).map((name) => all.get(name.padEnd(6_000, 'x')).kept()));

  const { found, nodes } = await json('apps/local/components', { path: '/crowd/*[@kept>50]' });
  expect(found).toBe(100);
  expect(nodes).toHaveLength(50);
});

test('setup sees the stored attributes, and a name keeps a value that equals the initial one', async () => {
  const attributes = { kept: attribute(wholeNumber(), 100) };
  const calls = { first: ({ local }) => local };
  const { all } = await serving(
    callable('a.b', { state: 0, attributes, setup: (context) => context.attributes.kept, calls, sleepAfterMs: 0 }),
  );

  await selfman('components', 'set', '--app', 'local', "'a.b'/küche/@kept", '100');
  await selfman('components', 'set', '--app', 'local', "'a.b'/@kept", '200');
  await expect.poll(() => all.get(String(Math.random())).first()).toBe(200);
  expect((await recordOf('a.b', 'küche')).attributes).toEqual([{ name: 'kept', value: '100', scope: 'name' }]);
});
