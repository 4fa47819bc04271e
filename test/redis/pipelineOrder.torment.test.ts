import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { Random } from '../../src/foundation/base/index.ts';
import { connectionOrderViolations } from '../../src/simulator/checks/connectionOrder.ts';
import { Processes, portOf, until } from '../fixtures/peers/processes.ts';

const commandsPerStep = 15_000;
/** Only the order within each connection and that of the counts matter here. */
const anyTime = { invokedMs: 0, returnedMs: Number.POSITIVE_INFINITY };

test('deep pipelines keep their order and get no error, while cells split and the leader is killed', async () => {
  const processes = await Processes.start(3);
  onTestFinished(() => processes.stop());
  await processes.untilWhole();
  const leader = await processes.leader();
  const others = processes.peers.filter((peer) => peer !== leader);

  const commands = [];
  const errors = new Set();
  let isRunning = true;
  const clients = [1, 10, 100, 2_000, 2_000].map(async (depth, connection) => {
    const redis = new Redis(Number(portOf(others[connection % 2].redis)));
    const random = new Random(connection);
    while (isRunning) {
      const share = random.pick([0, 0.5, 1]);
      const draw = () => ({ key: `k${random.between(100, 399)}`, isIncrement: random.chance(share) });
      const uses = Array.from({ length: depth }, draw);
      const replies = await redis
        .pipeline(uses.map(({ key, isIncrement }) => [isIncrement ? 'incr' : 'get', key]))
        .exec();
      for (const [i, [error, count]] of replies.entries()) {
        if (error !== null) errors.add(error.message.slice(0, 20));
        else commands.push({ connection, uses: [{ ...uses[i], count: Number(count) }], ...anyTime });
      }
    }
    redis.disconnect();
  });

  const split = (key) => async () =>
    expect((await fetch(`http://${leader.http}/split?key=${key}`, { method: 'POST' })).ok).toBe(true);
  for (const step of [() => {}, split('k200'), split('k300'), () => leader.kill()]) {
    await step();
    const goal = commands.length + commandsPerStep;
    await until('the clients go on', async () => commands.length >= goal || undefined, 120_000);
  }

  isRunning = false;
  await Promise.all(clients);
  expect(connectionOrderViolations(commands)).toEqual([]);
  expect([...errors]).toEqual([]);
}, 600_000);
