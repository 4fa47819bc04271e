import { expect, test } from 'vitest';
import { testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import { bedUnderLoad, expectNothingLost } from './maintainedBed.ts';

test('each machine is drained and switched off without a failed request at the others', {
  timeout: testMsMax,
}, async () => {
  const { bed, load } = await bedUnderLoad();

  for (const machine of bed.machines) {
    const other = bed.machines.find((one) => one !== machine)!;
    expect(await other.selfman(`drain ${machine.name}`)).toContain('can be switched off');
    expect(await machine.run(`curl -sk https://${machine.host}:8401/ready`)).toContain('it is drained');

    await machine.powerOff();
    await load.untilMore(40);
    await expect(other.selfman(`drain ${other.name}`)).rejects.toThrow(`Do not switch off peer ${other.name}`);

    await machine.powerOn();
    await untilCopiesFollow(other);
    await eventually(async () => expect(await other.selfman('status --wait')).not.toContain('drain'));
  }

  await bed.first.selfman('drain b');
  await expect(bed.first.selfman('drain c')).rejects.toThrow('peer b is drained');
  await bed.first.selfman('drain b --undo');
  await bed.first.selfman('drain c');

  await expectNothingLost(bed, load);
  expect(load.failures).toEqual([]);
  expect(await bed.first.selfman('audit')).toContain('asked to drain the peer b.');
});
