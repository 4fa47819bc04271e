import { readFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { sendNoise } from '../fixtures/peers/noise.ts';
import { SecuredPeers } from '../fixtures/peers/securedPeers.ts';
import { sized } from '../fixtures/size.ts';

const peers = new SecuredPeers();
const durationMs = sized({ small: 60_000, large: 600_000 });
afterAll(() => peers.stop());

test('random bytes at all ports end no peer and fill no memory', {
  timeout: durationMs + 120_000,
}, async () => {
  await peers.begin('a', 'start', '--secure', '--name', 'a', '--data', 'a', '--new', ...peers.at(1));
  const status = () => readFileSync(`/proc/${peers.processOf('a')}/status`, 'utf8');
  const residentMb = () => Number(/VmRSS:\s+(\d+)/.exec(status())![1]) / 1_024;
  const before = residentMb();
  const ports = [0, 1, 2].map((offset) => peers.port + offset);
  expect(await sendNoise({ host: '127.0.0.1', ports, durationMs, seed: Date.now() })).toBeGreaterThan(1_000);
  expect(residentMb() - before).toBeLessThan(200);
  expect(await peers.selfman('a', 'status')).toContain('alive');
});
