import { expect, test } from 'vitest';
import { LoadModel, type Work } from '../../../../test/fixtures/rigs/loadModel.ts';
import { FairShares } from './fairShares.ts';
import { firstShare, waitingRequestsMax } from './limits.ts';

const capacity = 100;

/** Twenty visitors have used a fifth of an instance for ten seconds. */
function visited() {
  const model = new LoadModel(1, 4);
  const work: Work = () => ({ workMs: 20 + 40 * model.random.fraction() });

  for (let i = 0; i < 20; i++) model.atRate(`visitor ${i}`, capacity / 100, work);
  model.run(10_000);

  return { model, work, usualMs: model.summary('visitor').p99Ms };
}

function randomPath({ random }: LoadModel): string {
  return `/${random.fraction().toString(36).replace(/\d/g, '')}`;
}

test.each<[string, (model: LoadModel, work: Work) => void]>([
  ['at ten times the capacity', (model, work) => model.atRate('flood', 10 * capacity, work)],
  ['on 500 connections', (model, work) => model.inParallel('flood', 500, work)],
  [
    'for random paths',
    (model, work) => model.atRate('flood', 10 * capacity, () => ({ ...work(), path: randomPath(model) })),
  ],
])('a flood %s gets what the visitors leave (LOAD-2)', (_name, flood) => {
  const { model, work, usualMs } = visited();
  flood(model, work);
  model.run(12_000);

  expect(model.summary('visitor').refused).toBe(0);
  expect(model.summary('visitor', 12_000).p99Ms).toBeLessThan(3 * usualMs);
  expect(model.summary('flood').refused).toBeGreaterThan(0);
  expect(model.summary('flood').served).toBeGreaterThan(0.6 * capacity * 12);
});

test('a steady flood is refused without a break, which would let its connections pile up', () => {
  for (let seed = 1; seed <= 4; seed++) {
    const model = new LoadModel(seed, 4);
    const work: Work = () => ({ workMs: 10 + 40 * model.random.fraction() });
    model.atRate('visitor', 30, work);
    model.run(5_000);
    model.atRate('flood', 1_330, work);
    model.run(60_000);

    const times = model.results.filter(({ isRefused, atMs }) => isRefused && atMs > 10_000).map(({ atMs }) => atMs);
    const gaps = times.sort((a, b) => a - b).map((atMs, i) => atMs - (times[i - 1] ?? atMs));
    expect(
      gaps.filter((ms) => ms > 500),
      `seed ${seed}`,
    ).toEqual([]);
  }
});

test('a false suspicion does not keep limiting a client of a fast service', () => {
  const model = new LoadModel(1, 1);
  const isDisturbed = () => model.nowMs > 1_000 && model.nowMs < 1_300;
  model.inParallel('proxy', 32, () => ({ workMs: isDisturbed() ? 2 : 0.2 }));
  model.run(1_300);
  expect(model.longestWaitMs).toBeGreaterThan(0);
  model.run(3_000);

  model.longestWaitMs = 0;
  model.run(1_000);
  expect(model.longestWaitMs).toBe(0);
});

test('a stall at the start of a flood does not make its queue look usual', () => {
  const { model, work, usualMs } = visited();
  model.inParallel('flood', 200, work);
  model.run(10);
  model.stall(1_500);
  model.run(12_000);

  expect(model.summary('visitor', 16_000).p99Ms).toBeLessThan(3 * usualMs);
});

test.each([600, 1_500, 4_000])('neither does a stall of the instance for %i ms', (stallMs) => {
  const { model, work, usualMs } = visited();
  model.stallInstance(stallMs);
  model.inParallel('flood', 100, work);
  model.run(20_000);

  expect(model.summary('visitor', 20_000).p99Ms).toBeLessThan(3 * usualMs);
});

test('a busy client is paced again only after a pause', () => {
  const shares = new FairShares();
  const burstAt = (nowMs) => Array.from({ length: 2 * firstShare }, () => shares.enter('proxy', 'GET', '/', nowMs));
  const states = [0, 300, 3_000].map((nowMs) => {
    const tickets = burstAt(nowMs);
    const { state } = tickets.at(-1);

    shares.tick(nowMs + 200);
    for (const ticket of tickets) shares.answer(ticket, nowMs + 200);
    return state;
  });
  expect(states).toEqual(['waiting', 'sent', 'waiting']);
});

test('a flood that aborts its requests gets no larger share', () => {
  const { model, work, usualMs } = visited();
  model.atRate('flood', 10 * capacity, () => ({ ...work(), timeoutMs: 500 }));
  model.run(12_000);

  expect(model.summary('visitor', 12_000).p99Ms).toBeLessThan(3 * usualMs);
});

test('two floods of different sizes get the same share, and the limit ends with them', () => {
  const { model, work } = visited();
  model.atRate('small', 2 * capacity, work, 25_000);
  model.atRate('large', 6 * capacity, work, 25_000);
  model.run(20_000);
  expect(model.summary('small').served / model.summary('large').served).toBeCloseTo(1, 0);

  model.longestWaitMs = 0;
  model.inParallel('large', firstShare, () => ({ idleMs: 40 }));
  model.run(1_000);
  expect(model.longestWaitMs).toBe(0);
});

test.each<[string, (model: LoadModel) => ReturnType<Work>, number]>([
  ['varying latencies', (model) => ({ idleMs: model.exponential(100) }), 500],
  ['long polls', (model) => ({ idleMs: model.exponential(10_000) }), 500],
  ['polls that end together', (model) => ({ idleMs: 5_000 - (model.nowMs % 5_000) }), 500],
  ['a slow path', ({ random }) => (random.chance(0.1) ? { idleMs: 1_500, path: '/report' } : { idleMs: 5 }), 500],
  ['a dependency that slows down', ({ nowMs }) => ({ idleMs: nowMs < 5_000 ? 100 : 400 }), 3_000],
])('an office with %s is never refused (LOAD-1)', (_name, needOf, waitMsMax) => {
  for (let seed = 1; seed <= 4; seed++) {
    const model = new LoadModel(seed, 1);
    model.atRate('office', 200, () => needOf(model));
    model.run(12_000);

    expect(model.summary('office').refused).toBe(0);
    expect(model.longestWaitMs).toBeLessThan(waitMsMax);
  }
});

test.for([
  ['fast or slow', 40, ({ random }) => (random.chance(0.3) ? 1_000 : 20)],
  ['spread widely', 200, (model) => model.exponential(300)],
])('an office is not held up because its requests to one path are %s', ([, perSecond, latencyOf]) => {
  for (let seed = 1; seed <= 24; seed++) {
    const model = new LoadModel(seed, 1);
    model.atRate('office', perSecond, () => ({ idleMs: latencyOf(model) }));
    model.run(1_200_000 / perSecond);

    // A false suspicion, as with seed 7, is refuted after about two latencies.
    expect(model.longestWaitMs, `seed ${seed}`).toBeLessThan(2_500);
  }
});

test.each([true, false])('a peak is refused only if no instance can be added (can grow: %s)', (canGrow) => {
  const { model, work } = visited();
  model.shares.protection = { mode: 'act', canGrow };
  model.atRate('proxy', 0.9 * capacity, work, 22_000);
  model.run(20_000);

  expect(model.summary('proxy').refused === 0).toBe(canGrow);
});

test('a loop that advises names the client, and holds nothing back', () => {
  const { model, work } = visited();
  const named = new Set<string>();
  model.shares.protection = { mode: 'advise', canGrow: false };
  model.shares.onAdvice = (client) => named.add(client);

  model.inParallel('flood', 200, work);
  model.run(2_000);
  expect([...named]).toEqual(['flood']);
  expect(model.longestWaitMs).toBe(0);
});

test('the waiting requests are bounded, and leave room for other clients (LOAD-3)', () => {
  const shares = new FairShares();
  for (let i = 0; i < firstShare + waitingRequestsMax; i++) shares.enter('flood', 'GET', '/', 0);

  expect(shares.enter('flood', 'GET', '/', 0).state).toBe('refused');
  expect(shares.enter('visitor', 'GET', '/', 0).state).toBe('sent');
});
