import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { featureLevel } from '../../src/foundation/membership/index.ts';
import { version } from '../../src/management/httpApi/index.ts';
import { testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { packNext } from '../fixtures/testBed/nextVersion.ts';
import { expectEverythingWorks } from '../fixtures/testBed/systemCheck.ts';
import { bedUnderLoad, expectNothingLost, expectVersion, upgradeMsMax } from './maintainedBed.ts';

test('three machines are upgraded under load, without the command', { timeout: testMsMax }, async () => {
  const { bed, load } = await bedUnderLoad();
  const { first } = bed;
  const file = await packNext(bed.folder, { version: '9.0.0', raisesLevel: true });

  expect(await first.run(`sh -c 'selfman upgrade ${file} --data ./a | head -1'`)).toContain('Upgrade to 9.0.0');
  await expect(first.selfman('drain b')).rejects.toThrow('has not ended');

  await eventually(async () => expect(first.log).toContain('restarts with another version'), upgradeMsMax);
  await expectVersion(bed, '9.0.0');
  expect(await first.selfman('upgrade', upgradeMsMax)).toContain('The upgrade to 9.0.0 is done.');
  await eventually(async () => expect((await first.status()).featureLevel).toBe(featureLevel + 1));

  // The peer that got the package restarts last. The way back stays open for a minute more.
  const lines = bed.machines.flatMap(({ log }) => log.split('\n'));
  const raise = lines.find((line) => line.includes(`feature level ${featureLevel + 1}`));
  expect(JSON.parse(raise).time - first.readyAtMs).toBeGreaterThan(55_000);

  await expectNothingLost(bed, load);
  expect(load.failures).toEqual([]);
  expect(await first.selfman('audit')).toMatch(/PUT \/upgrade\/[0-9a-f]{64}/);

  await bed.machine('b').stopPeer();
  await bed.machine('b').startPeer();
  await expectVersion(bed, '9.0.0');
  await expectEverythingWorks(bed);
});

test('bad packages leave all peers on the old version', { timeout: testMsMax }, async () => {
  const { bed, load } = await bedUnderLoad();
  const upgradeTo = (file) => bed.first.selfman(`upgrade ${file}`, upgradeMsMax);

  const truncated = await packNext(bed.folder, { version: '9.0.0' });
  writeFileSync(truncated, readFileSync(truncated).subarray(0, -100));
  await expect(upgradeTo(truncated)).rejects.toThrow('is incomplete');

  const crash = 'setTimeout(() => { throw new Error("late bug"); }, 20_000).unref()';
  const cases = [
    [{ dependencies: { 'left-pad': '1.3.0' } }, /it needs left-pad@1.3.0/],
    [{ beforeCommand: 'throw new Error("broken")' }, /it does not start: Error: broken/],
    [{ beforeStart: 'throw new Error("no peer")' }, /failed on peer b: it ended with exit code 1 \(Error: no peer/],
    [{ beforeStart: crash }, /failed on peer b: .*late bug/],
    [{ beforeStart: `if (process.cwd().endsWith('/a')) ${crash}` }, /failed on peer a: .*late bug/],
  ];
  for (const [fault, reason] of cases) {
    const file = await packNext(bed.folder, { version: '9.0.0', raisesLevel: true, ...fault });

    await expect(upgradeTo(file)).rejects.toThrow(reason);
    await expectVersion(bed, version);
  }

  await expectNothingLost(bed, load);
  expect((await bed.first.status()).featureLevel).toBe(featureLevel);
  for (const machine of bed.machines) await eventually(async () => expect(await machine.run('ls a/program')).toBe(''));
});
