import { expect, test } from 'vitest';
import { stateOfData } from './dataState.ts';

test.each([
  [{}, 'good', 'ok'],
  [{ restore: { state: 'running', peer: 'b' } }, 'warn', 'a restore on peer b is replacing it'],
  [{ restore: { state: 'done', peer: 'b' } }, 'good', 'ok'],
  [{ problem: 'its backups fail' }, 'warn', 'its backups fail'],
  [{ state: 'unavailable' }, 'bad', 'unavailable'],
])('data with %j is %s', (changes, severity, text) => {
  expect(stateOfData({ state: 'ok', problem: '', ...changes })).toEqual({ severity, text });
});
