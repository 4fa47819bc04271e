import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { query } from '../../bench/hosting/data/dataSystem.mjs';
import { notesApp } from '../../bench/hosting/data/notesApp.mjs';
import { type AppReport, type DataReport, version } from '../../src/management/httpApi/index.ts';
import { streamPaths } from '../../src/video/stream/index.ts';
import { builtCommit } from '../fixtures/builtCommit.ts';
import { ask } from '../fixtures/peers/hostedApps.ts';
import type { PeerProcess } from '../fixtures/peers/peerProcess.ts';
import { outcomeOf, Processes, portOf, run, until } from '../fixtures/peers/processes.ts';
import { makeClip, playedTracks } from '../video/sources.ts';
import { announcementsOf, resourceOf, VideoPeers } from '../video/videoPeers.ts';

/*
 * Three peers of a released commit store every kind of application data, and are then upgraded one by one. Each test
 * continues with the system that the previous one left.
 */
const release = { commit: '5f65bcea', version: '0.4.0' };
const current = join(import.meta.dirname, '../..');
const wait = { timeout: 90_000, interval: 250 };
const stepMs = 300_000;
const clipSeconds = 3;

/** One instance, so two peers forward its requests. Its named component keeps a random value from its first start. */
const shopApp = {
  'selfman.yaml': `services:
  web: { command: node main.mjs, instances: 1, depends_on: [db, data] }
  db: { store: postgres }
  data: { store: redis }
jobs:
  report: { command: echo done, schedule: '0 3 * * *' }
`,
  'main.mjs': `
    import { randomUUID } from 'node:crypto';
    import { createServer } from 'node:http';
    import { openApp } from 'selfman/app';
    import { connect } from 'selfman/client';
    import { component, state } from 'selfman/component';

    let token = '';
    const Token = component('token', {
      setup: (context) => {
        let kept = 'token ' + randomUUID();
        context.onStart(() => {
          context.keepState();
          token = kept;
        });
        return state({ dump: () => kept, load: (stored) => { kept = stored; } });
      },
    });

    const { store } = await connect(process.env.REDIS_URL);
    const app = await openApp(store);
    await app.run('till', Token);
    process.once('SIGTERM', () => app.close().then(() => process.exit()));

    createServer((request, response) => {
      if (request.url !== '/') console.log('served ' + request.url);
      response.end(token);
    }).listen(process.env.PORT, process.env.HOST);`,
};

let released: string;
let processes: Processes;
let videos: VideoPeers;
/** The state of the named component, as the released build stored it. */
let token: string;
/** The first segment of the video, as the released build served it. */
let segment: Buffer;
/** A time before the first upgrade, and the rows of the database at that time. */
let restorePoint: { readonly at: string; readonly ids: readonly number[] };
/** The acknowledged writes. Each is a row in the database and a note in the kept folder. */
const ids: number[] = [];

/** Runs the command line of a checkout at a peer, and returns its output. Throws if it fails. */
function selfman(checkout: string, peer: PeerProcess, command: string, ...words: string[]): Promise<string> {
  const program = join(checkout, 'dist/cli/main.js');
  return run(process.execPath, [program, command, '--data', peer.data, ...words], stepMs, processes.folder);
}

async function deployReleased(name: string, files: Readonly<Record<string, string>>): Promise<void> {
  const folder = join(processes.folder, name);
  mkdirSync(folder);
  for (const [path, text] of Object.entries(files)) writeFileSync(join(folder, path), text);

  // On a slow machine the released runners start after their peer has stopped waiting for their first reports.
  const deploy = () => selfman(released, videos.peer('a'), 'deploy', folder);
  await deploy().catch((error: Error) => {
    if (!error.message.includes('no peer has reported')) throw error;
    return deploy();
  });
}

/** Returns a list from the HTTP API; an empty one while the peer cannot serve it. */
async function listAt<Report>(peer: PeerProcess, path: string): Promise<Report[]> {
  const response = await fetch(`http://${peer.http}${path}`);
  return response.ok ? ((await response.json()) as Report[]) : [];
}

async function dataOf(app: string, peer = videos.peer('a')): Promise<DataReport | undefined> {
  const reports = await listAt<DataReport>(peer, '/app-data');
  return reports.find((report) => report.app === app);
}

async function askAt(peer: PeerProcess, app: string, path = '/', method = 'GET'): Promise<string> {
  const ingress = await until(`the ingress of ${peer.name}`, async () => {
    const reports = await listAt<AppReport>(peer, '/apps');
    return reports.flatMap(({ ingresses }) => ingresses).find((one) => one.peer === peer.name);
  });

  return ask(ingress.address, app, path, method, '');
}

async function databaseUrlAt(peer: PeerProcess): Promise<string> {
  const output = await selfman(peer.checkout, peer, 'run', 'shop', '--', 'printenv', 'DATABASE_URL');
  return output.trim();
}

async function orderIdsAt(url: string): Promise<number[]> {
  const rows = await query(url, 'select id from orders order by id');
  return rows.map(({ id }) => id);
}

async function firstSegmentAt(url: string): Promise<Buffer> {
  const [first] = await announcementsOf(url);
  return resourceOf(url, streamPaths.segment(first!.hash));
}

/** Waits until every peer reports that two copies follow the primary, for the database and for the folder. */
async function untilCopiesFollow(): Promise<void> {
  for (const peer of processes.peers) {
    for (const app of ['shop', 'notes']) {
      const health = async () => {
        const report = await dataOf(app, peer);
        const following = report?.copies.filter(({ state }) => state === 'following').length;
        return { app, state: report?.state, following };
      };
      await expect.poll(health, wait).toEqual({ app, state: 'ok', following: 2 });
    }
  }
}

/** Writes a row and a note through a peer, and expects all earlier ones and the state of the component. */
async function expectDataAt(peer: PeerProcess): Promise<void> {
  await expect.poll(() => askAt(peer, 'shop'), wait).toBe(token);
  await expect.poll(() => askAt(peer, 'notes'), wait).toBe('"ok"');

  const id = ids.length + 1;
  const url = await databaseUrlAt(peer);
  await query(url, `insert into orders values (${id})`);
  expect(await askAt(peer, 'notes', `/${id}`, 'POST')).toBe(String(id));
  ids.push(id);

  expect(await orderIdsAt(url)).toEqual(ids);
  expect(JSON.parse(await askAt(peer, 'notes', '/check'))).toEqual({ broken: 0, ids });
}

async function expectCommandsAt(peer: PeerProcess, checkout: string): Promise<void> {
  const name = `${checkout === released ? 'released' : 'current'}-${ids.length}`;

  await askAt(peer, 'shop', `/${name}`);
  await expect.poll(() => selfman(checkout, peer, 'logs', 'shop'), wait).toContain(`served /${name}\n`);

  await selfman(checkout, peer, 'backup', `${name}.backup`);
  expect(readFileSync(join(processes.folder, `${name}.backup`), 'latin1')).toContain(token);
}

async function expectAllPeersToServe(): Promise<void> {
  await untilCopiesFollow();

  for (const peer of processes.peers) {
    await expectDataAt(peer);
    for (const checkout of [released, current]) await expectCommandsAt(peer, checkout);
  }

  for (const url of await videos.urls('talk')) {
    expect(await playedTracks(url, clipSeconds)).toEqual(['video', 'audio']);
    expect(segment.equals(await firstSegmentAt(url))).toBe(true);
  }
}

async function restartWith(checkout: string, peer: PeerProcess): Promise<void> {
  await peer.stop();
  peer.checkout = checkout;
  await peer.start();

  await selfman(checkout, peer, 'status', '--wait');
  expect(await peer.status()).toMatchObject({ version: checkout === released ? release.version : version });
}

/** Takes a base backup and adds rows after it, so a restore also needs the log that the released build archived. */
async function backUpDatabase(peer: PeerProcess): Promise<void> {
  const url = await databaseUrlAt(peer);
  await query(url, 'create table orders (id integer primary key); create table marks (mark text)');

  const backups = join(processes.folder, 'backups');
  mkdirSync(backups);
  writeFileSync(join(processes.folder, 'policy.yaml'), `backup:\n  folder: ${backups}\n  keep: 7\n`);
  await selfman(released, peer, 'policy', 'set', 'policy.yaml');
  await until('a base backup', async () => (await dataOf('shop'))?.backupAtMs || undefined, wait.timeout);

  await expectDataAt(peer);
  restorePoint = { at: new Date().toISOString(), ids: [...ids] };

  await query(url, "insert into marks values ('after the restore point')");
  const search = () => outcomeOf('grep', ['-rq', 'after the restore point', backups]);
  await expect.poll(search, wait).toMatchObject({ code: 0 });
}

beforeAll(async () => {
  released = builtCommit(release.commit);
  processes = await Processes.start(0, ['--ingress', '127.0.0.1:0']);
  processes.checkout = released;
  videos = new VideoPeers(processes);

  for (const name of ['a', 'b', 'c']) await processes.startPeer(name);
  await processes.untilWhole();
}, stepMs);

afterAll(() => processes?.stop());

test('the released peers store a database, a folder, a component, a video and backups', {
  timeout: stepMs,
}, async () => {
  const peer = videos.peer('a');

  await deployReleased('shop', shopApp);
  await deployReleased('notes', notesApp);
  await untilCopiesFollow();

  await expect.poll(() => askAt(peer, 'shop'), wait).toMatch(/^token /);
  token = await askAt(peer, 'shop');

  await selfman(released, peer, 'tv', 'publish', await makeClip(processes.folder, 'talk.mp4', clipSeconds));
  const [url] = await videos.urls('talk');
  segment = await firstSegmentAt(url!);

  await backUpDatabase(peer);

  await run('redis-cli', ['-p', portOf(peer.redis), 'XADD', 'events', '1-1', 'kind', 'opened']);
  await selfman(released, peer, 'backup', 'released.backup');
});

test('the released peers serve both command lines', expectAllPeersToServe, stepMs);

// After the last upgrade the feature level rises, and no peer can go back.
test.each(['a', 'b'])('all peers serve after the upgrade of peer %s', { timeout: stepMs }, async (name) => {
  await restartWith(current, videos.peer(name));
  await expectAllPeersToServe();
});

test('a peer goes back to the released build, and leads the database', { timeout: stepMs }, async () => {
  const peer = videos.peer('a');
  await restartWith(released, peer);
  await untilCopiesFollow();

  const { primary } = (await dataOf('shop'))!;
  if (primary !== peer.name) await selfman(current, peer, 'apps', 'lead', 'shop', 'db', peer.name);
  await expect.poll(() => dataOf('shop'), wait).toMatchObject({ primary: peer.name });

  await expectAllPeersToServe();
});

test('all data is whole after all peers are upgraded', { timeout: stepMs }, async () => {
  await restartWith(current, videos.peer('a'));
  await untilCopiesFollow();
  await restartWith(current, videos.peer('c'));

  await expectAllPeersToServe();
  await videos.stream('talk', ({ copies }) => copies.length === 3);
});

test('the peers report the released metrics of applications, and the status of backups', async () => {
  const names = readFileSync(join(current, 'test/released/appMetrics.txt'), 'utf8').trim().split('\n');
  const missingNames = async () => {
    const responses = await Promise.all(processes.peers.map(({ http }) => fetch(`http://${http}/metrics`)));
    const texts = await Promise.all(responses.map((response) => response.text()));
    return names.filter((name) => !new RegExp(`^${name}[ {]`, 'm').test(texts.join('\n')));
  };

  await expect.poll(missingNames, wait).toEqual([]);
  expect(await processes.status()).toMatchObject({ backups: { savedAtMs: expect.any(Number), isOverdue: false } });
});

test('the database is restored from the backup of the released build', { timeout: stepMs }, async () => {
  await selfman(current, videos.peer('a'), 'restore', '--database', 'shop.db', '--at', restorePoint.at);
  await untilCopiesFollow();

  for (const peer of processes.peers) expect(await orderIdsAt(await databaseUrlAt(peer))).toEqual(restorePoint.ids);
});

test('a stream is restored from the backup of the released build', async () => {
  const peer = videos.peer('a');
  const redis = (...words: string[]) => run('redis-cli', ['-p', portOf(peer.redis), ...words]);
  expect(readFileSync(join(processes.folder, 'released.backup'), 'latin1')).toMatch(/^selfman backup 4\n/);
  expect(await redis('DEL', 'events')).toBe('1\n');

  await selfman(current, peer, 'restore', 'released.backup', '--into-filled');

  expect(await redis('XRANGE', 'events', '-', '+')).toBe('1-1\nkind\nopened\n');
});
