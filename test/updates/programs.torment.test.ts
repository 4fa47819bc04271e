import { beforeAll, expect, test, vi } from 'vitest';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles } from '../fixtures/containers/projects.ts';
import type { Registry } from '../fixtures/containers/registry.ts';
import { testImage } from '../fixtures/containers/testImages.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { startWriting } from '../fixtures/testBed/steadyWriter.ts';
import { OutsideServer } from './outsideServer.ts';
import { outputOf, setPolicy, untilRehearsalsAreGone } from './updatedSystem.ts';

vi.setConfig({ testTimeout: testMsMax });

const bed = bedForFile({ machines: 1 });
let registry: Registry;

const compose = `services:
  web: { image: "jupyterhub:stable", ports: ["8081"], volumes: [/srv/jupyterhub], depends_on: { db: { condition: service_healthy } } }
  db:
    image: mariadb
    healthcheck: { test: mariadb -uhub -psecret -h127.0.0.1 -e 'do 1', interval: 1s, start_period: 300s }
    environment: { MYSQL_DATABASE: hub, MYSQL_USER: hub, MYSQL_PASSWORD: secret }`;

function api(path, options = '') {
  const headers = "-H 'host: hub.localhost' -H 'authorization: token token-of-the-test'";

  return bed.first.run(`curl --silent --fail --max-time 70 ${headers} ${options} 'http://127.0.0.1/hub/api${path}'`);
}

beforeAll(async () => {
  registry = await startWithImages(bed, { mariadb: 'mariadb', 'jupyterhub:stable': 'jupyterhub' });
}, 3 * testMsMax);

test('JupyterHub goes from 2.3 to 5.4 by itself while a client adds users, and keeps each of them', async () => {
  const outside = await OutsideServer.start(bed);
  await deployFiles(bed.first, 'hub', { 'compose.yaml': compose });
  const writer = startWriting((number) => api(`/users/user${number}`, '-X POST'));
  await writer.untilMore();
  expect(JSON.parse(await api('/'))).toEqual({ version: '2.3.1' });

  await registry.pushWith(await testImage('jupyterhub'), 'jupyterhub:stable', { PATH: '/opt/new/bin:/usr/bin:/bin' });
  await setPolicy(bed, `alerts: { webhook: "${outside.webhook}" }\nupdates: { except: [hub=act, hub=0d] }`);
  await eventually(async () => expect(outside.notices).not.toEqual([]), testMsMax);

  expect(await outputOf(bed.first, 'updates hub')).toMatch(
    /hub was updated from jupyterhub:stable@\w+ to jupyterhub:stable@/,
  );
  expect(await outputOf(bed.first, 'logs hub.web -n 2000')).toContain('Running upgrade');
  await writer.untilMore();

  const acknowledged = await writer.stop();
  console.log(`${acknowledged.length} users. The longest pause between two: ${writer.longestGapMs()} ms`);
  expect(JSON.parse(await api('/')).version).toMatch(/^5\.4/);
  for (const number of acknowledged) await api(`/users/user${number}`);

  await untilRehearsalsAreGone(bed.first);
});
