import { expect, test } from 'vitest';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { bytesOfText, type Key } from '../../../foundation/base/index.ts';
import type { SimpleCommand } from '../../command/index.ts';

function put(key: Key, afterMs: number): SimpleCommand {
  const expiry = { kind: 'after', afterMs } as const;
  return { kind: 'put', key, value: bytesOfText('soon gone'), when: { kind: 'always' }, expiry, returnPrevious: false };
}

test('expired keys are removed as fast as new ones are added', () => {
  const cell = new LoggedState();
  for (let round = 0; round < 10; round++) {
    const puts = Array.from({ length: 1000 }, (_, i) => put(`${round}/${i}`, 10));
    cell.run({ kind: 'transaction', checks: [], ranges: [], commands: puts });
    cell.timeMs += 20;
  }
  expect(cell.state.size.keys).toBe(1000);
});
