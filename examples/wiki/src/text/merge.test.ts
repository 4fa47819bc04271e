import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { merge } from './merge.ts';

const runs = { seed: 41, numRuns: 2_000 };
/** Few distinct pieces, so that texts share and repeat paragraphs. */
const anyText = fc
  .array(fc.constantFrom('a', 'b', 'c', ' ', '\n', '\n\n', '\n\n'), { maxLength: 20 })
  .map((all) => all.join(''));
const change = fc.constantFrom('keep', 'keep', 'edit', 'delete', 'split');
type Change = 'keep' | 'edit' | 'delete' | 'split';

/** The paragraphs of the base are `p0`, `p1` and so on. */
function changed(changes: readonly Change[], sideOf: (i: number) => string): string {
  const paragraphs = changes.flatMap((one, i) => {
    const edited = `${sideOf(i)}${i}.`;
    return { keep: [`p${i}`], edit: [edited], delete: [], split: [edited, `more ${edited}`] }[one];
  });
  return paragraphs.join('\n\n');
}

test('a change of one side, or the same change of both, is the result', async () => {
  const property = fc.property(anyText, anyText, (base, text) => {
    for (const [theirs, mine] of [
      [base, text],
      [text, base],
      [text, text],
    ] as const)
      assert.deepEqual(merge(base, theirs, mine), { text, conflicts: [] });
  });
  await fc.assert(property, runs);
});

test('changes of different paragraphs are all applied, also of adjacent ones', async () => {
  const property = fc.property(fc.array(fc.tuple(change, fc.constantFrom('theirs', 'mine'))), (plan) => {
    const textOf = (...sides: string[]) =>
      changed(
        plan.map(([one, side]) => (sides.includes(side) ? one : 'keep')),
        (i) => plan[i]![1],
      );
    assert.deepEqual(merge(textOf(), textOf('theirs'), textOf('mine')), {
      text: textOf('theirs', 'mine'),
      conflicts: [],
    });
  });
  await fc.assert(property, runs);
});

test('no new text is lost, and two edits of one paragraph conflict', async () => {
  const property = fc.property(fc.array(fc.tuple(change, change)), (plan) => {
    const base = changed(
      plan.map(() => 'keep'),
      String,
    );
    const theirs = changed(
      plan.map(([one]) => one),
      () => 'theirs',
    );
    const mine = changed(
      plan.map(([, one]) => one),
      () => 'mine',
    );
    const { text, conflicts } = merge(base, theirs, mine);
    for (const added of `${theirs}\n${mine}`.match(/(more )?(theirs|mine)\d+\./g) ?? [])
      assert.ok(text.includes(added), added);
    plan.forEach(([a, b], i) => {
      if (a !== 'edit' || b !== 'edit') return;
      assert.ok(conflicts.some((one) => one.theirs.includes(`theirs${i}.`) && one.mine.includes(`mine${i}.`)));
    });
  });
  await fc.assert(property, runs);
});

test('a new last paragraph does not conflict with an edit of the one before it', () => {
  assert.deepEqual(merge('a\n\nb\n', 'a\n\nb\n\nc\n', 'a\n\nB\n'), { text: 'a\n\nB\n\nc\n', conflicts: [] });
});

test('two authors of a new page conflict', () => {
  assert.deepEqual(merge('', 'one', 'two').conflicts, [{ theirs: 'one', mine: 'two' }]);
});
