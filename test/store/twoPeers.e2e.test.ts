/** Follows "One of two servers is lost" of docs/operate/recover.md. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { PeerProcess } from '../fixtures/peers/peerProcess.ts';
import { Processes, portOf, run } from '../fixtures/peers/processes.ts';

const program = join(import.meta.dirname, '../../dist/cli/main.js');
const patience = { timeout: 40_000, interval: 500 };

const selfman = (...words: string[]): Promise<string> =>
  run('node', [program, ...words]).catch(({ stdout, stderr }) => stdout + stderr);
const redis = (peer: PeerProcess, ...words: string[]) =>
  run('redis-cli', ['-p', portOf(peer.redis), ...words]).catch(String);
const statusAt = (peer: PeerProcess) => selfman('status', '--http', peer.http);

test('the second of two peers continues after one command, and the system grows and shrinks again', {
  timeout: 240_000,
}, async () => {
  // A peer cannot leave while a dead one may still come back.
  const system = await Processes.start(0, ['--member-dead-ms', '3000']);
  onTestFinished(() => system.stop());
  const a = await system.startPeer('a');
  const b = await system.startPeer('b');

  const policy = join(system.folder, 'policy.yaml');
  writeFileSync(policy, 'goals:\n  replicas: 3 # kept by the second peer\n');
  await selfman('policy', 'set', policy, '--http', a.http);
  await selfman('cells', 'split', 'm', '--http', a.http);
  expect(await redis(a, 'MSET', 'k', '1', 'z', '2')).toBe('OK\n');

  await selfman('status', '--wait', '--http', a.http);
  expect(await statusAt(b)).toMatch(/survives now: 0 failures.*stops if a fails. The other peer has a copy/s);

  await a.kill();
  rmSync(a.data, { recursive: true });
  await expect
    .poll(async () => (await b.status())?.peers.find(({ name }) => name === 'a')?.status, patience)
    .toBe('dead');

  const words = /selfman (cells recover .*)/.exec(await statusAt(b))![1]!.split(' ');
  expect(await selfman(...words.map((word) => (word === 'a' ? 'c' : word)))).toContain('Nothing has been changed');
  expect(await selfman(...words)).toContain('The store continues with the copies of b');
  await expect.poll(() => redis(b, 'MGET', 'k', 'z'), patience).toBe('1\n2\n');
  await expect.poll(() => selfman('policy', '--text', '--http', b.http), patience).toContain('kept by the second peer');

  const c = await system.startPeer('c');
  const d = await system.startPeer('d');
  await expect.poll(() => statusAt(b), patience).toContain('survives now: 1 failure');

  expect(await selfman('leave', '--http', d.http)).toContain('has left');
  await expect.poll(() => statusAt(c), patience).toContain('The other peer has a copy');
  expect(await redis(c, 'MGET', 'k', 'z')).toBe('1\n2\n');
});
