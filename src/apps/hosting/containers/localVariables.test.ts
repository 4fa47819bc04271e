import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { withVariables } from './localVariables.ts';

test('after any changes a value has the last text of each variable', async () => {
  const change = fc.tuple(fc.constantFrom('A', 'B'), fc.string({ unit: 'grapheme' }));
  const spans = ['A', 'B', 'A'].map((name, at) => ({ name, start: 1 + 2 * at, length: 1 }));

  const property = fc.property(fc.array(change), (changes) => {
    const first = { text: '<a:b@a>', spans };
    const last = changes.reduce((value, one) => withVariables(value.text, value.spans, new Map([one])), first);
    const { A, B } = { A: 'a', B: 'b', ...Object.fromEntries(changes) };

    expect(last.text).toBe(`<${A}:${B}@${A}>`);
  });
  await fc.assert(property, { seed: 1 });
});
