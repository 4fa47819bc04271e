import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { Random } from '../../src/foundation/base/index.ts';
import { rowsIn } from '../../src/management/backup/lines/index.ts';
import { drain, openSource } from '../../src/management/backup/writer/index.ts';
import { program } from '../fixtures/peers/hostedApps.ts';
import { Processes, pause, run } from '../fixtures/peers/processes.ts';

const cells = ['a', 'b', 'c'];
/** On a busy machine, backups in a row hold a transfer up beyond its time. The total holds with either outcome. */
const timedOut = /^(UNKNOWN outcome|CLUSTERDOWN .* not executed)/;

test('a backup has each transaction over several cells wholly or not at all (BACKUP-1)', async () => {
  const system = await Processes.start(3);
  onTestFinished(() => system.stop());
  await system.untilWhole();
  const selfman = (...words: string[]) => run(process.execPath, [program, ...words, '--data', system.folder]);
  for (const key of cells.slice(1)) await selfman('split', key);
  await selfman('status', '--wait');
  for (const key of cells) await selfman('lead', key, key);

  let isOver = false;
  const clients = Array.from({ length: 9 }, async (_, client) => {
    const redis = new Redis(`redis://${system.peers[client % 3]!.redis}`);
    const random = new Random(client);
    while (!isOver) {
      const [from, to] = random.shuffle(cells);
      const amount = random.between(1, 1_000);
      const transfer = redis.multi().decrby(`${from}${client}`, amount).incrby(`${to}${client}`, amount);
      await transfer.exec().catch(({ message }) => expect(message).toMatch(timedOut));
    }
    redis.disconnect();
  });

  /** `level`: the feature level that the backup assumes. */
  const balancesAt = async (level: number) => {
    const source = await openSource({
      status: async () => ({ ...(await system.status())!, featureLevel: level }),
      fetch: (peer, path, request) => fetch(`http://${peer.http}${path}`, request),
      onWait: () => undefined,
    });
    const balances: number[] = [];
    await drain(source, async (piece) => void balances.push(...rowsIn(piece).map((row) => Number(row.value))));
    return balances;
  };
  const sumOf = (balances: number[]) => balances.reduce((sum, one) => sum + one, 0);

  // Without the pause of votes this load does tear backups.
  await expect.poll(async () => sumOf(await balancesAt(4)), { timeout: 30_000 }).not.toBe(0);

  const backups: number[][] = [];
  for (let i = 0; i < 20; i++) {
    backups.push(await balancesAt(5));
    await pause(100);
  }
  isOver = true;
  await Promise.all(clients);

  expect(backups.map(sumOf)).toEqual(Array(20).fill(0));
  expect(backups[0]).not.toEqual(backups.at(-1));
});
