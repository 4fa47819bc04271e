import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseAddress } from '../../../foundation/base/index.ts';
import { Peer } from '../index.ts';
import { redisPortAmong } from './redisPort.ts';

test('the Redis port of a peer is distinguished from its other ports', async () => {
  const data = mkdtempSync(join(tmpdir(), 'selfman-redis-port-'));
  const peer = await Peer.start({ name: 'a', data, redis: '127.0.0.1:0' });
  const at = (address: string) => {
    const parsed = parseAddress(address);
    if (!parsed.ok) throw new Error(parsed.error);
    return parsed.value;
  };
  expect(await redisPortAmong([at(peer.address)])).toBeUndefined();
  expect(await redisPortAmong([at(peer.address), at(peer.redis)])).toBe(
    `${peer.redis} is a Redis address. Use the --listen address of that peer for --join`,
  );
  await peer.stop();
  expect(await redisPortAmong([at(peer.redis)])).toBeUndefined();
  rmSync(data, { recursive: true });
});
