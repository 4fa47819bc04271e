import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { CellReport } from '../../src/management/httpApi/index.ts';
import { Processes, pause, portOf, run, until } from '../fixtures/peers/processes.ts';

const program = join(import.meta.dirname, '../../dist/cli/main.js');
const keys = 2_000;

let processes: Processes;

beforeAll(async () => {
  processes = await Processes.start(3, ['--member-dead-ms', '5000', '--split-bytes', '1100000']);
  await processes.untilWhole();
});

afterAll(async () => {
  await processes?.stop();
});

/** Waits until every cell, that of the system's records included, is as wanted. */
function untilCells(what: string, isWanted: (cell: CellReport) => boolean): Promise<true> {
  return until(
    what,
    async () => {
      const report = await processes.status();
      const cells = report?.reservedCell === undefined ? [] : [...report.cells, report.reservedCell];
      return (cells.length > 1 && cells.every((cell) => cell.leader !== '' && isWanted(cell))) || undefined;
    },
    120_000,
  );
}

test('a system that grows and then loses two peers at once needs no command, and says what it did', async () => {
  const redis = new Redis({ port: Number(portOf(processes.peers[0]!.redis)) });
  const value = 'x'.repeat(1_000);
  for (let i = 0; i < keys; i += 100) {
    await Promise.all(Array.from({ length: 100 }, (_, j) => redis.set(`key${i + j}`, value)));
  }
  for (const name of ['d', 'e']) await processes.startPeer(name);
  await untilCells('five copies of each cell', ({ members, survivesFailuresNow }) => {
    return members.length === 5 && survivesFailuresNow === 2;
  });

  const lost = processes.peers.filter(({ name }) => name === 'b' || name === 'd');
  await Promise.all(lost.map((peer) => peer.kill()));
  for (const { data } of lost) rmSync(data, { recursive: true });
  await untilCells('three members that survive one more failure', ({ members, survivesFailuresNow }) => {
    return members.length === 3 && !members.includes('b') && !members.includes('d') && survivesFailuresNow === 1;
  });
  expect(await run('redis-cli', ['-p', portOf(processes.peers[4]!.redis), 'DBSIZE'])).toBe(`${keys}\n`);
  redis.disconnect();

  await pause(500);
  const http = ['--http', processes.peers[0]!.http];
  const said = await run('node', [program, 'decisions', '--limit', '100', ...http]);
  expect(said).toMatch(/Cells get 5 copies, because 5 peers are alive\. Done/);
  const cell = (await processes.status())!.cells[0]!.cell;
  expect(await run('node', [program, 'why', cell, ...http])).toMatch(
    new RegExp(`Cell ${cell}: (b and d|d and b) removed, because 2 members are dead for good\\. Done\\.`),
  );
}, 240_000);
