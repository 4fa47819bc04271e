import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { outcomeOf, run } from '../fixtures/peers/processes.ts';
import { DeployedWiki, dumpOf, wikiFolder } from './deployedWiki.ts';

const patience = { timeout: 60_000 };
const quiet = ['--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update'];

let wiki: DeployedWiki;
const browsers: Browser[] = [];
let ada: Page;
let bob: Page;
/** Errors of scripts, dialogs and violations of the content security policy. */
const complaints: string[] = [];

async function openBrowser(): Promise<Page> {
  const executablePath = (await run('sh', ['-c', 'command -v chromium'])).trim();
  const browser = await chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-sync', ...quiet] });
  browsers.push(browser);
  const page = await browser.newPage({ viewport: { width: 400, height: 800 } });
  page.setDefaultTimeout(patience.timeout);
  page.on('pageerror', (error) => complaints.push(String(error)));
  page.on('dialog', (dialog) => complaints.push(dialog.message()));
  page.on('console', (message) => /Content Security Policy/.test(message.text()) && complaints.push(message.text()));
  return page;
}

beforeAll(async () => {
  wiki = await DeployedWiki.start();
  await wiki.deploy();
  [ada, bob] = await Promise.all([openBrowser(), openBrowser()]);
}, 300_000);

afterAll(async () => {
  await Promise.all(browsers.map((browser) => browser.close()));
  await wiki?.apps.stop();
});

async function edit(page: Page, title: string, from: string, to: string): Promise<void> {
  await page.goto(wiki.url(`/edit/${title}`));
  await page.fill('textarea', (await page.inputValue('textarea')).replace(from, to));
}

const importDump = (xml: string) => wiki.apps.selfmanWith(xml, 'run', 'wiki', '--', 'node', 'dist/import.js');
const clickSave = (page: Page) => page.getByRole('button', { name: 'Save' }).click();
const shows = (page: Page, text: string) => page.locator('article', { hasText: text }).waitFor();

test('the tests of the merge, the renderer and the dump reader pass', async () => {
  await run('npm', ['ci', '--prefer-offline', '--no-audit'], 120_000, wikiFolder);
  const { code, out } = await outcomeOf('npm', ['test'], { cwd: wikiFolder });
  expect(code, out).toBe(0);
});

test('an edit updates history, diff, backlinks, categories, search and recent changes', async () => {
  const lists = ['/links/Earth', '/category/Rocks', '/search?q=grey+ORBITS', '/links/Sun', '/search?q=moo&in=titles'];
  await wiki.save('Moon', 0, "'''Grey''', orbits [[earth]]. [[Category:Rocks]]", 'wikitext');
  expect(await Promise.all(lists.map((path) => wiki.titles(path)))).toEqual([
    ['Moon'],
    ['Moon'],
    ['Moon'],
    [],
    ['Moon'],
  ]);
  await wiki.save('Moon', 1, '**White**, orbits the [[Sun]].');
  expect(await Promise.all(lists.map((path) => wiki.titles(path)))).toEqual([[], [], [], ['Moon'], ['Moon']]);
  expect(await wiki.titles('/recent')).toEqual(['Moon', 'Moon']);
  expect((await wiki.request('/history/Moon')).body.match(/Revision \d/g)).toEqual(['Revision 2', 'Revision 1']);
  expect((await wiki.request('/diff/Moon?to=2')).body).toMatch(/<del>[^<]*Grey.*<ins>[^<]*White/s);
  await wiki.save('Luna', 0, '#REDIRECT [[moon]]');
  await wiki.save('Loop', 0, '#REDIRECT [[Loop]]');
  await ada.goto(wiki.url('/wiki/Luna'));
  expect(await ada.textContent('article strong')).toBe('White');
  expect((await ada.goto(wiki.url('/wiki/Loop')))?.status()).toBe(200);
});

test('concurrent edits of different paragraphs all succeed, and repeating them changes nothing', async () => {
  const words = ['a', 'b', 'c', 'd', 'e', 'f'];
  const base = words.join('\n\n');
  await wiki.save('Busy', 0, base);
  const saves = [...words, ...words].map((word) => wiki.save('Busy', 1, base.replace(word, word.toUpperCase())));
  expect((await Promise.all(saves)).map(({ status }) => status)).toEqual(Array(12).fill(303));
  expect(await wiki.source('Busy')).toEqual([7, base.toUpperCase()]);
});

test('the second editor of a paragraph sees both versions and keeps all text, also after a reload', async () => {
  await wiki.save('Tea', 0, 'Green.\n\nLoose.\n\nHot.');
  await Promise.all([
    edit(ada, 'Tea', 'Green', 'Black'),
    edit(bob, 'Tea', 'Green.\n\nLoose.\n\nHot', 'White.\n\nLoose.\n\nCold'),
  ]);
  await clickSave(ada);
  await bob.getByText('This page has a newer revision').waitFor();
  await clickSave(bob);
  await bob.locator('.conflict').waitFor();
  expect(await bob.locator('.conflict pre').allTextContents()).toEqual(['Black.', 'White.']);
  await bob.reload();
  expect(await bob.inputValue('textarea')).toMatch(/Black\..*White\..*Cold\.$/s);
  await bob.fill('textarea', 'Black or white.\n\nCold.');
  await clickSave(bob);
  await shows(ada, 'Black or white.');
});

test('a save whose response is lost is repeated without a second revision', async () => {
  await wiki.save('Lost', 0, 'One.');
  await edit(ada, 'Lost', 'One', 'Two');
  await ada.route(
    '**/edit/Lost',
    async (route) => {
      await wiki.request('/edit/Lost', Object.fromEntries(new URLSearchParams(route.request().postData()!)));
      await wiki.save('Lost', 2, 'Three.');
      await route.abort();
    },
    { times: 1 },
  );
  await clickSave(ada);
  await shows(ada, 'Three.');
  expect(await wiki.source('Lost')).toEqual([3, 'Three.']);
});

test('hostile titles and texts stay text', async () => {
  const text = '\n</textarea></article><script>alert(1)</script><img src=x onerror=alert(2)> [x](javascript:alert(3))';
  const titles = [
    '</title><script>alert("x")</script>',
    `a/../'b'?c#d&e`,
    '..',
    '100% %2F',
    'C++ &amp; \\',
    'שלום (عالم)',
  ];
  for (const [i, title] of titles.entries()) {
    const { headers } = await wiki.save(title, 0, text, i % 2 === 0 ? 'wikitext' : 'markdown');
    await ada.goto(wiki.url(headers.location!));
    expect(await ada.textContent('h1')).toBe(title);
    expect(await ada.textContent('article')).toContain('<script>alert(1)</script><img src=x');
    await ada.getByRole('link', { name: 'Edit', exact: true }).click();
    expect(await ada.inputValue('textarea')).toBe(text);
  }
  await ada.goto(wiki.url('/pages'));
  expect(await ada.locator('main li').allTextContents()).toEqual(expect.arrayContaining(titles));
  expect((await wiki.request('/pages')).headers['content-security-policy']).toContain("default-src 'none'");
  expect(complaints).toEqual([]);
});

test('posts from other sites and input beyond a limit are refused', async () => {
  const form = { base: '0', text: 'x', format: 'plain' };
  for (const headers of [{ origin: 'https://example.org' }, { origin: 'null' }, { 'sec-fetch-site': 'same-site' }])
    expect((await wiki.request('/edit/Refused', form, headers)).status).toBe(403);
  for (const text of ['x'.repeat(10_000_000), 'é'.repeat(5_000_000)]) {
    const { status, body } = await wiki.save('Refused', 0, text);
    expect([status, body.includes('The limit is 2,097,152 bytes.')]).toEqual([413, true]);
  }
  expect((await wiki.save('x'.repeat(256), 0, 'x')).status).toBe(413);
  expect((await wiki.save('Refused', 9, 'x')).status).toBe(400);
  expect((await wiki.request('/source/Refused')).status).toBe(404);
  const { origin, host } = new URL(wiki.url('/'));
  expect((await wiki.request('/edit/Accepted', form, { origin, host })).status).toBe(303);
  const largest = 'x'.repeat(2_097_152);
  await wiki.save('Large', 0, largest, 'plain');
  expect((await wiki.source('Large'))[1] === largest).toBe(true);
});

test('a text that is too costly to format is stored and shown as plain text', async () => {
  // Its HTML would have 27 MB.
  const saving = wiki.save('Slow', 0, `${'>'.repeat(50)}\n\n`.repeat(20_000));
  expect((await wiki.save('Fast', 0, '*Fast*')).status).toBe(303);
  expect((await saving).status).toBe(303);
  expect((await wiki.request('/wiki/Slow')).body.includes('This page is too complex to format.')).toBe(true);
  expect(await wiki.titles('/unindexed')).toContain('Slow');
});

test('a search for two common words pages through all matches', async () => {
  const titles = Array.from({ length: 260 }, (_, i) => `N${1000 + i}`);
  const dump = dumpOf(Object.fromEntries(titles.map((title, i) => [title, [i % 4 === 0 ? 'common rare' : 'common']])));
  await importDump(dump);
  const first = await wiki.titles('/search?q=common+rare&in=texts');
  const second = await wiki.titles(`/search?q=common+rare&in=texts&after=${first.at(-1)}`);
  expect([first.length, [...first, ...second]]).toEqual([50, titles.filter((_, i) => i % 4 === 0)]);
});

test('a truncated dump gets an error, and the whole dump continues after it', async () => {
  const dump = dumpOf({ Old: ['first', 'second'], Cut: ['third', 'fourth'] });
  await expect(importDump(dump.slice(0, dump.indexOf('fourth')))).rejects.toThrow(/truncated.*in the page "Cut"/);
  expect([await wiki.source('Old'), await wiki.source('Cut')]).toEqual([
    [2, 'second'],
    [1, 'third'],
  ]);
  expect(await importDump(dump)).toContain('1 revisions imported, 3 already present');
  expect(await wiki.source('Cut')).toEqual([2, 'fourth']);
});

test('an open page follows edits again after all instances were killed', async () => {
  await wiki.save('Open', 0, 'Before.');
  await ada.goto(wiki.url('/wiki/Open'));
  expect(wiki.killAll('dist/main.js')).toBe(2);
  await expect.poll(async () => (await wiki.save('Open', 1, 'After.')).status, patience).toBe(303);
  await shows(ada, 'After.');
});

test('two browsers edit one page while the leader is killed, lose nothing and see each other', async () => {
  await wiki.save('Shared', 0, 'Ada 0.\n\nBob 0.');
  const leader = await wiki.apps.processes.leader();
  await wiki.avoid(leader);
  for (let round = 1; round <= 3; round++) {
    await edit(ada, 'Shared', `Ada ${round - 1}`, `Ada ${round}`);
    await edit(bob, 'Shared', `Bob ${round - 1}`, `Bob ${round}`);
    await Promise.all([clickSave(ada), round === 2 && leader.kill(), clickSave(bob)]);
    for (const page of [ada, bob]) await shows(page, `Ada ${round}. Bob ${round}.`);
  }
  expect(await wiki.source('Shared')).toEqual([7, 'Ada 3.\n\nBob 3.']);
  expect(complaints).toEqual([]);
});

test('without a majority, pages are served with a notice, and an edit is saved when a peer is back', async () => {
  const running = wiki.apps.processes.peers.filter((peer) => peer.isRunning);
  const instances = (await wiki.apps.app('wiki'))!.instances;
  const survivor = running.find(({ name }) => instances.some(({ peer, state }) => peer === name && state === 'ready'));
  const other = running.find((peer) => peer !== survivor)!;
  await wiki.avoid(other);
  await edit(ada, 'Shared', 'Ada 3', 'Ada 4');
  await other.kill();
  const page = async () => (await wiki.request('/wiki/Shared')).body;
  await expect.poll(page, patience).toMatch(/may be out of date.*Ada 3/s);
  await clickSave(ada);
  await other.start();
  await shows(ada, 'Ada 4.');
  await expect.poll(page, patience).not.toContain('may be out of date');
});
