import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { fillSystem } from '../../bench/console/largeSystem.mjs';
import type { OverviewReport } from '../../src/management/httpApi/index.ts';
import { Processes } from '../fixtures/peers/processes.ts';
import { sized } from '../fixtures/size.ts';
import { ConsolePage, launchBrowser } from './consolePage.ts';

const { cells, keys } = sized({ small: { cells: 300, keys: 100_000 }, large: { cells: 3_000, keys: 1_000_000 } });
const keysPerCell = Math.ceil(keys / cells);
const keyAt = (index: number) => `user:${String(index).padStart(7, '0')}`;
const shown = (count: number) => count.toLocaleString('en-US');

let processes: Processes;
let browser: Browser;
let url: string;

beforeAll(async () => {
  [processes, browser] = await Promise.all([Processes.start(1), launchBrowser()]);
  url = `http://${processes.peers[0]!.http}/`;
  await fillSystem(processes.peers[0]!, cells, keys);
}, 900_000);

afterAll(async () => {
  await browser?.close();
  await processes?.stop();
});

test(`with ${cells} cells and ${keys} keys the views stay small, and any cell or key can be found`, async () => {
  const ui = await ConsolePage.open(browser, `${url}#/overview`);
  const expectSmall = async (): Promise<void> => expect(await ui.page.locator('main *').count()).toBeLessThan(1_000);
  await ui.sees(`1 peer, ${shown(cells)} cells`);
  await expectSmall();
  await ui.picture('many-cells');
  await ui.visit('Peers and cells');
  await ui.sees(`1 to 50 of ${shown(cells + 1)}`);
  await expectSmall();
  await ui.page.getByLabel('Filter cells').fill(keyAt(200 * keysPerCell));
  await ui.sees(`${keyAt(200 * keysPerCell)} … ${keyAt(201 * keysPerCell)}`);
  await ui.visit('Data');
  await ui.page.getByRole('link', { name: 'zone:', exact: true }).click();
  await ui.page.getByRole('link', { name: 'zone:last' }).waitFor();
  await ui.page.getByLabel('Prefix', { exact: true }).fill(keyAt(keys - 100).slice(0, -2));
  await ui.page.keyboard.press('Enter');
  await ui.page.getByRole('link', { name: keyAt(keys - 100) }).click();
  await ui.sees('string, 5 B');
  await expectSmall();
  expect(ui.complaints).toEqual([]);
});

test('the picture of 100 peers fits on one screen', async () => {
  // A hundred real peers need more memory than a test may use, so the report repeats the real one.
  const real = (await (await fetch(`${url}overview`)).json()) as OverviewReport;
  const peers = Array.from({ length: 100 }, (_, i) => ({
    ...real.peers[0]!,
    id: `${i}`,
    name: i === 0 ? 'a' : `peer-${i}`,
    status: i === 41 ? 'dead' : 'alive',
    load: i === 41 ? undefined : { cpu: ((i * 37) % 60) / 100, diskUsed: 0.2, syncMs: 1 },
  }));
  const ui = await ConsolePage.open(browser, `${url}#/overview`);
  const body = `data: ${JSON.stringify({ ...real, peers })}\n\n`;
  await ui.page.route('**/overview?watch', (route) => route.fulfill({ contentType: 'text/event-stream', body }));
  await ui.page.reload();
  expect((await ui.card(`100 peers, ${shown(cells)} cells`).boundingBox())!.height).toBeLessThan(600);
  expect(await ui.accessibilityProblems()).toEqual([]);
  await ui.picture('many-peers');
});
