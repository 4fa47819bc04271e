import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { stopApp } from './stop.ts';

const stopped = { name: 'shop', isStopped: true, services: [], instances: [], runs: [] };
const withInstance = (state) => ({ ...stopped, instances: [{ id: 'web.1', peer: 'a', state }] });
const withRun = (state) => ({ ...stopped, runs: [{ id: 'nightly', peer: 'a', state }] });

/** Each request takes one of the reports. The last one stays. */
async function peerWith(reports) {
  const server = createServer(({ url }, response) => {
    if (url !== '/apps') response.end('{}');
    else response.end(JSON.stringify([reports.length > 1 ? reports.shift() : reports[0]]));
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');

  return { http: `127.0.0.1:${server.address().port}`, data: '/no such folder' };
}

test.each([
  ['an instance', withInstance('stopping'), withInstance('ended')],
  ['a job', withRun('begun'), withRun('done')],
])('apps stop waits for the end of %s', async (_, running, ended) => {
  const reports = [...Array(10).fill(running), ended];
  await stopApp('shop', await peerWith(reports));

  expect(reports).toEqual([ended]);
});

test('apps stop fails if the application is started meanwhile', async () => {
  const flags = await peerWith([withInstance('stopping'), { ...stopped, isStopped: false }]);

  await expect(stopApp('shop', flags)).rejects.toThrow('shop was started again meanwhile.');
});
