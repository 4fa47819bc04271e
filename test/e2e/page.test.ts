import { join } from 'node:path';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Processes, run } from './processes.ts';

const pollMs = 30_000;
const quiet = ['--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update'];

let processes: Processes;
let browser: Browser;
let page: Page;
const complaints: string[] = [];

beforeAll(async () => {
  processes = await Processes.start(3);
  await processes.untilWhole();
  browser = await chromium.launch({
    executablePath: (await run('sh', ['-c', 'command -v chromium'])).trim(),
    args: ['--no-sandbox', '--disable-gpu', '--disable-sync', ...quiet],
  });
  page = await browser.newPage({ viewport: { width: 1100, height: 860 } });
  page.on('pageerror', (error) => complaints.push(String(error)));
  page.on('console', (message) => {
    // While a cell has no leader, its records cannot be read.
    const isExpected = message.text().includes('status of 503');
    if (message.type() === 'error' && !isExpected) complaints.push(message.text());
  });
});

afterAll(async () => {
  await browser?.close();
  await processes?.stop();
});

function picture(name: string): Promise<Buffer> {
  const folder = process.env['SELFMAN_PICTURES'] ?? processes.folder;
  return page.screenshot({ path: join(folder, `${name}.png`), fullPage: true });
}

test('the page shows the peers alive and who leads, and that one of them has died', async () => {
  const leader = await processes.leader();
  const other = processes.peers.find((peer) => peer !== leader)!;
  await page.goto(`http://${other.http}/`);
  await page.getByText('3 peers are one system, which survives 1 failure now.').waitFor({ timeout: pollMs });
  expect(await page.locator('#peers td.good').allTextContents()).toEqual(['alive', 'alive', 'alive']);
  expect(await page.locator('#ring text').allTextContents()).toContain(`${leader.name} (leader)`);
  expect(await page.locator('#ring circle.seat').count()).toBe(3);
  // Drawn last, it is seen wherever another seat lies beneath it.
  expect(await page.locator('#ring circle.seat title').last().textContent()).toContain('leads a cell');
  expect(await page.locator('#cells').textContent()).toContain(leader.name);
  await picture('whole');
  const ring = await run(process.execPath, ['dist/cli/main.js', 'ring', '--http', other.http]);
  expect(ring).toContain('3 peers, in the order of the ring');
  expect(ring).toMatch(/[0-9a-f]{8} +\w+ +alive +[#.]{24} +[0-9.]+% +leads 1/);
  const inventory = (await (await fetch(`http://${other.http}/components`)).json()) as { definition: string }[];
  expect(inventory.map(({ definition }) => definition)).toEqual(
    expect.arrayContaining(['overlay', 'cells', 'gateway']),
  );

  await leader.kill();
  await page.getByText('survives no failure now').waitFor({ timeout: pollMs });
  await page.locator('#peers td.bad', { hasText: 'dead' }).waitFor({ timeout: pollMs });
  await page.locator('#ring text', { hasText: '(leader)' }).waitFor({ timeout: pollMs });
  expect(await page.locator('#cells').textContent()).toContain(`${leader.name} is away`);
  await picture('one-dead');

  await leader.start();
  await page.getByText('3 peers are one system, which survives 1 failure now.').waitFor({ timeout: pollMs });
  expect(complaints).toEqual([]);
});

test('the page shows the load over time, what the loops decided and why, and that one of them is held', async () => {
  const peer = processes.peers[0]!;
  const mark = page.locator('#load [data-number]').first();
  await mark.hover({ timeout: pollMs });
  await page.locator('#load div', { hasText: 'added, because it should have 3 copies' }).waitFor({ timeout: pollMs });
  await page.locator('#decisions li', { hasText: 'repair' }).first().waitFor({ timeout: pollMs });
  await page.locator('#peers').getByRole('link', { name: 'b', exact: true }).click();
  await page.getByText('Decisions about b').waitFor({ timeout: pollMs });

  expect((await fetch(`http://${peer.http}/hold?loop=merge`, { method: 'POST' })).status).toBe(200);
  await page.getByText('Held on all peers: merge. selfman resume lets them go on.').waitFor({ timeout: pollMs });
  expect((await fetch(`http://${peer.http}/resume`, { method: 'POST' })).status).toBe(200);
  // The peers store their load once a minute.
  await page.locator('#load-legend', { hasText: /\d+ %/ }).waitFor({ timeout: 100_000 });
  await picture('loops');
  expect(complaints).toEqual([]);
});

test('it reads well in the dark and on a small screen', async () => {
  await page.emulateMedia({ colorScheme: 'dark' });
  await page.setViewportSize({ width: 390, height: 800 });
  await page.locator('#peers td.good').first().waitFor({ timeout: pollMs });
  const overflow = await page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth);
  expect(overflow).toBeLessThanOrEqual(0);
  await picture('small-dark');
});

test('a page of another site cannot have the browser tell a peer to leave', async () => {
  const peer = processes.peers[0]!;
  const stranger = await browser.newPage();
  await stranger.setContent(
    `<form method="post" action="http://${peer.http}/leave"><button>Win a prize</button></form>`,
  );
  await stranger.getByText('Win a prize').click();
  await stranger.getByText('Rejected, because the request comes from another web site').waitFor({ timeout: pollMs });
  expect((await processes.status())?.peers.map(({ status }) => status)).toEqual(['alive', 'alive', 'alive']);
});

test('keys that are to have one copy do not hide how many failures the others survive', async () => {
  const [peer] = processes.peers;
  const sent = await fetch(`http://${peer!.http}/replicas?prefix=one/&n=1`, { method: 'POST' });
  expect(sent.status).toBe(200);
  const text = '3 peers are one system, which survives 1 failure now, except for keys with a single copy.';
  await page.getByText(text).waitFor({ timeout: pollMs });
});
