import { expect, test } from 'vitest';
import { featureLevel } from '../../src/foundation/membership/index.ts';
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
  expect(await first.selfman('audit')).toMatch(/upgrade the system to the package [0-9a-f]{64}/);

  await bed.machine('b').stopPeer();
  await bed.machine('b').startPeer();
  await expectVersion(bed, '9.0.0');
  await expectEverythingWorks(bed);
});
