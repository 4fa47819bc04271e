import { expect, test } from 'vitest';
import { Protection } from '../../../management/autopilot/index.ts';
import { admissionPolicy } from '../limits.ts';
import { Admission } from './admission.ts';
import { AdmissionQueue } from './admissionQueue.ts';

const clients = 16;

interface Outcome {
  done: number;
  refused: number;
  /** After the first seconds: when the last command was refused, and how long refused commands had waited at most. */
  refusedMs: number;
  slowestRefusalMs: number;
  slowestMs: number;
  /** The lowest number of executed commands in a second, without the first second. */
  leastDone: number;
  limit: number;
}

/**
 * Simulates six seconds of a store with a fixed capacity per millisecond that serves in order of arrival, and of
 * clients with a fixed load.
 */
function live(donePerMs: number, requestsPerMs: (nowMs: number) => number): Outcome {
  const admission = new Admission(admissionPolicy, 0);
  const waiting = new Queue<number>();
  const underWay = new Queue<{ sentMs: number; calledMs: number }>();
  const outcome = { done: 0, refused: 0, refusedMs: 0, slowestRefusalMs: 0, slowestMs: 0 };
  const doneIn = [0, 0, 0, 0, 0, 0];
  let owed = 0;
  const refuse = (now: number): void => {
    const waitedMs = now - waiting.take();
    outcome.refused++;
    outcome.refusedMs = now;
    if (now > 3_000) outcome.slowestRefusalMs = Math.max(outcome.slowestRefusalMs, waitedMs);
  };
  for (let now = 0; now < 6_000; now++) {
    for (let i = 0; i < donePerMs && underWay.length > 0; i++) {
      const { sentMs, calledMs } = underWay.take();
      admission.leave(now, now - calledMs, waiting.length);
      outcome.done++;
      doneIn[Math.floor(now / 1_000)]!++;
      if (now > 3_000) outcome.slowestMs = Math.max(outcome.slowestMs, now - sentMs);
    }
    for (owed += requestsPerMs(now); owed >= 1; owed--) {
      if (waiting.length === 0 && !admission.hasRoom) admission.begins(now);
      waiting.push(now);
    }
    while (waiting.length > 0) {
      if (
        now - waiting.first > admission.waitMs(now, clients) ||
        waiting.length > clients * admission.share(now, clients)
      )
        refuse(now);
      else if (admission.hasRoom) {
        admission.enter();
        underWay.push({ sentMs: waiting.take(), calledMs: now });
      } else break;
    }
  }
  return { ...outcome, leastDone: Math.min(...doneIn.slice(1)), limit: admission.limit };
}

/** First in, first out, without a limit. */
class Queue<T> {
  readonly #items: T[] = [];
  #taken = 0;

  get length(): number {
    return this.#items.length - this.#taken;
  }

  get first(): T {
    return this.#items[this.#taken]!;
  }

  push(item: T): void {
    this.#items.push(item);
  }

  take(): T {
    return this.#items[this.#taken++]!;
  }
}

test('no command is refused if the load is below the capacity', () => {
  expect(live(10, () => 9)).toMatchObject({ refused: 0, limit: admissionPolicy.callsInitial });
});

test('at four times the capacity the store stays fully used, and the excess is refused quickly', () => {
  const { done, refused, leastDone, slowestMs, slowestRefusalMs, limit } = live(10, () => 40);
  expect(done).toBeGreaterThan(10 * 5_990);
  expect(leastDone).toBe(10_000);
  expect(refused).toBeGreaterThan(2.5 * done);
  expect(slowestMs).toBeLessThan(500);
  expect(slowestRefusalMs).toBeLessThanOrEqual(admissionPolicy.queueMs);
  expect(limit).toBeLessThan(10 * admissionPolicy.targetMs * 1.3);
});

test('after an overload nothing is refused', () => {
  const { refused, refusedMs } = live(10, (now) => (now < 3_000 ? 40 : 9));
  expect(refused).toBeGreaterThan(0);
  expect(refusedMs).toBeLessThan(3_010);
});

test('the limit rises if responses are slow although no command waits', () => {
  const admission = new Admission(admissionPolicy, 0);
  for (let now = 0; now < 6_000; now++) {
    for (let i = 0; i < 5; i++) admission.enter();
    if (now >= 300) for (let i = 0; i < 5; i++) admission.leave(now, 300, 0);
  }
  expect(admission.limit).toBe(admissionPolicy.callsInitial);
});

test('in a burst that the store can work off, commands wait and none is refused', () => {
  const burst = live(10, (now) => (now === 1_000 ? 3_000 : 5));
  expect(burst.refused).toBe(0);
});

test('the limit grows if commands wait and responses are fast', () => {
  const { limit } = live(40, (now) => (now === 0 ? 3_000 : 39));
  expect(limit).toBeGreaterThan(admissionPolicy.callsInitial);
});

/**
 * Returns the order of admission, as letters, when each client sends a number of commands. Clients of one user have the
 * same letter.
 */
function turns(clients: readonly (readonly [user: string, commands: number])[], protection?: Protection): string {
  const admission = new Admission({ ...admissionPolicy, callsInitial: 1, callsMin: 1 }, 0);
  const admissionQueue = new AdmissionQueue(admission, protection);
  let done = '';
  const all = clients.map(([user, wanted]) => {
    let commands = wanted;
    const client = {
      user,
      proceed: (): void => {
        while (commands > 0 && admissionQueue.admits(client, 0)) {
          commands--;
          admission.enter();
          done += user;
        }
      },
    };
    return client;
  });
  for (const one of all) one.proceed();
  for (let i = 0; i < 8; i++) {
    admission.leave(0, 1, admissionQueue.waiting);
    admissionQueue.admitNext();
  }
  return done;
}

test('clients take turns: one that sends a thousand times as much does not block others', () => {
  expect(
    turns([
      ['g', 1_000],
      ['m', 2],
      ['s', 1],
    ]),
  ).toBe('ggmsgmggg');
});

test('users take turns, however many clients one of them has', () => {
  const crowd = Array.from({ length: 9 }, () => ['c', 9] as const);
  expect(turns([...crowd, ['s', 3]])).toBe('ccscscscc');
  const protection = new Protection();
  expect(turns([...crowd, ['s', 3]], protection)).toBe('ccscscscc');
  expect(protection.take().admitted).toEqual(
    new Map([
      ['c', 5],
      ['s', 3],
    ]),
  );
  protection.allow('turns', false);
  expect(turns([...crowd, ['s', 3]], protection)).toBe('ccccccccc');
});
