/** A followed branch after a new key of the system, and after a total loss. */
import { expect, test, vi } from 'vitest';
import { recoverFromTotalLoss, setUpBackups } from '../fixtures/containers/containerBed.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { Gitea } from '../fixtures/testBed/gitea.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { follow, secretOf, sendWebhook, siteOf, sourceOf, untilStatus } from './followedSystem.ts';

vi.setConfig({ testTimeout: testMsMax });

test('SOURCE-9: a rehearsal leaves the repository alone, and a takeover follows it again', async () => {
  const bed = bedForTest({ machines: 1 });
  const { first } = bed;
  const gitea = new Gitea(bed);
  await Promise.all([bed.startSystem(), gitea.install(['team'])]);
  await setUpBackups(bed);

  const shop = await gitea.createRepository('team', 'shop');
  const one = await shop.push(siteOf('one'));
  await follow(first, `shop ${shop.url} --previews 1`, gitea.tokenOf('team'));
  const secret = await secretOf(first, 'shop');
  await first.selfman('ca rotate', commandMsMax);
  await first.selfman('backups now', commandMsMax);

  await recoverFromTotalLoss(bed, '');
  const two = await shop.push(siteOf('two'));
  await shop.git('switch --quiet --create red');
  const red = await shop.push(siteOf('red'));
  await shop.api('POST /pulls', { base: 'main', head: 'red', title: 'Red' });

  await first.selfman('apps start shop');
  await eventually(async () => expect(await sendWebhook(first, 'shop', secret)).toBe(202));
  await expect(first.selfman('git deploy shop')).rejects.toThrow('it comes from a backup');
  await first.selfman('status --wait', commandMsMax);
  expect(await sourceOf(first, 'shop')).toMatchObject({ head: one, pullRequests: [] });

  await recoverFromTotalLoss(bed);
  await untilStatus(shop, two, 'success');
  await untilStatus(shop, red, 'success');
  expect(await first.request('shop', '/')).toBe('two');
});
