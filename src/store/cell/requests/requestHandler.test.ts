import { expect, test } from 'vitest';
import { answerOf, ask, servingSystem } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { bytesOfText } from '../../../foundation/base/index.ts';
import type { SimpleCommand } from '../../command/index.ts';

test('many keys that expire together are removed soon after', () => {
  const subject = servingSystem(1);
  const keys = 20_000;
  const ttlMs = 10_000;
  const put = (i: number): SimpleCommand => ({
    kind: 'put',
    key: `k${i}`,
    value: bytesOfText('v'),
    when: { kind: 'always' },
    expiry: { kind: 'after', afterMs: ttlMs },
    returnPrevious: false,
  });
  for (let i = 0; i < keys; i += 2_000) {
    const commands = Array.from({ length: 2_000 }, (_, at) => put(i + at));
    ask(subject, { kind: 'transaction', checks: [], ranges: [], commands });
  }
  const left = () => answerOf(ask(subject, { kind: 'count' }));
  expect(left()).toMatchObject({ value: keys });
  subject.universe.runFor(ttlMs + 2_000);
  expect(left()).toMatchObject({ value: 0 });
});
