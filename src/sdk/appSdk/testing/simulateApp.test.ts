import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { event, upgrade } from '../../../foundation/component/index.ts';
import { must } from '../../client/node/index.ts';
import { callable, loop } from '../index.ts';
import { simulateApp } from './index.ts';

const dayMs = 86_400_000;

const Booking = callable('booking', {
  state: { status: 'free' },
  events: { changed: event() },
  calls: {
    reserve({ state, setTimer }) {
      state.status = 'reserved';
      setTimer('expire', { afterMs: 30 * dayMs });
    },
    status: ({ state }) => state.status,
  },
  timers: {
    expire({ state, emit }) {
      state.status = 'expired';
      emit.changed(Date.now());
    },
  },
});

const Account = callable('account', {
  state: { balance: 100 },
  calls: {
    pay({ state, send, tx }, to, amount) {
      state.balance -= amount;
      send(Account, to).credit(amount);
      tx.increment('payments');
      if (state.balance < 0) throw new RangeError('too little');
    },
    credit: ({ state }, amount) => (state.balance += amount),
    balance: ({ state }) => state.balance,
  },
});

function orderCharging(charge) {
  return callable('order', {
    state: { isPaid: false },
    calls: {
      async pay({ name, state }) {
        await charge(name);
        state.isPaid = true;
      },
    },
  });
}

test('a timer fires after 30 days, to the millisecond', () =>
  simulateApp(async (app) => {
    const bookings = await app.serve(Booking);
    const heard = [];
    await bookings.subscribe('a', { changed: (atMs) => heard.push(atMs) });

    const beganMs = Date.now();
    await bookings.get('a').reserve();
    await app.advance(30 * dayMs - 1);
    expect(await bookings.get('a').status()).toBe('reserved');

    await app.advance(1);
    expect(heard).toEqual([beganMs + 30 * dayMs]);
  }));

test('a rollback, a message and a crash behave as deployed', () =>
  simulateApp(async (app) => {
    const accounts = await app.serve(Account);
    await accounts.get('a').pay('b', 30);
    await expect(accounts.get('a').pay('b', 500)).rejects.toThrow('too little');
    await app.crash();

    expect([await accounts.get('a').balance(), await accounts.get('b').balance()]).toEqual([70, 130]);
    expect(must(await app.store.get('payments')).value).toBe(1);
  }));

test('a new release converts the states, and one that cannot is refused', () =>
  simulateApp(async (app) => {
    const withUpgrade = (up) =>
      callable('account', {
        version: 2,
        upgrade: upgrade(Account, up),
        state: { cents: 0 },
        calls: { cents: ({ state }) => state.cents },
      });
    const old = await app.serve(Account);
    await old.get('a').credit(5);

    await expect(app.serve(withUpgrade(() => JSON.parse('{')))).rejects.toThrow('Cannot serve account');
    expect(await old.get('a').balance()).toBe(105);

    const accounts = await app.serve(withUpgrade(({ balance }) => ({ cents: balance * 100 })));
    expect(await accounts.get('a').cents()).toBe(10_500);
  }));

test('a loop runs in virtual time', () =>
  simulateApp(async (app) => {
    let passes = 0;
    await app.run(
      'count',
      loop('count', { everyMs: 10_000, initial: 0, measure: () => ++passes, decide: () => 0, act() {} }),
    );
    await app.advance(65_000);
    expect(passes).toBe(7);
  }));

test('correct components pass under faults, each effect once', () =>
  simulateApp(
    async (app) => {
      const accounts = await app.serve(Account);
      const bookings = await app.serve(Booking);
      const heard = [];
      await bookings.subscribe('a', { changed: (atMs) => heard.push(atMs) });
      await bookings.get('a').reserve();

      const names = ['a', 'b', 'c'];
      for (const to of names) await Promise.all(names.map((from) => accounts.get(from).pay(to, 10)));
      await app.advance(30 * dayMs);

      expect(await Promise.all(names.map((name) => accounts.get(name).balance()))).toEqual([100, 100, 100]);
      expect([must(await app.store.get('payments')).value, heard.length]).toEqual([9, 1]);
    },
    { seeds: Number(process.env.SEEDS ?? 6) },
  ));

test('a double charge is found, and its seed repeats it line by line', async () => {
  const chargesOnce = async (app) => {
    const charges = [];
    const orders = await app.serve(orderCharging((name) => delay(20).then(() => charges.push(name))));
    for (const name of ['a', 'b', 'c']) await orders.get(name).pay(randomUUID(), Math.random());
    expect(charges).toEqual(['a', 'b', 'c']);
  };

  const { message } = await simulateApp(chargesOnce, { seeds: 100 }).catch((error) => error);
  expect(message).toMatch(/^Seed \d+ fails.*order "[abc]": pay\(.*\) \[call, again\]/s);

  const seed = Number(/\d+/.exec(message));
  await expect(simulateApp(chargesOnce, { seed })).rejects.toThrow(
    new Error(message, { cause: expect.anything() }).message,
  );
});

test('real I/O in a handler gets a clear message', async () => {
  const running = simulateApp(async (app) => {
    const orders = await app.serve(orderCharging(() => readFile(import.meta.filename)));
    await orders
      .get('a')
      .pay()
      .catch(() => undefined);
  });

  await expect(running).rejects.toThrow('The handler pay of order "a" waits for real I/O');
});

test('streams in a handler take no time, and dates keep their class', () =>
  simulateApp(async (app) => {
    const orders = await app.serve(orderCharging(() => Readable.from(Array(50).fill('x')).toArray()));
    const before = Date();
    const beforeMs = Date.now();
    await orders.get('a').pay();

    expect([Date.now(), before]).toEqual([beforeMs, new Date(beforeMs).toString()]);
    expect(Temporal.Now.instant().epochMilliseconds).toBe(beforeMs);
    expect(Temporal.Now.plainDateISO('UTC').toString()).toBe(new Date(beforeMs).toISOString().slice(0, 10));
    expect(new Date().constructor).toBe(Date);
  }));

test('an error that no caller gets fails the test, unless onError takes it', async () => {
  let failures = 0;
  const Flaky = callable('flaky', {
    state: {},
    calls: { start: ({ setTimer }) => setTimer('work', { afterMs: 0 }) },
    timers: { work: () => void (++failures < 3 && JSON.parse('{')) },
  });
  const run = async (app) => {
    failures = 0;
    await (await app.serve(Flaky)).get('a').start();
    await app.advance(3_000);
  };

  await expect(simulateApp(run)).rejects.toThrow(/flaky "a", work fails.*No caller gets this error/s);
  await simulateApp(run, { onError() {} });
  expect(failures).toBe(3);
});

test('only the simulation has virtual time, and its test may read files', async () => {
  const realMs = Date.now();
  const { setTimeout: before } = globalThis;
  const simulated = simulateApp(
    async () => {
      await readFile(import.meta.filename);
      await delay(dayMs);
      expect(new Date().toISOString()).toBe('2001-02-04T00:00:00.000Z');
    },
    { startAt: new Date('2001-02-03Z') },
  );

  expect(Date.now() - realMs).toBeGreaterThanOrEqual(0);
  await simulated;
  expect(globalThis.setTimeout).toBe(before);
  await expect(simulateApp(() => {}, { seeds: 0 })).rejects.toThrow('seeds must be a whole number from 1');
});

test('fake timers inside a simulation get a message, and the real ones return with them', async () => {
  const running = simulateApp(async (app) => {
    const bookings = await app.serve(Booking);
    vi.useFakeTimers();
    await bookings.get('a').reserve();
  });

  await expect(running).rejects.toThrow('A simulation has its own clock');
  vi.useRealTimers();
  await delay(1);
  expect(Math.abs(Date.now() - performance.timeOrigin - performance.now())).toBeLessThan(dayMs);
});

test('a message to a type that is never served fails the test', async () => {
  const Shop = callable('shop', { state: {}, calls: { refund: ({ send }) => void send(Account, 'ann').credit(1) } });
  const refund = async (app) => (await app.serve(Shop)).get('one').refund();

  await expect(simulateApp(refund)).rejects.toThrow('A message to account "ann" was never delivered');
  await simulateApp((app) => refund(app).then(() => app.serve(Account)));
});
