import { expect, test } from 'vitest';
import { endOfDistribution, endOfNode, endOfPostgres } from './supportEnds.ts';

test('the rules give the months that the projects have announced', () => {
  const ofSystem = (id: string, version: string) => endOfDistribution({ id, version, codename: '' });

  expect(['20.19.0', '24.1.0', '25.0.0', '26.0.0', '27.0.0'].map(endOfNode)).toEqual([
    '2026-04-30',
    '2028-04-30',
    '2026-06-01',
    '2029-04-30',
    '2030-04-30',
  ]);
  expect([15, 17].map(endOfPostgres)).toEqual(['2027-11-08', '2029-11-08']);
  expect([ofSystem('debian', '12'), ofSystem('debian', '13'), ofSystem('debian', '')]).toEqual([
    '2028-06-30',
    '2030-06-30',
    undefined,
  ]);
  expect([ofSystem('ubuntu', '24.04'), ofSystem('ubuntu', '25.10'), ofSystem('fedora', '42')]).toEqual([
    '2029-04-30',
    '2026-07-01',
    undefined,
  ]);
});
