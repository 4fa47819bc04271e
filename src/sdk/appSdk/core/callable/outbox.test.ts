import { expect, test } from 'vitest';
import { Outbox } from './outbox.ts';

test('a receiver without an instance is a problem only after the time of a failover', () => {
  const steps = [];
  const problemsMs = [];
  let nowMs = 0;

  const after = (delayMs, run) => steps.push({ delayMs, run });
  const host = { after, soon: (run) => after(0, run), call: (_, done) => done({ kind: 'rows', rows: [] }) };
  const directory = { view: { ownerOf: () => undefined } };
  const outbox = new Outbox({ host, directory }, { messages: 'm' }, () => problemsMs.push(nowMs));
  outbox.add('lane', { type: 'account', name: 'a' });

  while (nowMs < 60_000) {
    const { delayMs, run } = steps.shift();
    nowMs += delayMs;
    run();
  }

  expect(problemsMs[0]).toBeGreaterThanOrEqual(30_000);
});
