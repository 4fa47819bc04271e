import { expect, test } from 'vitest';
import { loop } from './loop.ts';

const valid = { everyMs: 1_000, initial: 0, measure: () => 1, decide: () => 1, act: () => {} };

test.each([
  [{ everyMs: 999 }, 'everyMs must be a whole number from 1000 to 86400000, not 999'],
  [{ everyMs: '5s' }, 'everyMs must be a whole number from 1000 to 86400000, not "5s"'],
  [{ initial: undefined }, 'initial must be a finite number, or a string of up to 128 characters, not undefined'],
  [{ safe: true }, 'safe must be'],
  [{ decide: undefined }, 'decide must be a function'],
  [{ effect: {} }, 'effect must be a function, not an object'],
  [{ interval: 5 }, 'interval is not a field. Use everyMs'],
  [{ damping: { samples: 0 } }, 'damping.samples must be'],
  [{ damping: { cooldown: 5 } }, 'damping.cooldown is not a field'],
  [{ attributes: { dry: 30 } }, 'attributes.dry must be the result of attribute(type, initial), not 30'],
  [{ attributes: { 'a/b': 30 } }, 'the name of attributes.a/b must have'],
])('%j is refused with the name of the field', (fields, problem) => {
  expect(() => loop('water', { ...valid, ...fields })).toThrow(`Invalid loop water: ${problem}`);
});

test('the name and the definition itself are checked too', () => {
  expect(() => loop('a b', valid)).toThrow('its name must have');
  expect(() => loop('water', undefined)).toThrow('the definition must be an object');
});
