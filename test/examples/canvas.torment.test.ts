import { join } from 'node:path';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { connect, json, must, tupleKey } from '../../src/sdk/client/node/index.ts';
import { HostedApps } from '../fixtures/peers/hostedApps.ts';
import { portOf, run } from '../fixtures/peers/processes.ts';

const quiet = ['--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update'];
const wait = { timeout: 30_000, interval: 20 };
const complaints: string[] = [];
let apps: HostedApps;
let browser: Browser;
let ada: Page;
let bob: Page;

async function open(name: string, ingress: string, width: number): Promise<Page> {
  const page = await browser.newPage({ viewport: { width, height: 760 } });
  page.on('pageerror', (error) => complaints.push(String(error)));
  page.on('console', (message) => /Content Security/.test(message.text()) && complaints.push(message.text()));
  await page.goto(`http://canvas.localhost:${portOf(ingress)}/`);
  await page.getByLabel('Your name').fill(name);
  await saved(page);
  return page;
}

const saved = (page: Page) => page.getByText('Saved', { exact: true }).waitFor(wait);
const shapesOf = (page: Page) =>
  page.$$eval('svg g', (groups) => groups.map((one) => `${one.dataset.id} ${one.getAttribute('transform')}`));
const holdersOf = async (page: Page) => (await page.locator('.held .holder').allTextContents()).join();
const choose = (page: Page, tool: string) => page.locator('label', { hasText: tool }).click();

/** Moves the mouse to a point of the board, whose side is 1,000. */
async function moveTo(page: Page, x: number, y: number): Promise<void> {
  const box = (await page.locator('svg').boundingBox())!;
  await page.mouse.move(box.x + (x * box.width) / 1_000, box.y + (y * box.height) / 1_000, { steps: 2 });
}

async function press(page: Page, [x, y]: readonly number[], [toX, toY]: readonly number[]): Promise<void> {
  await moveTo(page, x!, y!);
  await page.mouse.down();
  await moveTo(page, toX!, toY!);
}

beforeAll(async () => {
  apps = await HostedApps.start();
  await apps.selfman('deploy', join(import.meta.dirname, '../../examples/canvas'));
  await apps.processes.untilWhole();
  browser = await chromium.launch({
    executablePath: (await run('sh', ['-c', 'command -v chromium'])).trim(),
    args: ['--no-sandbox', '--disable-gpu', '--disable-sync', ...quiet],
  });
}, 400_000);

afterAll(async () => {
  await browser?.close();
  await apps?.stop();
});

/** The peer that leads the cell of the application's keys, and the ingresses of the others. */
async function roles() {
  const { cells } = (await apps.processes.status())!;
  const name = cells[0]!.leader;
  const { ingresses } = (await apps.app('canvas'))!;
  const others = ingresses.filter(({ peer }) => peer !== name).map(({ address }) => address);
  return { leader: apps.processes.peers.find((peer) => peer.name === name)!, others };
}

test('a drag shows its holder and its movement, keeps others out, and ends with its connection', async () => {
  const { others } = await roles();
  ada = await open('<b>Ada</b>', others[0]!, 1_100);
  bob = await open('Bob', others[1]!, 400);
  await choose(ada, 'Box');
  await press(ada, [100, 100], [300, 300]);
  await ada.mouse.up();
  await expect.poll(() => shapesOf(bob), wait).toHaveLength(1);

  const guest = await open('Eve', others[0]!, 800);
  for (const page of [ada, bob, guest]) await choose(page, 'Move');
  await press(guest, [200, 200], [600, 600]);
  await expect.poll(() => holdersOf(bob), wait).toBe('Eve');
  await expect.poll(() => shapesOf(bob), wait).toEqual(await shapesOf(guest));
  await press(bob, [600, 600], [700, 700]);
  await bob.getByText('Eve is moving this shape.').waitFor(wait);
  await bob.mouse.up();
  await guest.close();
  await expect.poll(() => shapesOf(ada), wait).toEqual([expect.stringMatching(/translate\((99|100) (99|100)\)/)]);

  await press(ada, [200, 200], [700, 300]);
  await expect.poll(() => holdersOf(bob), wait).toBe('<b>Ada</b>');
  const folder = process.env['SELFMAN_PICTURES'] ?? apps.processes.folder;
  await Promise.all([ada, bob].map((page, i) => page.screenshot({ path: join(folder, `canvas-${i}.png`) })));
  await ada.mouse.up();
  await expect.poll(() => holdersOf(bob), wait).toBe('');
  expect(await shapesOf(bob)).toEqual(await shapesOf(ada));
});

test('other origins and invalid messages are refused', async () => {
  const [ingress] = (await roles()).others;
  const closeCode = (origin: string, message: string) => {
    const socket = new WebSocket(`ws://${ingress}/boards/main`, { headers: { host: 'canvas.localhost', origin } });
    socket.on('open', () => socket.send(message));
    return new Promise((resolve) => socket.on('close', resolve));
  };
  expect(await closeCode('http://example.org', '{"kind":"drag","at":{"x":1,"y":1}}')).toBe(1008);
  expect(await closeCode('http://canvas.localhost', '{"kind":"add"}')).toBe(1008);
  expect(await closeCode('http://canvas.localhost', 'x'.repeat(100_000))).toBe(1009);
});

async function openBoard(name: string): Promise<Page> {
  const [ingress] = (await roles()).others;
  const page = await browser.newPage();
  page.on('pageerror', (error) => complaints.push(String(error)));

  await page.goto(`http://canvas.localhost:${portOf(ingress!)}/?board=${encodeURIComponent(name)}`);
  return page;
}

test('each text names a board of its own, and is shown as text', async () => {
  for (const name of ['team red', 'team blue', 'team', 'планы', '..', '<b>a/b?c#%&+\0', '界'.repeat(200)]) {
    const page = await openBoard(name);
    await saved(page);
    expect(await page.textContent('h1')).toBe(name);
    expect(await shapesOf(page)).toEqual([]);

    await press(page, [100, 100], [300, 300]);
    await page.mouse.up();

    const second = await openBoard(name);
    await expect.poll(() => shapesOf(second), wait).toHaveLength(1);
    await Promise.all([page.close(), second.close()]);
  }
});

test('a page of an earlier release reaches the same board', async () => {
  const [ingress] = (await roles()).others;
  const updates: unknown[] = [];

  const socket = new WebSocket(`ws://${ingress}/boards/team`, { headers: { host: 'canvas.localhost' } });
  socket.on('message', (data) => updates.push(JSON.parse(String(data))));

  await expect.poll(() => updates, wait).toContainEqual({ kind: 'board', shapes: [expect.anything()], holds: [] });
  socket.close();
});

test('a name beyond the limit is refused, not cut', async () => {
  const page = await openBoard('x'.repeat(201));

  await page.getByText('The name has 201 characters. Use at most 200.').waitFor(wait);
  expect(await page.locator('svg').count()).toBe(0);
  await page.close();
});

test('two browsers draw while the leader is killed, and every line is stored', async () => {
  const { leader } = await roles();
  const lines = 12;
  await Promise.all(
    [ada, bob].map(async (page, row) => {
      await choose(page, 'Pen');
      for (let i = 0; i < lines; i++) {
        if (page === ada && i === lines / 2) await leader.kill();
        await press(page, [50 + 70 * i, 600 + 200 * row], [90 + 70 * i, 700 + 200 * row]);
        await page.mouse.up();
      }
    }),
  );
  for (const page of [ada, bob]) await expect.poll(() => shapesOf(page), wait).toHaveLength(1 + 2 * lines);
  await Promise.all([ada, bob].map(saved));
  expect(await shapesOf(ada)).toEqual(await shapesOf(bob));

  const { store, close } = await connect(apps.processes.peers.map(({ redis }) => redis).join());
  const tuples = tupleKey(['main', 'shape']);
  const prefix = 'selfman:store:canvas.data:';
  const keys = { encode: (key: string) => key, decode: (key: string) => key };
  const { entries } = must(await store.as(keys, json()).range({ prefix: prefix + tuples.encode([]) }));
  await close();
  expect(entries.map(({ value }) => value.id)).toEqual((await shapesOf(ada)).map((one) => one.split(' ')[0]));
  expect(complaints).toEqual([]);
});
