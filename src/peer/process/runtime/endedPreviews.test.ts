import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { previewFilesMs } from '../core/limits.ts';
import { EndedPreviews } from './endedPreviews.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('the files of an ended preview go after its instances, unless its name is in use again', () => {
  const uses = { slow: 'stopping', replaced: 'wanted' };
  const removed = [];
  const previews = new EndedPreviews({
    useOf: (app) => uses[app] ?? 'none',
    removeFilesOf: (app) => removed.push(app),
  });

  previews.follow(['closed', 'open', 'reopened', 'replaced', 'slow']);
  previews.follow(['open']);
  previews.follow(['open', 'reopened']);
  vi.advanceTimersByTime(3 * previewFilesMs);
  expect(removed).toEqual(['closed']);

  uses.slow = 'none';
  uses.replaced = 'none';
  vi.advanceTimersByTime(3 * previewFilesMs);
  expect(removed).toEqual(['closed', 'slow']);
});
