import { expect, test } from 'vitest';
import type { AppReport } from '../../../httpApi/index.ts';
import { appConditions, certificateConditions } from './conditions.ts';

test('a release that was rolled back and a database without a primary need a person, unless the application is stopped', () => {
  const app = {
    name: 'shop',
    release: 1,
    isStopped: false,
    rollout: { to: 2, phase: 'back', reason: 'it exited' },
    services: [{ name: 'db', data: { kind: 'database', state: 'unavailable', problem: 'its primary is dead' } }],
  } as unknown as AppReport;
  expect(appConditions(app).map(({ text }) => text)).toEqual([
    'Release v2 of shop was rolled back to v1: it exited.',
    'The database shop.db is unavailable: its primary is dead.',
  ]);
  expect(appConditions({ ...app, isStopped: true })).toEqual([]);
});

test('a certificate needs a person only if its last order failed', () => {
  const certificate = { domain: 'example.org', expiresMs: Date.UTC(2027, 0, 2), isGiven: false };
  expect(certificateConditions(certificate)).toEqual([]);
  expect(certificateConditions({ ...certificate, problem: 'no answer' })).toEqual([
    {
      kind: 'certificate',
      subject: 'example.org',
      text: 'The certificate of example.org cannot be renewed: no answer. It expires on 2027-01-02.',
    },
  ]);
});
