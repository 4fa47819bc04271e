import { expect, test } from 'vitest';
import { dataIn, isSuperseded } from './committedProgram.ts';

test.for([
  ['start --data a', 'a'],
  ['status --unknown --data=a', 'a'],
  ['run --data a shop -- curl --data b', 'a'],
])('the folder of "%s" is %s', ([line, data]) => {
  expect(dataIn(line.split(' '))).toBe(data);
});

test.for([
  ['0.5.0', '0.9.0', '0.5.0', false],
  ['0.5.0', '0.9.0', '0.8.0', false],
  ['0.5.0', '0.9.0', '0.10.0', true],
  ['0.5.1', '0.5.0', '0.5.1', false],
])('after an upgrade from %s to %s, the global version %s takes over: %s', ([globalVersion, version, now, wins]) => {
  expect(isSuperseded({ globalVersion, version }, now)).toBe(wins);
});
