import { beforeAll, expect, test, vi } from 'vitest';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, reportOf, shellOf } from '../fixtures/containers/projects.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';

vi.setConfig({ testTimeout: testMsMax });

const homePage = `#!/bin/sh
[ ! -e /tmp/slow ] || sleep 3
[ ! -e /tmp/status ] || printf 'Status: %s X\\r\\n' $(cat /tmp/status)
printf 'A: b\\r\\n\\r\\nhome'`;

const bed = bedForFile({ machines: 1 });

/** `start`: lines of the shell before the web server. */
const deploy = (app: string, { start = '', image = '', others = '' }) =>
  deployFiles(bed.first, app, {
    'compose.yaml': `services:\n  web: { build: ., ports: ["80"], volumes: [/data], entrypoint: [/start] }\n  ${others}\n`,
    Dockerfile: `FROM busybox\nRUN rm /www/index.html\nCOPY page /www/cgi-bin/index.cgi\nCOPY start /start\n${image}`,
    page: homePage,
    start: `#!/bin/sh\n${start}\nexec serve`,
  });

beforeAll(async () => {
  await startWithImages(bed, { busybox: 'busybox' });
}, testMsMax);

test.concurrent('SLOW-1: a home page that is slow, and then fails, takes no other page with it', async () => {
  await deploy('slow', { start: 'touch /tmp/slow' });
  expect(await bed.first.request('slow', '/')).toBe('home');

  await shellOf(bed.first, 'slow', 'echo 500 > /tmp/status');
  await eventually(
    async () => expect(await bed.first.selfman('status || true')).toContain('runs, but it answers / with status 500'),
    120_000,
  );
  await pause(10_000);

  expect(await shellOf(bed.first, 'slow', 'echo fast')).toBe('fast');
  expect((await reportOf(bed.first, 'slow')).instances).toMatchObject([{ state: 'ready', restarts: 0 }]);
});

test.concurrent('SLOW-2, SLOW-3: a migration outlasts the deadline, and a rollback unpacks its image', async () => {
  await deploy('upgrade', {});

  const output = await deploy('upgrade', { start: 'echo 503 > /tmp/status; (sleep 90; rm /tmp/status) &' });
  expect(output).toMatch(/It gets more time.*v2 is live/s);
  expect((await reportOf(bed.first, 'upgrade')).instances).toMatchObject([{ state: 'ready', restarts: 0 }]);

  await pause(12_000);
  expect(await bed.first.selfman('rollback upgrade', 120_000)).toContain('v1 is live');
});

test('the old release serves again after a failed one has changed its volume', async () => {
  await deploy('refusing', { start: '[ ! -e /data/new ] || { echo no downgrade; exit 1; }' });

  await expect(deploy('refusing', { start: 'touch /data/new; exit 1' })).rejects.toThrow(
    /The data is back.*v1 serves all requests/s,
  );
});

test('neither a check without its program nor a failing one-off service stops a release', async () => {
  await deploy('sick', {
    image: 'HEALTHCHECK CMD no-such-program || exit 1',
    others: 'bucket: { image: busybox, restart: "no", entrypoint: [mkdir, /tmp] }',
  });

  expect(await bed.first.request('sick', '/')).toBe('home');
  await eventually(async () =>
    expect(await bed.first.selfman('status || true')).toContain('sick.bucket failed, and is not restarted'),
  );
});
