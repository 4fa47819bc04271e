import { join } from 'node:path';
import { expect, test } from 'vitest';
import { recoverFromTotalLoss, setUpBackups } from '../fixtures/containers/containerBed.ts';
import { deployFiles } from '../fixtures/containers/projects.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { sized } from '../fixtures/size.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { WallClock } from '../fixtures/testBed/wallClock.ts';

const dayMs = 86_400_000;
/** Long enough for a job and a round of backups by the wrong clock. */
const wrongForMs = 40_000;
const jobMsMax = 130_000;

const files = {
  'selfman.yaml': `services: { web: { command: node server.cjs, keep: data } }
jobs: { tick: { command: echo >> data/ticks, schedule: '* * * * *' } }`,
  'server.cjs': `const fs = require('node:fs');
    require('node:http').createServer((request, response) => {
      const [, name, value] = request.url.split('/');
      if (value) fs.writeFileSync('data/' + name, value, { flush: true });
      response.end(name && fs.existsSync('data/' + name) ? fs.readFileSync('data/' + name) : '');
    }).listen(process.env.PORT, process.env.HOST);`,
};

const redis = (machine: Machine, words: string) => machine.run(`selfman redis --data ./a ${words}`);

async function write(machine: Machine, note: string): Promise<void> {
  await machine.request('shop', `/note/${note}`);
  await redis(machine, `SET note ${note}`);
}

const errors = [
  { errorMs: 300 * dayMs, text: '300 days ahead of' },
  { errorMs: -300 * dayMs, text: '300 days behind' },
];

test.each(sized({ small: errors.slice(0, 1), large: errors }))(
  'jobs and backups go on after the clock of the manager was $text the others',
  { timeout: testMsMax },
  async ({ errorMs, text }) => {
    const bed = bedForTest();
    const { first } = bed;
    for (const machine of bed.machines) machine.clock = new WallClock(join(machine.home, 'clock'));
    await bed.startSystem();
    await setUpBackups(bed);
    await deployFiles(first, 'shop', files);
    await write(first, 'old');
    await first.selfman('backups now', commandMsMax);

    const manager = bed.machine((await first.status()).reservedCell!.leader);
    manager.clock!.setError(errorMs);
    await pause(wrongForMs);
    for (const machine of bed.machines) {
      const named = (await machine.selfman('status')).match(/The clock of peer .*?(ahead of|behind)/g);
      expect(named).toEqual([`The clock of peer ${manager.name} is ${text}`]);
    }

    manager.clock!.setError(0);
    const ticks = async () => (await first.request('shop', '/ticks')).length;
    const before = await ticks();
    await write(first, 'new');
    await first.selfman('backups now', commandMsMax);
    await eventually(async () => expect(await ticks()).toBeGreaterThan(before + 1), jobMsMax);
    expect(await first.selfman('status')).not.toMatch(/clock/);

    await recoverFromTotalLoss(bed);
    expect(await redis(first, 'GET note')).toContain('new');
    await eventually(async () => expect(await first.request('shop', '/note')).toBe('new'));
  },
);

test('a lone peer whose clock was ahead says so, and a restore into a new system ends it', {
  timeout: testMsMax,
}, async () => {
  const bed = bedForTest({ machines: 1 });
  const { first } = bed;
  const storeForAnHour = async () => {
    await redis(first, `SET token valid EXAT ${Math.round(Date.now() / 1_000) + 3_600}`);
    return redis(first, 'GET token');
  };
  first.clock = new WallClock(join(first.home, 'clock'));
  await bed.startSystem();
  await setUpBackups(bed);

  first.clock.setError(300 * dayMs);
  await pause(1_000);
  await redis(first, 'SET note kept');
  first.clock.setError(0);
  await eventually(async () =>
    expect(await first.selfman('status')).toContain('The time of the store is 300 days ahead'),
  );

  await first.selfman('backups now', commandMsMax);
  await recoverFromTotalLoss(bed);
  expect(await redis(first, 'GET note')).toContain('kept');
  expect(await storeForAnHour()).toContain('valid');
  expect(await first.selfman('status')).not.toContain('The time of the store');
});
