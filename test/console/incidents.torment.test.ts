import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { PeerProcess } from '../fixtures/peers/peerProcess.ts';
import { Processes, pause, portOf } from '../fixtures/peers/processes.ts';
import { ConsolePage, launchBrowser } from './consolePage.ts';

/* The console of peer a is open while something happens to another peer. */

const flags = mkdtempSync(join(tmpdir(), 'selfman-slow-'));
let processes: Processes;
let browser: Browser;
let ui: ConsolePage;

beforeAll(async () => {
  const environment = { SLOW_DISK_FOLDER: flags, NODE_OPTIONS: `--import ${new URL('slowDisk.mjs', import.meta.url)}` };
  [processes, browser] = await Promise.all([Processes.start(3, [], environment), launchBrowser()]);
  await processes.untilWhole();
  ui = await ConsolePage.open(browser, `http://${processes.peers[0]!.http}/#/overview?minutes=15`);
});

afterAll(async () => {
  await browser?.close();
  await processes?.stop();
  rmSync(flags, { recursive: true });
});

/** Sends a batch of writes to a peer every 50 ms until `act` is done. */
async function duringWrites(peer: PeerProcess, batch: number, act: () => Promise<void>): Promise<void> {
  const redis = new Redis(Number(portOf(peer.redis)), '127.0.0.1');
  let isDone = false;
  const writing = (async () => {
    while (!isDone)
      await Promise.allSettled([pause(50), ...Array.from({ length: batch }, (_, i) => redis.incr(`n:${i}`))]);
  })();
  await act().finally(async () => {
    isDone = true;
    await writing;
    redis.disconnect();
  });
}

async function names(cause: RegExp, picture: string): Promise<void> {
  await ui.sees(cause, ui.card('Needs attention'));
  await ui.picture(picture);
}

function isOver(cause: RegExp): Promise<void> {
  return ui.page.getByText(cause).waitFor({ state: 'detached' });
}

test('a slow disk', async () => {
  const peer = processes.peers[1]!;
  const flag = join(flags, String((await peer.status())!.self.processId));
  await duringWrites(peer, 1, async () => {
    writeFileSync(flag, '');
    await names(/The disk of peer b is slow: a sync takes \d+ ms/, 'slow-disk');
    expect(await ui.page.getByText(/disk of peer [ac] is slow|flash crowd/).count()).toBe(0);
    rmSync(flag);
    await isOver(/is slow/);
  });
});

test('a flash crowd', async () => {
  await duringWrites(processes.peers[2]!, 300, () =>
    names(/A flash crowd: peer c gets [\d,]+ commands per second/, 'flash-crowd'),
  );
  await isOver(/flash crowd/);
});

test('a dead peer, and then a lost majority', async () => {
  await processes.peers[1]!.kill();
  await names(/Peer b is dead\./, 'dead');
  await processes.peers[2]!.kill();
  await names(/Peer c is dead\./, 'lost-majority');
  await ui.sees('2 cells have lost their majority');
  // The history needs no majority.
  await ui.page.reload();
  await ui.sees(/^a [\d.]+ %/, ui.page.getByRole('figure', { name: 'Processor' }));
  expect(ui.complaints).toEqual([]);
});
