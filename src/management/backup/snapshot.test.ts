import { expect, test } from 'vitest';
import { snapshot } from '../../../test/fixtures/rigs/snapshots.ts';
import { labelIn, tagsOf } from './snapshot.ts';

test('a label is read from its tags, and only from all of them', () => {
  const { id: _id, ...label } = snapshot(1_800_000_000_000);
  const tags = tagsOf(label);

  expect(labelIn(['mine', ...tags.toReversed()])).toEqual(label);
  expect(labelIn(tagsOf({ ...label, major: 15 }))).toEqual({ ...label, major: 15 });
  const placed = { ...label, sequence: 3, seriesSequence: 2, round: 1, runMs: 0, markXid: 731 };
  expect(labelIn(tagsOf(placed))).toEqual(placed);
  for (const tag of tags) expect(labelIn(tags.filter((one) => one !== tag)), tag).toBeUndefined();
});
