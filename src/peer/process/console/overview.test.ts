import { expect, test } from 'vitest';
import { observed } from '../../../../test/fixtures/rigs/observedSystem.ts';
import { overviewOf } from './overview.ts';

test('a problem has the severity of its worst consequence', () => {
  const { findings } = overviewOf(
    observed({ peer: { status: 'dead' }, database: { state: 'unavailable', primary: 'b' } }),
  );

  expect(findings).toMatchObject([
    {
      severity: 'bad',
      text: expect.stringContaining('Peer b is dead.'),
      consequences: [{ severity: 'bad', text: expect.stringContaining('shop.db is unavailable') }],
    },
  ]);
});
