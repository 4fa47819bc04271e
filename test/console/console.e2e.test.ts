import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { HostedApps, program } from '../fixtures/peers/hostedApps.ts';
import type { PeerProcess } from '../fixtures/peers/peerProcess.ts';
import { portOf, run } from '../fixtures/peers/processes.ts';
import { ConsolePage, launchBrowser, patience } from './consolePage.ts';

const markup = '<img src=x onerror=alert(1)>';
const healthy = '3 peers are one system, which survives 1 failure now.';

let apps: HostedApps;
let peer: PeerProcess;
let browser: Browser;
let ui: ConsolePage;
let redis: Redis;
/** Deployments run while the first tests do. */
let deployed: Promise<unknown>;

function deploy(release: string): Promise<string> {
  return apps.deploy('shop', {
    'selfman.yaml': `name: shop
services:
  web: { command: node web.mjs, instances: 1 }
jobs:
  nightly: { command: node -v, schedule: "0 3 1 1 *" }`,
    'web.mjs': `import { createServer } from 'node:http';
createServer((_, response) => response.end('${release}')).listen(process.env.PORT);
let count = 0;
setInterval(() => console.log('${release} ${markup}', ++count), 500);`,
  });
}

beforeAll(async () => {
  [apps, browser] = await Promise.all([HostedApps.start(), launchBrowser()]);
  await apps.processes.untilWhole();
  const leader = await apps.processes.leader();
  peer = apps.processes.peers.find((one) => one !== leader)!;
  redis = new Redis(Number(portOf(peer.redis)), '127.0.0.1');
  deployed = deploy('first').then(() => deploy('second'));
  ui = await ConsolePage.open(browser, `http://${peer.http}/`);
});

afterEach(async () => {
  expect(await ui.accessibilityProblems()).toEqual([]);
  expect(ui.complaints).toEqual([]);
});

afterAll(async () => {
  redis?.disconnect();
  await browser?.close();
  await apps?.stop();
});

test('the page with its script and its styles has less than 200 kB', async () => {
  const sizeOf = async (path: string) => (await (await fetch(`http://${peer.http}/${path}`)).arrayBuffer()).byteLength;
  const sizes = await Promise.all(['', 'page.js', 'page.css'].map(sizeOf));

  expect(sizes.reduce((sum, bytes) => sum + bytes)).toBeLessThan(200_000);
});

test('keys of every type are created, shown as text, edited and deleted', async () => {
  await ui.visit('Data');
  const create = async (Type: string, values: Record<string, string>): Promise<void> => {
    await ui.act('New key', { Key: `t:${Type}`, Type });
    await ui.answer(values);
    await ui.outcome('The key is created.');
    await ui.sees(new RegExp(`^${Type}, `), ui.card(`t:${Type}`));
  };
  const change = async (button: RegExp, fields: Record<string, string> = {}): Promise<void> => {
    await ui.act(button, fields);
    await ui.outcome(/is (saved|added|removed|deleted)/);
  };
  await create('string', { Value: markup });
  await ui.sees(markup);
  await change(/^Expire/, { Seconds: '1000' });
  await ui.act(/^Expire/);
  await ui.outcome('The expiry is unchanged.');

  // A refused edit keeps its text.
  await ui.page.getByRole('button', { name: /^Edit/ }).click();
  await redis.set('t:string', 'Bern', 'KEEPTTL');
  await ui.answer({ Value: 'Zürich' });
  await ui.sees('Save again to replace: Bern', ui.page.getByRole('dialog'));
  await ui.picture('refused-edit');
  await ui.answer();
  await ui.outcome('The value is saved.');
  expect([await redis.get('t:string'), (await redis.ttl('t:string')) > 0]).toEqual(['Zürich', true]);
  // An edit does not bring back a key that has expired while its dialog was open.
  await ui.page.getByRole('button', { name: /^Edit/ }).click();
  await redis.del('t:string');
  await ui.answer({ Value: 'late' });
  await ui.sees('It does not exist any more.', ui.page.getByRole('dialog'));
  await ui.page.getByRole('button', { name: 'Cancel' }).click();
  expect(await redis.exists('t:string')).toBe(0);
  await create('hash', { Field: markup, Value: '1' });
  await ui.act(/^Add/, { Field: markup, Value: '\\xff' });
  await ui.sees('This field exists already', ui.page.getByRole('dialog'));
  expect(await redis.hget('t:hash', markup)).toBe('1');
  await ui.answer();
  await ui.outcome('The element is replaced.');
  expect(await redis.hgetBuffer('t:hash', markup)).toEqual(Buffer.of(255));
  await ui.sees('\\xff');
  await change(/^Edit/, { Value: '2' });
  expect(await redis.hgetall('t:hash')).toEqual({ [markup]: '2' });
  await create('list', { Value: 'a' });
  await change(/^Add/, { Value: 'b' });
  await change(/^Edit: Edit index 1/, { Value: 'c' });
  await change(/^Remove: Remove index 0/);
  expect(await redis.lrange('t:list', 0, -1)).toEqual(['c']);
  await create('zset', { Member: 'm', Score: '1' });
  await change(/^Edit/, { Score: '2.5' });
  expect(await redis.zscore('t:zset', 'm')).toBe('2.5');
  await create('stream', { Field: 'kind', Value: 'login' });
  await ui.sees('kind: login');
  await create('set', { Member: 'm' });
  await change(/^Delete/);
  expect(await redis.exists('t:set')).toBe(0);
  expect(await ui.page.locator('main img').count()).toBe(0);
});

test('keys are browsed by prefix in pages, keep their bytes, and are watched', async () => {
  await redis.mset(Object.fromEntries(Array.from({ length: 60 }, (_, i) => [`p*:${100 + i}`, 'x'])));
  await redis.set(Buffer.from('p*:\xff', 'latin1'), Buffer.from([0, 255, 13, 65]));
  await ui.page.getByRole('button', { name: 'Show' }).click();
  await ui.page.getByRole('link', { name: 'p*:', exact: true }).click();
  await ui.page.getByRole('link', { name: 'Up', exact: true }).waitFor();
  await ui.page.getByRole('link', { name: 'p*:100' }).waitFor();
  await ui.page.getByRole('link', { name: 't:hash' }).waitFor({ state: 'detached' });
  await ui.card('Keys').getByRole('button', { name: 'Next' }).click();
  await ui.page.getByRole('link', { name: 'p*:\\xff' }).click();
  await ui.sees('\\x00\\xff\\x0dA');
  await ui.act(/^Edit/);
  await ui.outcome('The value is saved.');
  expect([...(await redis.getBuffer(Buffer.from('p*:\xff', 'latin1')))!]).toEqual([0, 255, 13, 65]);

  await ui.page.getByRole('button', { name: 'Watch changes' }).click();
  await ui.sees('Watching.');
  const isListed = async (): Promise<boolean> => {
    await redis.set('p*:new', markup);
    return ui.card('Changes').getByText(markup).first().isVisible();
  };
  await expect.poll(isListed, { ...patience, interval: 300 }).toBe(true);
  await ui.picture('data');
});

test('a search with a pattern leads to its prefix', async () => {
  await ui.page.getByRole('textbox', { name: 'Prefix' }).fill('t:*');
  await ui.page.getByRole('button', { name: 'Show' }).click();
  await ui.sees('No key begins with t:*.');
  await ui.picture('pattern');

  await ui.page.getByRole('link', { name: 'Show the keys that begin with t:' }).click();
  await ui.page.getByRole('link', { name: 't:hash' }).waitFor();
});

test('the policy is checked, compared and set, and a backup is downloaded', async () => {
  await ui.visit('Policy');
  const editor = ui.page.getByRole('textbox', { name: 'Policy document' });
  await editor.fill('goals:\n  cpu: lots');
  await ui.page.getByRole('button', { name: 'Apply' }).click();
  await ui.sees('Invalid goals.cpu');
  await editor.fill('goals:\n  cpu: 95%');
  await ui.page.getByRole('button', { name: 'Test on the last day' }).click();
  await ui.sees(/With this policy the loops would have|Nothing was measured yet/);
  await ui.page.getByRole('button', { name: 'Apply' }).click();
  await ui.sees('goals.cpu: 70% (default) -> 95%', ui.page.getByRole('dialog'));
  expect(await ui.accessibilityProblems()).toEqual([]);

  // Another operator stores a setting while the confirmation is open.
  const body = `alerts.webhook: http://${peer.http}/${'long'.repeat(30)}`;
  await fetch(`http://${peer.http}/policy`, { method: 'PUT', body });
  await ui.answer();
  await ui.outcome('The policy has changed meanwhile.');
  await ui.sees('longlong', ui.card('Settings at this peer'));
  const lastColumn = (await ui.page.getByRole('columnheader', { name: 'From' }).boundingBox())!;
  expect(lastColumn.x + lastColumn.width).toBeLessThan(ui.page.viewportSize()!.width);
  await ui.picture('policy');

  await ui.page.getByRole('button', { name: 'Apply' }).click();
  await ui.sees('The document leaves out alerts');
  await editor.fill('goals:\n  cpu: 95%\nalerts: none');
  await ui.page.getByRole('button', { name: 'Apply' }).click();
  await ui.sees('alerts.webhook', ui.page.getByRole('dialog'));
  await ui.answer();
  await ui.outcome('Version 2 of the policy is stored');

  await ui.visit('Backups');
  const downloading = ui.page.waitForEvent('download');
  await ui.page.getByRole('link', { name: 'Download a backup' }).click();
  const file = await (await downloading).path();
  await redis.del('t:hash');
  await apps.selfman('restore', '--into-filled', file);
  expect(await redis.hgetall('t:hash')).toEqual({ [markup]: '2' });
});

test('a loop is held and resumed with the keyboard alone', async () => {
  const { keyboard } = ui.page;
  const tabTo = async (name: string): Promise<void> => {
    const focused = () =>
      ui.page.evaluate(() => document.activeElement?.ariaLabel ?? document.activeElement?.textContent);
    for (let i = 0; i < 100 && (await focused()) !== name; i++) await keyboard.press('Tab');
    expect(await focused()).toBe(name);
    await keyboard.press('Enter');
  };
  const held = async () => ((await (await fetch(`http://${peer.http}/loops`)).json()) as { held: string[] }).held;
  await tabTo('Loops');
  await ui.page.getByRole('button', { name: 'Hold the loop merge' }).waitFor();
  await tabTo('Hold: Hold the loop merge');
  await ui.sees('selfman hold merge');
  await keyboard.press('Escape');
  await ui.page.getByRole('dialog').waitFor({ state: 'detached' });
  expect(await held()).toEqual([]);
  // The focus has returned to the button.
  await keyboard.press('Enter');
  await ui.sees('selfman hold merge');
  await tabTo('Hold');
  await ui.outcome('Held on all peers: merge.');
  await ui.act('Resume the loop merge');
  await ui.outcome('No loop is held.');
});

test('an application shows its log and its memory, and is rolled back and scaled with the deploy key', async () => {
  await deployed;
  await ui.visitApp('shop');
  await ui.sees(/\d MiB/, ui.page.getByRole('figure', { name: 'Memory' }));
  await ui.visitTab('Releases');
  await ui.act('Roll shop back to v1');
  await ui.answer({ 'Deploy key': 'wrong' });
  await ui.sees('That is not the deploy key');
  await ui.answer({ 'Deploy key': readFileSync(join(peer.data, 'deploy.key'), 'utf8') });
  await ui.outcome('shop is going back to v1.');
  await ui.sees(/^v1, /, ui.card('shop'));
  await ui.visitTab('Summary');
  await ui.act('Scale web of shop', { Instances: 'many' });
  await ui.outcome('Nothing has changed');
  await ui.act('Scale web of shop', { Instances: '2' });
  await ui.sees('2 of 2');
  expect(await ui.accessibilityProblems()).toEqual([]);
  await ui.picture('application');

  await ui.visitTab('Logs');
  const log = ui.page.getByRole('group', { name: 'Log' });
  await ui.sees(`first ${markup}`, log);
  const before = await log.textContent();
  await expect.poll(() => log.textContent(), patience).not.toBe(before);
  await ui.picture('log');
  await ui.act('Restart shop');
  await ui.outcome('shop is restarting.');
});

test('a job is run now, and its run leads to its output', async () => {
  await ui.visitTab('Jobs');
  await ui.act('Run nightly of shop');
  await ui.sees('done', ui.card('Runs'));
  await ui.picture('jobs');

  await ui
    .card('Runs')
    .getByRole('link', { name: /^nightly@/ })
    .click();
  await ui.sees(/nightly@.* v\d+\.\d+/, ui.page.getByRole('group', { name: 'Log' }));
});

test('the overview shows the load of all peers, and the reason for an action after one click', async () => {
  await ui.visit('Overview');
  await ui.sees(healthy);
  const keys = ui.page.getByRole('figure', { name: 'Processor' }).getByRole('listitem');
  await expect
    .poll(() => keys.allTextContents(), patience)
    .toEqual(['a', 'b', 'c'].map((name) => expect.stringMatching(`^${name} [\\d.]+ %`)));
  await ui.page
    .getByRole('button', { name: /actions? at/ })
    .first()
    .click();
  await ui.sees('added, because it should have 3 copies', ui.card('Load and latency'));
  await ui.picture('overview');
});

test('all views read well in the dark on a small screen', async () => {
  await ui.page.emulateMedia({ colorScheme: 'dark' });
  await ui.page.setViewportSize({ width: 400, height: 800 });
  for (const view of await ui.page.getByRole('navigation', { name: 'Views' }).getByRole('link').allTextContents()) {
    await ui.visit(view);
    await ui.page.getByRole('region').first().waitFor();
    await ui.page.getByText('Loading …').first().waitFor({ state: 'detached' });
    expect([view, await ui.accessibilityProblems()]).toEqual([view, []]);
    await ui.picture(`small-${view}`);
  }
});

test('behind a proxy that changes the host the console loads, and explains what fails', async () => {
  const proxy = createServer((incoming, response) => {
    if (incoming.url!.startsWith('/ops/policy')) {
      response.writeHead(502, { 'content-type': 'text/html' }).end('<h1>Bad Gateway</h1>');
      return;
    }
    // Browsers send these headers only to loopback and with HTTPS.
    const headers = Object.fromEntries(
      Object.entries(incoming.headers).filter(([name]) => !/^(sec-|host$)/.test(name)),
    );
    const url = `http://${peer.http}${incoming.url!.slice('/ops'.length)}`;
    incoming.pipe(
      request(url, { method: incoming.method, headers }, (upstream) => {
        response.once('close', () => upstream.on('error', () => undefined).destroy());
        upstream.pipe(response.writeHead(upstream.statusCode!, upstream.headers));
      }),
    );
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const proxied = await ConsolePage.open(
    browser,
    `http://127.0.0.1:${(proxy.address() as AddressInfo).port}/ops/#/data`,
  );
  await proxied.sees('must pass the Host header unchanged');
  await proxied.visit('Backups');
  await proxied.sees('A proxy in front of the peer answered with status 502.');
  await proxied.page.close();
  proxy.close();
});

test('a page of another site cannot make the browser tell a peer to leave', async () => {
  const stranger = await browser.newPage();
  await stranger.setContent(
    `<form method="post" action="http://${peer.http}/leave"><button>Win a prize</button></form>`,
  );
  await stranger.getByText('Win a prize').click();
  await stranger.getByText('Rejected, because the request comes from another web site').waitFor(patience);
  await stranger.close();
});

test('the overview names a dead peer, says when its own peer is gone, and continues after its restart', async () => {
  await ui.visit('Overview');
  const ring = await run(process.execPath, [program, 'ring', '--http', peer.http]);
  expect(ring).toMatch(/3 peers, in the order of the ring[\s\S]*[0-9a-f]{8} +\w+ +alive +[#.]{24} +[0-9.]+% +leads 1/);
  const other = apps.processes.peers.find((one) => one !== peer)!;
  redis.disconnect();
  await other.kill();
  await ui.sees('survives no failure now');
  await ui.sees(`Peer ${other.name} is dead.`, ui.card('Needs attention'));
  const problem = ui
    .card('Needs attention')
    .getByRole('listitem')
    .filter({ hasText: `Peer ${other.name} is dead.` });
  await problem.getByRole('list', { name: 'Consequences' }).getByRole('listitem').first().waitFor();
  expect(await ui.accessibilityProblems()).toEqual([]);
  await ui.picture('dead-peer');
  await peer.kill();
  await ui.sees('This peer does not answer.');
  await Promise.all([other.start(), peer.start()]);
  await ui.sees(healthy);
  const history = await (await fetch(`http://${peer.http}/history?minutes=15`)).json();
  expect(history.series.commandsPerSecond.some((rate: number | null) => rate !== null && rate > 0)).toBe(true);
});
