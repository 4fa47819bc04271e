import { once } from 'node:events';
import { expect, test } from 'vitest';
import { ConsolePage } from '../console/consolePage.ts';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles } from '../fixtures/containers/projects.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { browserIn } from '../fixtures/testBed/browser.ts';

const compose = `services:
  web: { image: busybox, ports: ['8080:80'], volumes: [files:/data], environment: { WORD: private, MODE: test } }
  worker: { build: . }`;

test('the console shows the images, ports, variables and memory of containers', { timeout: testMsMax }, async () => {
  const bed = bedForTest({ machines: 1 });
  const { first } = bed;
  await startWithImages(bed, { busybox: 'busybox' });
  await deployFiles(first, 'shop', { 'compose.yaml': compose, Dockerfile: 'FROM busybox\nCMD ["sleep", "3600"]' });

  const [line] = await once(first.spawn('selfman console --data ./a').stdout, 'data');
  const view = await ConsolePage.open(await browserIn(bed, first.namespace), /http\S+/.exec(line)[0]);
  await view.visitApp('shop');

  for (const text of ['busybox', /^built, /, '8080']) await view.sees(text, view.card('Settings'));
  await view.sees(/\d [KM]i?B/, view.card('Services'));
  await view.picture('containers');

  await view.visitTab('Variables');
  for (const name of ['MODE', 'WORD']) await view.sees(name, view.card('Variables'));

  expect(await view.page.locator('main').textContent()).not.toContain('private');
  expect(view.complaints).toEqual([]);
});
