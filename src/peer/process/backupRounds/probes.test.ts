import { expect, test } from 'vitest';
import { withProbe } from './probes.ts';

const volume = { kind: 'folder', name: 'shop.web', fullMs: 100, uploadedMs: 200, savedMs: 500 } as const;

test('BACKUP-21: the time of an unchanged part ends at the last answer of the repository, or at a later upload', () => {
  const savedAfter = (answeredMs) => withProbe(volume, { answeredMs }).savedMs;

  expect([150, 300, 600].map(savedAfter)).toEqual([200, 300, 500]);
  expect(withProbe(volume, { answeredMs: 300 }).unchangedMs).toBe(500);
  expect(withProbe(volume, undefined).savedMs).toBe(500);
});

test('a part shows the problem of the repository, unless it has one of its own', () => {
  const probe = { answeredMs: 300, problem: 'it is gone' };

  expect(withProbe(volume, probe).problem).toBe('it is gone');
  expect(withProbe({ ...volume, problem: 'its disk is full' }, probe).problem).toBe('its disk is full');
});
