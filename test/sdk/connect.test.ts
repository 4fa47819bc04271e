import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { Peer } from '../../dist/peer/process/index.js';
import { component, state } from '../../src/foundation/component/index.ts';
import { localPassword } from '../../src/foundation/security/index.ts';
import { rulesOfRole } from '../../src/redis/gateway/index.ts';
import { callable, loop, openApp } from '../../src/sdk/appSdk/index.ts';
import {
  bytes,
  bytesKey,
  connect,
  json,
  must,
  Queue,
  text,
  textKey,
  tupleKey,
} from '../../src/sdk/client/node/index.ts';
import { hangMs } from '../fixtures/hangLimit.ts';
import { outcomeOf } from '../fixtures/peers/processes.ts';
import { runClient } from '../manual/guideBlock.ts';

const data = mkdtempSync(join(tmpdir(), 'selfman-connect-'));
const program = join(import.meta.dirname, '../../dist/cli/main.js');
const denied = { ok: false, error: { kind: 'invalid', problem: 'denied' } };
let peer: Peer;
let admin: Redis;
let ca: string;

const urlOf = (user: string, scheme = 'redis'): string => `${scheme}://${user}:secret@${peer.redis}`;
const addUser = (name: string, keys: string) => admin.acl('SETUSER', name, 'on', '>secret', keys, ...rulesOfRole.write);

async function open(url: string, options = {}) {
  const client = await connect(url, options);
  onTestFinished(client.close);
  return client;
}

beforeAll(async () => {
  peer = await Peer.start({ name: 'a', data, secure: true, redis: '127.0.0.1:0', http: '127.0.0.1:0' });
  const password = localPassword(JSON.parse(readFileSync(join(data, 'keys.json'), 'utf8')));
  admin = new Redis(`redis://selfman:${encodeURIComponent(password)}@${peer.redis}`);
  await vi.waitFor(() => addUser('all', '~*'), { timeout: hangMs });
  await addUser('shop', '~shop:*');
  ca = (await outcomeOf(process.execPath, [program, 'ca', '--data', data])).out;
});

afterAll(async () => {
  admin?.disconnect();
  await peer?.stop();
  rmSync(data, { recursive: true });
});

test('the line of user add works with the certificate of the system, within the keys of the user', async () => {
  const { out } = await outcomeOf(process.execPath, [
    program,
    'user',
    'add',
    'till',
    '--role',
    'write',
    '--keys',
    'till:*',
    '--data',
    data,
  ]);
  const { store } = await open(/rediss:\S+/.exec(out)![0], { ca });
  const watch = must(await store.watch({ prefix: 'till:' }));
  must(await store.put('till:1', { sum: 3 }));
  expect(await admin.get('till:1')).toBe('{"sum":3}');
  expect((await watch[Symbol.asyncIterator]().next()).value).toMatchObject({ value: { key: 'till:1' } });
  const others = [store.get('x'), store.range(), store.watch(), store.transact((tx) => tx.range({ from: 'till:' }))];
  expect(await Promise.all([...others, store.outcome({ session: 'a', sequence: 1 })])).toMatchObject(
    Array(5).fill(denied),
  );
  expect(await store.get('x')).toMatchObject({ error: { message: expect.stringContaining('It may use: till:*') } });
});

test('a pattern confines a user to a subspace of tuple keys', async () => {
  await addUser('tuples', '~\x02shop\x00*');
  const { store } = await open(urlOf('tuples'));
  const own = store.as(tupleKey(['shop']), json());
  const other = store.as(tupleKey(['shops']), json());
  must(await own.put(['a', 1], 'x'));
  expect(must(await own.range({})).entries).toMatchObject([{ key: ['a', 1] }]);
  must(await own.watch()).close();
  const queue = new Queue(store, ['shop', 'jobs']);
  must(await queue.put('job'));
  expect(must(await queue.take())).toBe('job');
  expect([await other.get(['a']), await other.range({}), await other.watch()]).toMatchObject(Array(3).fill(denied));
});

test('calls need the keys of components, and a denied write fails only its own call', async () => {
  await addUser('server', '~selfman:*');
  await addUser('deaf', '~selfman:*');
  for (const user of ['server', 'shop']) await admin.acl('SETUSER', user, '&*');

  const shop = new Redis(urlOf('shop'));
  onTestFinished(() => shop.disconnect());
  await expect(shop.spublish('selfman:calls:web', 'x')).rejects.toThrow('NOPERM');
  await expect(shop.eval("return redis.call('spublish', 'selfman:calls:web', 'x')", 0)).rejects.toThrow(
    /permission|access/i,
  );
  await expect(shop.ssubscribe('selfman:calls:web')).rejects.toThrow('NOPERM');

  const Note = callable('note', {
    state: [],
    calls: { add: ({ state }) => state.push(0), leak: ({ tx }) => tx.put('x', 1) },
  });
  const one = (await (await openApp((await open(urlOf('server'))).store)).serve(Note)).get('one');
  const results = await Promise.allSettled([one.add(), one.leak(), one.add()]);
  expect(results.map(({ value, reason }) => value ?? reason.kind)).toEqual([1, 'invalid', 2]);

  const deaf = await openApp((await open(urlOf('deaf'))).store);
  await expect(deaf.use(Note).get('one').add()).rejects.toMatchObject({ kind: 'invalid' });
});

test('an application whose client is closed stops its loops and components, and its close returns', async () => {
  await addUser('app', '~selfman:*');
  const client = await open(urlOf('app'));
  const app = await openApp(client.store);
  const seen: string[] = [];
  const meter = component('meter', {
    setup: (context) => {
      context.onStart(() => void seen.push('start'));
      context.onStop(() => void seen.push('stop'));
      return state({ dump: () => 1, load: () => {} });
    },
  });
  const measure = ({ signal }) => {
    seen.push('measure');
    return new Promise(() => signal.addEventListener('abort', () => seen.push('abort')));
  };
  await app.run('meter', meter);
  await app.run('daily', loop('daily', { everyMs: 86_400_000, initial: 0, measure, decide: () => 1, act: () => {} }));
  await expect.poll(() => seen, { timeout: hangMs }).toHaveLength(2);
  await client.close();
  await expect.poll(() => seen.toSorted(), { timeout: hangMs }).toEqual(['abort', 'measure', 'start', 'stop']);
  await app.close();
});

test('each way to fail says what to do', async () => {
  const failures = [
    [`redis://${peer.redis}`, 'denied', 'needs a login'],
    [`redis://shop:wrong@${peer.redis}`, 'denied', 'wrong user or password'],
    [urlOf('shop', 'rediss'), 'incompatible', 'selfman ca > selfman-ca.pem'],
    [`redis://${peer.http}`, 'incompatible', 'does not speak the Redis protocol'],
  ];
  for (const [url, kind, advice] of failures)
    await expect(connect(url)).rejects.toMatchObject({ kind, message: expect.stringContaining(advice!) });
  await expect(connect(urlOf('shop', 'rediss'), { ca: 'selfman-ca.pem' })).rejects.toThrow('not its name');
  await expect(connect(urlOf('shop'), { ca })).rejects.toThrow('needs an address with rediss://');
});

test("an address that refuses is skipped, and the system's own records are out of reach", async () => {
  const client = await open(`redis://all:secret@127.0.0.1:1,${peer.redis}`);
  expect(client.address).toBe(peer.redis);
  const store = client.store.as(bytesKey, bytes);
  const from = new Uint8Array(1_024).fill(0xff);
  const inside = Uint8Array.of(...from, ...Buffer.from('user/all'));
  expect(must(await store.range({ from })).entries).toEqual([]);
  const results = await Promise.all([store.get(inside), store.range({ from: inside })]);
  expect(results).toMatchObject([{ ok: true, value: undefined }, { value: { entries: [] } }]);
  const watch = must(await store.watch({ from }));
  await addUser('new', '~*');
  must(await store.put(from, from));
  expect((await watch[Symbol.asyncIterator]().next()).value).toMatchObject({ value: { key: from } });
});

test('values of every size arrive whole, and one above the limit is refused', async () => {
  const store = (await open(urlOf('shop'))).store.as(textKey, text);
  for (const length of [0, 70_000, 8 * 2 ** 20]) {
    const value = 'ab\r\n'.repeat(length / 4);
    must(await store.put('shop:value', value));
    expect(must(await store.get('shop:value'))?.value === value).toBe(true);
  }
  const results = await Promise.all([9, 20].map((mb) => store.put('shop:value', 'x'.repeat(mb * 2 ** 20))));
  expect(results).toMatchObject([{ error: { problem: 'valueTooLarge' } }, { error: { problem: 'tooLarge' } }]);
});

test('after a broken connection a watch continues without a gap, and close ends it and waits for writes', async () => {
  const { store, close } = await open(urlOf('shop'));
  const watch = must(await store.watch({ prefix: 'shop:n' }));
  const seen: unknown[] = [];
  const watching = (async () => {
    for await (const change of watch) seen.push(must(change).value);
  })();
  for (let i = 1; i <= 3; i++) {
    await admin.client('KILL', 'USER', 'shop');
    await admin.incr('shop:n');
    await expect.poll(() => seen.length).toBe(i);
  }
  const write = store.put('shop:last', 1);
  await Promise.all([close(), watching]);
  expect([seen, await write]).toEqual([[1, 2, 3], { ok: true, value: true }]);
  expect(await store.get('shop:n')).toMatchObject({ error: { message: expect.stringContaining('client is closed') } });
});

test('the phase is solid, and a listener learns when the peer is gone', async () => {
  const folder = mkdtempSync(join(data, 'other-'));
  const other = await Peer.start({ name: 'b', data: folder, redis: '127.0.0.1:0' });
  const { phase } = await open(other.redis);
  const changes: string[] = [];
  const stop = phase.onChange(({ current }) => changes.push(current));
  expect([phase.current, phase.unavailable]).toEqual(['solid', []]);
  await other.stop();
  await expect.poll(() => changes.at(-1)).toBe('gaseous');
  stop();
});

test('a program ends without close, and loads no peer and no native module', async () => {
  const script = `
    import { connect, must } from 'selfman/client';
    const { store } = await connect(process.env.REDIS_URL);
    must(await store.transact(async (tx) => tx.put('shop:k', 1), { locks: 'eager', leaseMs: 600000 }));
    console.log(process.report.getReport().sharedObjects.filter((path) => path.endsWith('.node')));`;
  expect(await runClient(script, urlOf('shop'))).toBe('[]\n');
  const bundle = readFileSync(join(program, '../../client/package/client.js'), 'utf8');
  expect([...bundle.matchAll(/^import .* from "(?!node:)(.*)"/gm)]).toEqual([]);
  expect(bundle).not.toMatch(/\bcomponent\("/);
});
