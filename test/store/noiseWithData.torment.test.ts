import { readFileSync } from 'node:fs';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { sendNoise } from '../fixtures/peers/noise.ts';
import { SecuredPeers } from '../fixtures/peers/securedPeers.ts';

const peers = new SecuredPeers();
const { port } = peers;
const noiseMs = 60_000;
let password = '';

beforeAll(async () => {
  await peers.begin('a', 'start', '--secure', '--name', 'a', '--data', 'a', '--new', ...peers.at(1));
  for (const [i, name] of ['b', 'c'].entries())
    await peers.begin(name, 'join', await peers.invite('a'), '--name', name, '--data', name, ...peers.at(i + 2));

  const output = await peers.selfman('a', 'user', 'add', 'shop', '--role', 'write');
  password = /rediss:\/\/shop:([^@]+)@/.exec(output)![1]!;

  const client = logIn();
  await client.set('k', 'kept');
  client.disconnect();
});
afterAll(() => peers.stop());

function logIn(): Redis {
  return new Redis({ host: '127.0.0.1', port: port + 1, username: 'shop', password, retryStrategy: () => null });
}

test('random bytes at all ports end no peer and fill no memory', async () => {
  const resident = () =>
    Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${peers.processOf('a')}/status`, 'utf8'))![1]) / 1_024;
  const before = resident();
  const sent = await sendNoise({
    host: '127.0.0.1',
    ports: [port, port + 1, port + 2],
    durationMs: noiseMs,
    seed: Date.now(),
  });
  expect(sent).toBeGreaterThan(1_000);
  // The young generation alone grows by up to 128 MB under load. `test/store/noise.torment.test.ts` looks for slow leaks.
  expect(resident() - before).toBeLessThan(250);
  const client = logIn();
  expect(await client.get('k')).toBe('kept');
  client.disconnect();
}, 180_000);
