import { AsyncLocalStorage } from 'node:async_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { hangMs } from '../../../../test/fixtures/hangLimit.ts';
import { callableRig, namesUpTo } from '../../../../test/fixtures/rigs/callableRig.ts';
import { component, event, upgrade } from '../../../foundation/component/index.ts';
import { must } from '../../client/node/index.ts';
import { callable } from '../index.ts';

const { instance, serving } = callableRig();

function counter(type, more = {}) {
  const calls = { add: ({ state }, by = 1) => (state.count += by), read: ({ state }) => state.count };
  return callable(type, { state: { count: 0 }, ...more, calls: { ...calls, ...more.calls } });
}

async function listed(components) {
  const names = [];
  for await (const name of components.names()) names.push(name);
  return names.sort();
}

test('any text is a name, which is stored from its first change until it is deleted', async () => {
  const Counter = counter('names');
  const { all } = await serving(Counter);
  const remote = (await instance()).app.use(Counter);
  const names = [
    '',
    '%',
    'a4:c1:38',
    'küche/☕',
    "it's @home",
    '#1',
    '\0',
    '__proto__',
    'x'.repeat(9_000),
    'x'.repeat(9_001),
  ];

  expect(await Promise.all(names.map((name, i) => all.get(name).add(i + 1)))).toEqual(names.map((_, i) => i + 1));
  expect(await Promise.all(names.map((name) => remote.get(name).read()))).toEqual(names.map((_, i) => i + 1));

  await remote.delete('');
  expect(await all.get('').read()).toBe(0);
  expect(await listed(remote)).toEqual(names.slice(1).sort());
  expect(() => all.get(7)).toThrow('The name must be a string, not 7.');
  expect(() => all.get('\ud83d')).toThrow('half a character');
});

test('async handlers of one name run one at a time, in the order of their calls', async () => {
  const slow = async ({ state }) => {
    const before = state.count;
    await delay(1);
    state.count = before + 1;
    return before;
  };
  const { all } = await serving(counter('serial', { calls: { slow } }));

  const results = await Promise.all(namesUpTo(50).map(() => all.get('one').slow()));
  expect(results).toEqual([...results.keys()]);
});

test('a handler that throws changes nothing, and its caller gets the error (CALL-3)', async () => {
  const Counter = counter('atomic', {
    events: { changed: event() },
    timers: { later: ({ state }) => (state.count += 100) },
    calls: {
      everything({ state, tx, send, emit, setTimer }, fails) {
        state.count++;
        tx.increment('atomic');
        send(Counter, 'other').add();
        emit.changed(fails);
        setTimer('later', { afterMs: 0, id: String(fails) });
        if (fails) throw Object.assign(new RangeError('no'), { code: 7, socket: new WeakMap() });
      },
    },
  });
  const { all, store, errors } = await serving(Counter);
  const events = [];
  await all.subscribe('one', { changed: (value) => events.push(value) });

  const [failed] = await Promise.allSettled([all.get('one').everything(true), all.get('one').everything(false)]);
  expect(failed.reason).toBeInstanceOf(RangeError);
  expect(failed.reason).toMatchObject({ message: 'no', code: 7, stack: expect.stringContaining('everything') });
  expect(errors).toEqual(['atomic "one", everything: no']);

  await expect
    .poll(() => Promise.all([all.get('one').read(), all.get('other').read(), events]))
    .toEqual([101, 1, [false]]);
  expect(must(await store.get('atomic')).value).toBe(1);

  must(await store.put('atomic', 'text'));
  await expect(all.get('one').everything(false)).rejects.toThrow(
    'Cannot increment atomic: the value is not an integer',
  );
  expect(await all.get('one').read()).toBe(101);

  must(await store.delete('atomic'));
  must(await store.increment('atomic', 2n ** 63n - 2n));
  const nearOverflow = await Promise.allSettled(namesUpTo(3).map((name) => all.get(name).everything(false)));
  expect(nearOverflow.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
});

test('handlers that read and write one key lose no update', async () => {
  const draw = async ({ state, tx }) => {
    const number = ((await tx.get('ticket')) ?? 0) + 1;
    tx.put('ticket', number);
    state.count++;
    return number;
  };
  const { all } = await serving(counter('tickets', { calls: { draw } }));

  const numbers = await Promise.all(namesUpTo(40).map((_, i) => all.get(`desk ${i % 8}`).draw()));
  expect(new Set(numbers).size).toBe(40);
  expect(await all.get('desk 0').read()).toBe(5);
});

test('a cycle ends with an error that names it, also between two callers (CALL-6)', async () => {
  const visit = async (_self, ...path) => {
    await delay(30);
    return path.length === 0 ? 'end' : all.get(path[0]).visit(...path.slice(1));
  };
  const { all } = await serving(counter('node', { calls: { visit } }));

  expect(await all.get('a').visit('b', 'c')).toBe('end');
  await expect(all.get('a').visit('a')).rejects.toMatchObject({ kind: 'cycle' });
  await expect(all.get('a').visit('b', 'c', 'a')).rejects.toThrow('node "a" -> node "b" -> node "c" -> node "a"');

  const crossed = await Promise.allSettled([all.get('a').visit('b'), all.get('b').visit('a')]);
  expect(crossed.map(({ value, reason }) => value ?? reason.kind).sort()).toEqual(['cycle', 'end']);
});

test('values, mailboxes and handlers beyond their limits give clear errors', async () => {
  // A handler runs again if its commit fails, so all its runs wait for one promise.
  let release: () => void;
  const released = new Promise((resolve) => (release = resolve));
  const block = vi.fn(() => released);
  const calls = {
    grow: ({ state }, bytes) => (state.data = new Uint8Array(bytes)).length,
    hold: ({ state }) => void (state.held = [new URL('http://example.org')]),
    mail: ({ send }) => send(Limited, 'other').add('x'.repeat(3e6)),
    block,
  };
  const Limited = counter('limited', { calls, timeoutMs: hangMs });
  const one = (await serving(Limited)).all.get('one');

  expect(await one.grow(1.4e6)).toBe(1.4e6);
  await expect(one.grow(2e6)).rejects.toThrow(/^Cannot store the state: \d+ bytes, and the limit is 2097152/);
  await expect(one.add('é'.repeat(1.1e6))).rejects.toMatchObject({ kind: 'tooLarge' });
  await expect(one.mail()).rejects.toThrow('Cannot store the message');
  await expect(one.hold()).rejects.toThrow('Cannot store state.held[0]: it is an object of the class URL');
  await one.grow(0);

  const blocked = one.block();
  await expect.poll(() => block).toHaveBeenCalled();
  const waiting = namesUpTo(10_000).map(() => one.add());
  await expect(one.add()).rejects.toThrow('The mailbox of limited "one" is full');
  release();
  await Promise.all([blocked, ...waiting]);
  expect(await one.read()).toBe(10_000);
});

test('a handler that times out changes nothing, and one that has ended can send nothing', async () => {
  let kept: object;
  const hang = (self) => {
    kept = self;
    self.state.count++;
    return new Promise((resolve) => self.signal.addEventListener('abort', resolve));
  };
  const { all } = await serving(counter('late', { timeoutMs: 100, calls: { hang } }));

  await expect(all.get('one').hang()).rejects.toMatchObject({ kind: 'timeout' });
  expect(await all.get('one').read()).toBe(0);
  expect(() => kept.tx.put('late', 1)).toThrow('has already ended');
});

test('an idle component stops with its children, and a timer wakes it', async () => {
  const log = [];
  const Child = component('child', { setup: (context) => context.onStop(() => log.push('stop')) });
  const Sleeper = counter('sleeper', {
    sleepAfterMs: 0,
    setup: (context) => context.create(Child).path,
    timers: { ring: ({ local }, data) => log.push([local, data]) },
    calls: {
      set({ setTimer, clearTimer }) {
        setTimer('ring', { at: new Date('2999-01-01'), id: 'far' });
        setTimer('ring', { afterMs: 0, id: 'cleared' });
        setTimer('ring', { afterMs: 2_000, data: new Set([1]) });
        clearTimer('ring', 'cleared');
      },
    },
  });

  await (await serving(Sleeper)).all.get('a/b').set();
  await expect.poll(() => log).toEqual(['stop', ['sleeper/a%2Fb/child', new Set([1])], 'stop']);
});

test('a message that fails is retried, and later ones wait for it (CALL-4)', async () => {
  let failures = 1;
  const List = callable('list', {
    state: [],
    calls: {
      spread: ({ send }, items) => items.map((item) => send(List, 'to').push(item)),
      push({ state }, item) {
        state.push(item);
        if (item === 'name 150' && failures-- > 0) throw new Error('not now');
      },
      read: ({ state }) => state,
    },
  });
  const { all } = await serving(List);

  await all.get('from').spread(namesUpTo(400));
  await expect.poll(() => all.get('to').read()).toEqual(namesUpTo(400));
});

test('calls, their nested calls and their events happen once while instances come, close and crash (CALL-2)', async () => {
  const post = async ({ state, emit, call }) => {
    await call(Counter, 'total').add();
    emit.counted(++state.count);
    return [state.count, 'long'.repeat(200)];
  };
  const Counter = counter('moving', { events: { counted: event() }, calls: { post } });
  const first = await serving(Counter);
  const all = (await instance()).app.use(Counter);
  let isRunning = true;

  const workers = namesUpTo(12).map(async (name) => {
    const events = [];
    const counts = [];
    await all.subscribe(name, { counted: (count) => events.push(count) });
    while (isRunning) counts.push((await all.get(name).post())[0]);

    expect(counts).toEqual(counts.map((_, i) => i + 1));
    await expect.poll(() => events).toEqual(counts);
    return counts.length;
  });

  const second = await serving(Counter);
  await first.app.close();
  await serving(Counter);
  await second.client.close();
  isRunning = false;

  const sum = (await Promise.all(workers)).reduce((a, b) => a + b);
  expect(await all.get('total').read()).toBe(sum);
  await expect(first.all.get('total').read()).rejects.toThrow('the application is closed');
});

test('a subscriber gets all events although large commits overrun the change feed', async () => {
  const fill = ({ state, emit }, count) => {
    state.data = String(count).padEnd(1.5e6);
    emit.filled(count);
  };
  const { all } = await serving(counter('large', { events: { filled: event() }, calls: { fill } }));
  const seen = namesUpTo(6).map(() => []);
  await all.get('name 0').fill(-1);

  const ends = await Promise.all(seen.map((own, i) => all.subscribe(`name ${i}`, { filled: (n) => own.push(n) })));
  for (const count of [0, 1, 2]) await Promise.all(namesUpTo(6).map((name) => all.get(name).fill(count)));
  await expect.poll(() => seen).toEqual(seen.map(() => [0, 1, 2]));

  for (const end of ends) end();
  await expect(all.subscribe('x', { typo() {} })).rejects.toThrow('The events of large: filled.');
});

test('a release converts states and brings new calls, and a rollback keeps them', async () => {
  const First = counter('released');
  const down = ({ total }) => ({ count: total });
  const second = (...ways) =>
    callable('released', {
      version: 2,
      upgrade: upgrade(First, ...ways),
      state: { total: 0 },
      calls: { double: ({ state }) => (state.total *= 2), read: ({ state }) => state.total },
    });
  const up = ({ count }) => ({ total: count });
  const each = (components, call) => Promise.all(namesUpTo(8).map((name) => components.get(name)[call]()));

  const old = await serving(First);
  await each(old.all, 'add');
  await expect(serving(counter('released', { version: 3 }))).rejects.toThrow('no upgrade leads from version 1 to 3');

  const next = await serving(second(up, down));
  expect(await each(next.all, 'double')).toEqual(Array(8).fill(2));
  await next.app.close();
  expect(await each(old.all, 'add')).toEqual(Array(8).fill(3));

  const oneWay = await serving(second(up));
  expect(await oneWay.all.get('name 0').double()).toBe(6);
  await oneWay.app.close();
  await expect(old.all.get('name 0').read()).rejects.toThrow('version 2 has no way down to 1');
  await old.all.delete('name 0');
  expect(await old.all.get('name 0').read()).toBe(0);
});

test('two releases that have renamed a call both make progress', async () => {
  const releases = ['before', 'after'].map((call) =>
    callable('renamed', { state: [], calls: { [call]: ({ state }) => state.push(0) } }),
  );
  const [old, next] = await Promise.all(releases.map(serving));
  const counts = { before: 0, after: 0 };

  const repeat = async (all, call) => {
    for (; Math.min(counts.before, counts.after) < 50; counts[call]++) await all.get('one')[call]();
  };
  await Promise.all([repeat(old.all, 'before'), repeat(next.all, 'after')]);
  expect(await next.all.get('one').after()).toBe(counts.before + counts.after + 1);
});

test('a handler inherits neither the async context of a caller nor the objects of an earlier handler', async () => {
  const user = new AsyncLocalStorage();
  const shared = Object.freeze({ count: 5 });
  const calls = {
    user: () => user.getStore(),
    renew(self) {
      self.delete();
      self.state = shared;
    },
    freeze: ({ state }) => Object.freeze(state),
  };
  const one = (await serving(counter('fresh', { calls }))).all.get('one');

  expect(await Promise.all(['a', 'b'].map((name) => user.run(name, one.user)))).toEqual([undefined, undefined]);
  await one.renew();
  await one.freeze();
  expect(await one.add()).toBe(6);
});

test('a handler that runs again repeats no equal call, but one with other arguments, or that has failed', async () => {
  let runs = 0;
  const results = [];
  const Counter = counter('rerun', {
    calls: {
      begin: ({ setTimer }) => setTimer('work', { afterMs: 0 }),
      impatient: ({ call }) => Promise.race([call(Counter, 'busy').slow(), 'fallback']),
      async slow() {
        // Long enough for the request to be sent again.
        if (runs === 1) await delay(1_200).then(() => Promise.reject(new Error('down')));
      },
    },
    timers: {
      async work({ call }) {
        results.push([await call(Counter, 'equal').add(), await call(Counter, 'other').add(++runs)]);
        results.push(await call(Counter, 'busy').slow());
      },
    },
  });
  const { all } = await serving(Counter);

  await all.get('one').begin();
  await expect.poll(() => results).toEqual([[1, 1], [1, 3], undefined]);
  expect(await all.get('busy').impatient()).toBe('fallback');
});

test('invalid definitions and uses are refused at once', async () => {
  expect(() => counter('a b')).toThrow('its type must have up to 64 letters');
  expect(() => counter('a', { state: () => 1 })).toThrow('state must be the state of a new component, not a function');
  expect(() => counter('a', { call: {} })).toThrow('call is not a field');
  expect(() => counter('a', { upgrade: upgrade(counter('a'), (same) => same) })).toThrow('another version than 1');

  const { app } = await serving(counter('twice'));
  await expect(app.serve(counter('twice'))).rejects.toThrow('this name runs already');
  expect(() => app.run('x', counter('x'))).toThrow('use app.serve');
});
