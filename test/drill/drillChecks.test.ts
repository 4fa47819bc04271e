import { describe, expect, test } from 'vitest';
import { accountNames, type Ledger, openingBalance } from './bank/ledger.ts';
import { falseAlerts } from './checks/falseAlerts.ts';
import { ledgerErrors } from './checks/ledgerErrors.ts';
import { lostWrites } from './checks/lostWrites.ts';
import { failingClients, openConditions } from './checks/recovery.ts';
import { unnamedOutages } from './checks/unnamedOutages.ts';
import { type Alert, History } from './history.ts';

const span = (from: number, to = from) => ({ startMs: from * 1_000, endMs: to * 1_000 });
const seconds = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, i) => from + i);

/** A history that is written in seconds. */
class Story extends History {
  requests(from: number, to: number, error?: string): this {
    for (const at of seconds(from, to))
      this.attempts.push({ ...span(at), workload: 'web', client: 'one', ...(error && { error }) });

    return this;
  }

  status(peer: string, from: number, to: number, ids?: string[]): this {
    for (const at of seconds(from, to)) this.statuses.push({ atMs: at * 1_000, peer, ...(ids && { ids }) });

    return this;
  }

  alert(at: number, id: string, status: Alert['status'] = 'firing'): this {
    this.alerts.push({ atMs: at * 1_000, id, status, peer: 'a', text: '' });

    return this;
  }

  fault(machine: string, from: number, to: number): this {
    this.faults.push({ ...span(from, to), machines: [machine] });

    return this;
  }
}

test('only a folder may lose writes, on the faulty machine and at the stated time', () => {
  const history = new History();
  history.folderLosses.push({ ...span(8, 10), machines: ['a'] });
  history.writes.push(
    { ...span(1), workload: 'web', name: 'stored', machine: 'a' },
    { ...span(7), workload: 'web', name: 'early', machine: 'a' },
    { ...span(9), workload: 'web', name: 'last', machine: 'a' },
    { ...span(9), workload: 'web', name: 'elsewhere', machine: 'b' },
  );
  const lost = (isUnsynced: boolean) =>
    lostWrites(history, { name: 'web', isUnsynced }, new Set(['stored'])).map(({ name }) => name);

  expect(lost(true)).toEqual(['early', 'elsewhere']);
  expect(lost(false)).toEqual(['early', 'last', 'elsewhere']);
});

describe('the accounts', () => {
  const ledgerOf = (...names: string[]): Ledger => ({
    balance: openingBalance,
    paid: names,
    received: names,
    settled: names,
  });

  function judge(change: Partial<Ledger>): string[] {
    const history = new History();
    history.writes.push({ ...span(1), workload: 'payments', name: 'rent', machine: 'a' });
    const others = accountNames.slice(1).map(() => ledgerOf());

    return ledgerErrors(history, [{ ...ledgerOf('rent'), ...change }, ...others]);
  }

  test('pass with whole payments, acknowledged or not', () => expect(judge(ledgerOf('rent', 'tip'))).toEqual([]));

  test.for<[string, Partial<Ledger>, string]>([
    ['money is missing', { balance: 999 }, 'the accounts have a total of 11999 instead of 12000'],
    ['an acknowledged call is lost', ledgerOf(), 'rent was paid 0 times'],
    ['a call is repeated', ledgerOf('rent', 'rent'), 'rent was paid 2 times'],
    ['a message is lost', { paid: ['rent', 'tip'] }, 'tip was received 0 times'],
    ['a message is repeated', { received: ['rent', 'rent'] }, 'rent was received 2 times'],
    ['a message has no call', { received: ['rent', 'tip'] }, 'tip was paid 0 times'],
    ['a timer is lost', { settled: [] }, 'rent was settled 0 times'],
    ['a timer is repeated', { settled: ['rent', 'rent'] }, 'rent was settled 2 times'],
  ])('fail if %s', ([, change, error]) => expect(judge(change)).toContain(error));
});

describe('an outage', () => {
  const id = 'service/shop.web';
  const outage = () => new Story().requests(0, 100, '503');
  const namedAs = (name: string) => outage().status('a', 30, 100, [name]).alert(50, name);
  const judge = (story: Story) => unnamedOutages(story, [{ name: 'web', namedBy: [id] }]).join();

  test.for<[string, Story]>([
    ['is short', new Story().requests(0, 59, '503').requests(70, 120, '503')],
    ['is named in time', namedAs(id)],
    ['is named by its faulty machine', namedAs('peer/b').fault('b', 0, 90)],
    ['is named by all peers that respond', namedAs(id).status('b', 0, 100)],
  ])('passes if it %s', ([, story]) => expect(judge(story)).toBe(''));

  test.for<[string, Story, RegExp]>([
    ['another service is named', namedAs('service/shop.files'), /by the status or an alert$/],
    ['a sound machine is named', namedAs('overload/c').fault('b', 0, 90), /by the status or an alert$/],
    ['the alert is late', outage().status('a', 0, 100, [id]).alert(61, id), /by an alert$/],
    ['the alert ends early', outage().status('a', 0, 100, [id]).alert(5, id).alert(30, id, 'resolved'), /by an alert$/],
    ['no peer responds', outage().status('a', 0, 100).alert(5, id), /by the status$/],
    ['one peer stays green', namedAs(id).status('b', 0, 100, []), /by the status of b$/],
    [
      'single requests succeed',
      new Story().requests(0, 40, '500').requests(41, 41).requests(42, 80, '500'),
      /0:00 to 1:20/,
    ],
  ])('is reported if %s', ([, story, message]) => expect(judge(story)).toMatch(message));

  test('of background work gets its usual time after a named failure, and no more', () => {
    const lateUntil = (to: number) => {
      const story = new Story().requests(120, to, 'no result').status('a', 10, 100, [id]).status('a', 101, to, []);
      story.alert(40, id).alert(100, id, 'resolved');

      return unnamedOutages(story, [{ name: 'web', namedBy: [id], ageMsMax: 120_000 }]).join();
    };

    expect(lateUntil(279)).toBe('');
    expect(lateUntil(280)).toMatch(/by the status or an alert$/);
  });
});

test('a client has recovered after five successes in a row since the fault', () => {
  const story = new Story().requests(0, 10);
  expect(failingClients(story, ['one'], 8_000)).toEqual(['one has only 3 successes']);

  story.requests(11, 11, '503').requests(12, 15);
  expect(failingClients(story, ['one'], 8_000)).toEqual(['one fails: 503']);

  story.requests(16, 16);
  expect(failingClients(story, ['one'], 8_000)).toEqual([]);
});

test('green needs a fresh status without conditions from each peer, and all alerts resolved', () => {
  const story = new Story().status('a', 0, 5, []).status('b', 0, 15, ['backup']).alert(3, 'majority');
  const open = () => openConditions(story, ['a', 'b'], span(10, 20));
  expect(open()).toEqual(['a has no status', 'the status of b has backup', 'the alert majority of a is not resolved']);

  story.status('a', 16, 16, []).status('b', 16, 16, []).alert(17, 'majority', 'resolved');
  expect(open()).toEqual([]);
});

test('an alert before the first fault is false, unless it reports a measured overload of the host', () => {
  const story = new Story().fault('a', 300, 310).alert(305, 'peer/a');
  story.hostOverloadsMs.push(10_000);
  story.alert(20, 'overload/a').alert(20, 'backup').alert(200, 'overload/b');

  expect(falseAlerts(story).map((text) => text.split(' ')[0])).toEqual(['backup', 'overload/b']);
});

test('a loss that may begin at any time still has its length', () => {
  const history = new History();
  history.folderLosses.push({ machines: ['a'], startMs: 0, endMs: 80_000, lengthMsMax: 12_000 });
  for (const atMs of [30_000, 41_000, 43_000])
    history.writes.push({ workload: 'uploads', name: `at ${atMs}`, machine: 'a', startMs: atMs, endMs: atMs });

  expect(lostWrites(history, { name: 'uploads', isUnsynced: true }, new Set())).toMatchObject([{ name: 'at 43000' }]);
});
