import { expect, test } from 'vitest';
import type { StatusReport } from '../../management/httpApi/index.ts';
import { announcedAddress } from './user.ts';

test('clients get the advertised address of a peer behind NAT', () => {
  const peers = [{ redis: '203.0.113.7:6401' }, { redis: '203.0.113.8:6401' }];
  const report = { self: peers[0], peers } as unknown as StatusReport;
  expect(announcedAddress(report, '127.0.0.1:6401')).toBe('203.0.113.7:6401');
  expect(announcedAddress(report, '203.0.113.8:6401')).toBe('203.0.113.8:6401');
});
