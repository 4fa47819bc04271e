import { expect, test } from 'vitest';
import { causeIn } from './localShell.ts';

test('the cause of a failed upgrade names the package', () => {
  const output = [
    'dpkg: error processing package shop (--configure):\r',
    ' its script has failed\r',
    'E: Sub-process /usr/bin/dpkg returned an error code (1)',
  ];

  expect(causeIn(output.join('\n'))).toBe('error processing package shop (--configure): its script has failed');
  expect(causeIn(output[2])).toMatch(/^Sub-process/);
});
