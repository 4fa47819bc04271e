import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { shellWord, success } from '../../../../foundation/base/index.ts';
import { splitCommand } from './commandWords.ts';

test.each([
  [`a  'b c'"d\\"" e\\ f ""`, ['a', 'b cd"', 'e f', ''], ''],
  ['echo $(id -u) && b', ['echo', '$(id -u)'], '&& b'],
  [`"a\\n" '\\n'`, ['a\n', '\\n'], ''],
  ['a 2>log', ['a'], '>log'],
])('%s', (line, words, rest) => expect(splitCommand(line)).toEqual(success({ words, rest })));

test.each(['a "b', "a 'b", 'a \\', 'a (b)'])('%s is invalid', (line) => expect(splitCommand(line).ok).toBe(false));

test('quoted words are read back', async () => {
  const property = fc.property(fc.array(fc.string()), (words) => {
    expect(splitCommand(words.map(shellWord).join(' '))).toEqual(success({ words, rest: '' }));
  });
  await fc.assert(property, { seed: 1, numRuns: 1_000 });
});
