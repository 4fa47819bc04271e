import { expect, test } from 'vitest';
import { reasonAgainst } from './operatingSystem.ts';

test('peers run on Linux and macOS, and Windows is rejected with advice', () => {
  expect([reasonAgainst('linux'), reasonAgainst('darwin')]).toEqual([undefined, undefined]);
  expect(reasonAgainst('win32')).toContain('Start this one in WSL');
});
