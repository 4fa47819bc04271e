import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { noteDelay } from '../fixtures/delay.ts';
import { PeerProcess } from '../fixtures/peers/peerProcess.ts';
import { Processes, portOf, run, until } from '../fixtures/peers/processes.ts';

const program = join(import.meta.dirname, '../../dist/cli/main.js');

let processes: Processes;

beforeAll(async () => {
  processes = await Processes.start(4);
  await processes.untilWhole();
});

afterAll(async () => {
  await processes?.stop();
});

test('a peer that has another name than was given does not leave', async () => {
  const [a, b] = processes.peers;
  const words = [program, 'leave', '--http', a!.http, '--name', b!.name];
  await expect(run('node', words)).rejects.toMatchObject({
    code: 2,
    stderr: `The peer at http://${a!.http} is a, not b. Reach b with --http ${b!.http}.\n`,
  });
  expect((await a!.status())?.peers.every(({ status }) => status === 'alive')).toBe(true);
});

test('a member leaves: it hands over to one that was none, says so, and nothing is missing', async () => {
  const leader = await processes.leader();
  const others = processes.peers.filter((peer) => peer !== leader);
  await run('redis-cli', ['-p', portOf(leader.redis), 'SET', 'kept', 'here']);
  const said = await run('node', [program, 'leave', '--data', processes.folder, '--name', leader.name], 90_000);
  expect(said).toContain(`Peer ${leader.name} has left`);
  await until('the end of its process', async () => !leader.isRunning || undefined);
  await until('all others as members', async () => {
    const members = (await others[0]!.status())?.cells[0]?.members;
    return (members?.length === 3 && !members.includes(leader.name)) || undefined;
  });
  for (const { redis } of others) expect(await run('redis-cli', ['-p', portOf(redis), 'GET', 'kept'])).toBe('here\n');
  await expect(leader.start()).rejects.toThrow(/ended with 1;[\s\S]*has left this system for good/);
});

test('a peer that waits for somebody to join is stopped by one signal', async () => {
  const nobody = '127.0.0.1:1';
  const waiting = new PeerProcess({ name: 'w', data: join(processes.folder, 'w'), contacts: [nobody], words: [] });
  const started = expect(waiting.start()).rejects.toThrow('ended with 130');
  await until('a word of trouble', async () => waiting.said.includes(nobody) || undefined);
  await waiting.stop();
  await started;
});

test('the last peer is not asked to hand over; one that waits for another to take over is stopped by one signal', async () => {
  const pair = await Processes.start(1);
  try {
    const first = pair.peers[0]!;
    const leave = () => run('node', [program, 'leave', '--http', first.http]);
    await expect(leave()).rejects.toMatchObject({
      code: 1,
      stderr: 'There is no other peer to take over the data. Start another peer first, or stop this one instead.\n',
    });
    const second = await pair.startPeer('b');
    await second.kill();
    const leaving = leave().catch((error: { stderr: string }) => error.stderr);
    await until('a peer that leaves', async () => {
      return (await first.status())?.peers.some(({ status }) => status === 'leaving') || undefined;
    });
    const beganMs = performance.now();
    await first.stop();
    noteDelay('the stop of a leaving peer', performance.now() - beganMs, 10_000);
    expect(await leaving).toContain('still moving its data');
  } finally {
    await pair.stop();
  }
});
