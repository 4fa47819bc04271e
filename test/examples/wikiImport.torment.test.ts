import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { program } from '../fixtures/peers/hostedApps.ts';
import type { PeerProcess } from '../fixtures/peers/peerProcess.ts';
import { until } from '../fixtures/peers/processes.ts';
import { DeployedWiki, dumpOf } from './deployedWiki.ts';

const pageCount = 20;
const revisionCount = 25;
const waitMs = 60_000;

let wiki: DeployedWiki;
beforeAll(async () => {
  wiki = await DeployedWiki.start();
  await wiki.deploy();
}, 300_000);
afterAll(() => wiki?.apps.stop());

/** Starts the import command through a peer. The caller writes the dump to `child.stdin`. */
function startImport(peer: PeerProcess) {
  const words = [program, 'run', '--data', peer.data, 'wiki', '--', 'node', 'dist/import.js'];
  const child = spawn(process.execPath, words);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
  child.stdin.on('error', () => undefined);
  return { child, ended: once(child, 'close').then(([code]) => ({ code, output })) };
}

/** Imports a dump while the first `count` formatting tasks time out, as they do on an overloaded machine. */
function importWithTimeouts(dump: string, count: number): Promise<string> {
  const script = `
    const { limits } = await import('./dist/limits.js');
    let tasks = 0;
    Object.defineProperty(limits, 'taskMs', { get: () => (tasks++ < ${count} ? 1 : ${waitMs}) });
    await import('./dist/import.js');`;

  return wiki.apps.selfmanWith(dump, 'run', 'wiki', '--', 'node', '--eval', `(async () => {${script}})()`);
}

/** Takes far more than a millisecond to format. */
const longTextIn = (category: string): string => `${'[[Sun]] shines.\n'.repeat(5_000)}[[Category:${category}]]`;

test('the importer indexes a page again after a timeout', async () => {
  expect(await importWithTimeouts(dumpOf({ Rain: [longTextIn('Weather')] }), 1)).toContain('Done');

  expect(await wiki.titles('/category/Weather')).toEqual(['Rain']);
  expect(await wiki.titles('/unindexed')).toEqual([]);
});

test('the importer names a page that it cannot index, and an instance indexes it later', async () => {
  const importing = importWithTimeouts(dumpOf({ Albedo: [longTextIn('Climate')] }), Infinity);
  await expect(importing).rejects.toThrow('Stored "Albedo" without its links and categories');

  await expect.poll(() => wiki.titles('/category/Climate'), { timeout: 2 * waitMs, interval: 500 }).toEqual(['Albedo']);
  expect(await wiki.titles('/links/Sun')).toContain('Albedo');
  expect(await wiki.titles('/unindexed')).toEqual([]);
  expect((await wiki.source('Albedo'))[0]).toBe(1);
}, 300_000);

interface Scene {
  /** The peer that runs the importer, and the leader. */
  readonly host: PeerProcess;
  readonly leader: PeerProcess;
  readonly command: ReturnType<typeof startImport>['child'];
}

/** `survives`: the first run goes on to the end. */
const faults: { name: string; survives: boolean; kill: (scene: Scene) => unknown }[] = [
  { name: 'importer', survives: false, kill: () => expect(wiki.killAll('dist/import.js')).toBe(1) },
  { name: 'command', survives: false, kill: ({ command }) => command.kill('SIGKILL') },
  { name: 'instances', survives: true, kill: () => expect(wiki.killAll('dist/main.js')).toBeGreaterThan(0) },
  { name: 'leader', survives: true, kill: ({ leader }) => leader.kill() },
  { name: 'peer of the importer', survives: false, kill: ({ host }) => host.kill() },
];

test.each(faults)(
  'an import has each revision once after kill -9 of the $name',
  async ({ name, survives, kill }) => {
    const { processes } = wiki.apps;
    const textsOf = (page: number) => Array.from({ length: revisionCount }, (_, i) => `Page ${page}, word${i}`);
    const pages = Object.fromEntries(Array.from({ length: pageCount }, (_, i) => [`${name} ${i}`, textsOf(i)]));
    const dump = gzipSync(dumpOf(pages));
    const leader = await processes.leader();
    const host = processes.peers.find((peer) => peer !== leader)!;
    await wiki.avoid(leader);
    const first = startImport(host);
    // The end is held back, so the import cannot finish before the fault.
    first.child.stdin.write(dump.subarray(0, -200));
    await until('the first revisions', async () => (await wiki.source(`${name} 1`))[0] >= 1 || undefined, waitMs);
    await kill({ host, leader, command: first.child });
    first.child.stdin.end(dump.subarray(-200));
    const { code, output } = await first.ended;
    expect(code === 0, output).toBe(survives);

    for (const peer of processes.peers) if (!peer.isRunning) await peer.start();
    await processes.untilWhole();
    const second = startImport(leader);
    second.child.stdin.end(dump);
    expect(await second.ended).toEqual({
      code: 0,
      output: expect.stringMatching(survives ? /Done.* 0 revisions/ : /Done/),
    });
    await until(
      'the wiki',
      async () => {
        await wiki.avoid(host);
        return (await wiki.request('/recent').catch(() => undefined))?.status === 200 || undefined;
      },
      waitMs,
    );
    for (const [title, texts] of Object.entries(pages)) {
      const numbered = texts.map((text, i) => [i + 1, text]);
      expect(await Promise.all(texts.map((_, i) => wiki.source(title, i + 1)))).toEqual(numbered);
      expect(await wiki.source(title)).toEqual(numbered.at(-1));
    }
    expect(await wiki.titles(`/search?q=${encodeURIComponent(name)}+word3`)).toEqual([]);
  },
  300_000,
);
