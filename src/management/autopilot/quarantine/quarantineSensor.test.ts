import { expect, test } from 'vitest';
import { levelFor } from '../../../foundation/base/index.ts';
import type { View } from '../../../foundation/membership/index.ts';
import { QuarantineSensor } from './quarantineSensor.ts';
import { type Quarantine, quarantinesAfter } from './quarantines.ts';
import { Symptoms } from './symptoms.ts';

/** The view of peer a. Each letter is a peer. */
function viewWith(suspected = ''): View {
  const statusOf = (id: string) => (suspected.includes(id) ? 'suspected' : 'alive');
  const peers = [...'abcde'].map((id) => ({ id, name: id, address: id, generation: 1, status: statusOf(id) }));
  return { self: 'a', peers } as unknown as View;
}

class Observer {
  nowMs = 0;
  level = levelFor.quarantine;
  readonly receivers: string[] = [];
  readonly symptoms = new Symptoms();
  readonly sensor = new QuarantineSensor({
    symptoms: this.symptoms,
    level: () => this.level,
    nowMs: () => this.nowMs,
    view: viewWith,
    send: (to) => this.receivers.push(to),
  });

  harmful(all: readonly Quarantine[] = []): string {
    return [...this.sensor.sense(viewWith(), [], all)!.harmful.keys()].join('');
  }

  miss(peers: string, { times = 5, forMs = 5_000, isBusy = false } = {}): void {
    this.symptoms.onView(viewWith(), this.nowMs);

    for (let i = 0; i < times; i++) {
      this.symptoms.onView(viewWith(peers), this.nowMs);
      this.symptoms.onView(viewWith(), this.nowMs + forMs, { isBehind: () => isBusy });
      this.nowMs += 40_000;
    }
  }
}

test.each([
  ['four absences', 'b', { times: 4 }],
  ['brief suspicions', 'b', { forMs: 1_000 }],
  ['absences of an overloaded peer', 'b', { isBusy: true }],
  ['partitions', 'bc', {}],
  ['failing links of the observer', 'bcde', {}],
])('QUAR-3: %s are no flapping', (_, peers, absences) => {
  const observer = new Observer();
  observer.miss(peers, absences);
  expect(observer.harmful()).toBe('');
});

test('QUAR-4: a readmission erases the evidence', () => {
  const observer = new Observer();
  const active = quarantinesAfter({ kind: 'quarantine', peer: 'b', cause: '', peersMax: 1 }, 0);

  observer.miss('b');
  expect(observer.harmful(active)).toBe('b');
  expect(observer.harmful([])).toBe('');
});

test('a disk is harmful from its second separate damage, for five minutes', () => {
  const observer = new Observer();
  const verdicts = [0, 10_000, 86_400_000].map((nowMs) => {
    observer.nowMs = nowMs;
    observer.sensor.onNotice('b', { kind: 'notice', event: 'damage' });
    return observer.harmful();
  });
  expect(verdicts).toEqual(['', '', 'b']);

  observer.nowMs += 300_000;
  expect(observer.harmful()).toBe('');
});

test('below its feature level the sensor sends nothing, and gives the loop no input', () => {
  const observer = new Observer();
  observer.level = levelFor.quarantine - 1;
  observer.sensor.announce('stopping');

  expect(observer.receivers).toEqual([]);
  expect(observer.sensor.sense(viewWith(), [])).toBeUndefined();
});
