import { expect, test } from 'vitest';
import { success } from '../../../foundation/base/index.ts';
import { Recovery } from './recovery.ts';

test.each([
  [true, true, 'serving'],
  [true, false, 'interrupted'],
  [undefined, false, 'serving'],
])('with all data and isRehearsal %s, a repetition with %s finds the phase %s', async (stored, isRehearsal, phase) => {
  const record = { recovery: { id: 'a', hasData: true }, isRehearsal: stored };
  const recovery = new Recovery({
    repository: { read: async () => success(record) },
    records: { list: async () => success(new Map()) },
  });

  expect(await recovery.check({ id: 'a', isRehearsal })).toEqual(success(phase));
});
