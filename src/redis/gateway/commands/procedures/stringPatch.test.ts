import { expect, test } from 'vitest';
import type { SimpleCommand } from '../../../../store/command/index.ts';
import type { ProcedureStore } from '../../plan.ts';
import { StringPatch } from './stringPatch.ts';

test('only changed bytes are written, near ones together and the last ones first', () => {
  const patch = new StringPatch(new Uint8Array(1_000_000).fill(7));
  for (const [at, byte] of [
    [10, 1],
    [12, 2],
    [5_000, 7],
    [1_000_003, 0],
  ] as const)
    patch.set(at, byte);
  const written: SimpleCommand[] = [];
  const execute: ProcedureStore['execute'] = (command) => ({ kind: 'integer', value: written.push(command) });
  patch.write({ execute } as ProcedureStore, 'k');
  expect(written).toEqual([
    { kind: 'overwrite', key: 'k', offset: 1_000_003, value: Uint8Array.of(0) },
    { kind: 'overwrite', key: 'k', offset: 10, value: Uint8Array.of(1, 7, 2) },
  ]);
});
