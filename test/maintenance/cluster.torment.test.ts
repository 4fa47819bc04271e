import { once } from 'node:events';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../fixtures/checkout.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { processesIn } from '../fixtures/testBed/namespaceProcesses.ts';
import { packNext } from '../fixtures/testBed/nextVersion.ts';
import { upgradeMsMax } from './maintainedBed.ts';

test('the peers of selfman cluster are upgraded, stop with it, and keep their version', {
  timeout: testMsMax,
}, async () => {
  const { first, folder } = bedForTest({ machines: 1 });
  first.link(join(root, 'bin/selfman.js'), true);
  const versions = async () => (await first.status()).peers.map(({ version }) => version);

  const cluster = first.spawn('selfman cluster --data ./a >cluster.log 2>&1');
  await eventually(async () => expect(await versions()).toHaveLength(3));
  await first.selfman('status --wait');
  await first.selfman(`upgrade ${await packNext(folder, { version: '9.0.0' })}`, upgradeMsMax);

  cluster.kill('SIGINT');
  await once(cluster, 'exit');
  await eventually(async () => expect(processesIn(first.namespace).size).toBe(0));

  first.spawn('selfman cluster --data ./a >cluster.log 2>&1');
  await eventually(async () => expect(await versions()).toEqual(['9.0.0', '9.0.0', '9.0.0']));
});
