import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { packNext } from '../fixtures/testBed/nextVersion.ts';
import { upgradeMsMax } from './maintainedBed.ts';

const server = `require('http')
  .createServer((request, response) => setTimeout(() => response.end('ok'), request.url === '/slow' ? 80_000 : 0))
  .listen(process.env.PORT);`;

const failsAllRequests = `
  import { OverloadGuard } from './ingress/overload/overloadGuard.js';
  OverloadGuard.prototype.admit = (_, response) => !response.writeHead(502).end()`;

test('a drain waits for a long request, and a version with a broken ingress is reverted', {
  timeout: testMsMax,
}, async () => {
  const bed = bedForTest();
  const { first } = bed;
  await bed.startSystem();
  writeFiles(join(first.home, 'app'), {
    'selfman.yaml': 'services: { web: { command: node server.js, instances: 1 } }',
    'server.js': server,
  });
  await first.selfman('deploy ./app');

  const [{ peer }] = JSON.parse(await first.selfman('apps --json'))[0].instances;
  const [response] = await Promise.all([
    bed.machines.find(({ name }) => name !== peer).request('app', '/slow', 'body', 120_000),
    first.selfman(`drain ${peer}`, upgradeMsMax),
  ]);
  expect(response).toBe('ok');
  await first.selfman(`drain ${peer} --undo`);

  const file = await packNext(bed.folder, { version: '0.0.1', inRunner: failsAllRequests });
  await expect(first.selfman(`upgrade ${file}`)).rejects.toThrow('add --downgrade');
  await expect(first.selfman(`upgrade ${file} --downgrade`, upgradeMsMax)).rejects.toThrow(
    /failed on peer b: .*gets 502/,
  );
});
