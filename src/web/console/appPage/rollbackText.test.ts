import { expect, test } from 'vitest';
import { rollbackText } from './rollbackText.ts';

test('a stopped application does not go back until it is started', () => {
  expect(rollbackText('shop', 1, { release: 1 })).toBe('shop is going back to v1.');
  expect(rollbackText('shop', 1, { waitingRelease: 1 })).toContain('when you start it');
});

test('the outcome names what is lost, and what does not go back', () => {
  const changed = { release: 1, dropped: ['example.org'], keptVersions: [{ service: 'db', major: 17 }] };

  expect(rollbackText('shop', 1, changed).split('\n').slice(1)).toEqual([
    'It no longer serves example.org.',
    'db stays PostgreSQL 17.',
  ]);
});
