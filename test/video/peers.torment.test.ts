import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { StreamReport } from '../../src/management/httpApi/index.ts';
import { hexOf, streamPaths } from '../../src/video/stream/index.ts';
import { builtCommit } from '../fixtures/builtCommit.ts';
import { PeerProcess } from '../fixtures/peers/peerProcess.ts';
import { freePort, Processes, run, until } from '../fixtures/peers/processes.ts';
import { SecuredPeers } from '../fixtures/peers/securedPeers.ts';
import { SocketViewer } from './socketViewer.ts';
import { makeClip, playedTracks, processIdsWith, sendRtmp } from './sources.ts';
import { announcementsOf, resourceOf, VideoPeers } from './videoPeers.ts';

const ingress = ['--ingress', '127.0.0.1:0'];

async function started(...words: Parameters<typeof VideoPeers.start>): Promise<VideoPeers> {
  const peers = await VideoPeers.start(...words);
  onTestFinished(() => peers.stop());
  return peers;
}

test('a peer without a copy serves a file, and damaged and lost copies are replaced', async () => {
  const peers = await started(4);
  await peers.tv('publish', await makeClip(peers.processes.folder, 'talk.mp4', 5));
  const { copies } = await peers.stream('talk', (report) => report.copies.length === 3);
  const urls = await peers.urls('talk');
  const media = join(peers.peer(copies[0]!).data, 'apps/video/media');
  const [{ hash }] = (await announcementsOf(urls[0]!)) as [{ hash: Uint8Array }];
  const file = join(media, readdirSync(media)[0]!, hexOf(hash));
  writeFileSync(file, 'damaged');
  for (const url of urls) expect(await playedTracks(url, 5)).toEqual(['video', 'audio']);
  const segment = await resourceOf(urls[0]!, streamPaths.segment(hash));
  await until('the repair', async () => readFileSync(file).equals(segment) || undefined);
  await peers.peer(copies[0]!).kill();
  await peers.stream('talk', (report) => report.copies.length === 3 && !report.copies.includes(copies[0]!));
  expect((await peers.selfman('why', 'talk')).out).toContain(`stores a copy instead of ${copies[0]}`);
  await peers.peer(copies[0]!).start();
  await until('the removal of the fourth copy', async () => !existsSync(file) || undefined);
});

test('the successor of a killed coordinator learns the viewers from the hubs', async () => {
  const peers = await started(3);
  await peers.tv('publish', '--test');
  const { ingest, coordinator, urls } = await peers.stream('test');
  const viewer = new SocketViewer(urls.find(({ peer }) => peer === ingest)!.url);
  onTestFinished(() => viewer.socket.terminate());
  await viewer.join();
  await peers.peer(coordinator).kill();
  const after = await peers.stream('test', (report) => report.coordinator !== coordinator && report.viewers === 1);
  expect(after).toMatchObject({ ingest, epoch: 1 });
});

/** Returns a folder for `PATH` that has only these programs. */
function folderWith(...programs: readonly string[]): string {
  const bin = mkdtempSync(join(tmpdir(), 'selfman-bin-'));
  onTestFinished(() => rmSync(bin, { recursive: true }));
  for (const name of ['sh', 'sleep', 'grep', 'cut', ...programs]) symlinkSync(`/usr/bin/${name}`, join(bin, name));
  return bin;
}

test('without bubblewrap ffmpeg runs as a user of its own, and ends with its peer', async () => {
  const peers = await started(1, ['--new'], { PATH: folderWith('ffmpeg') });
  const { folder } = peers.processes;
  chmodSync(folder, 0o711);
  await peers.tv('publish', await makeClip(folder, 'talk.mp4', 3));
  const address = `127.0.0.1:${await freePort()}`;
  await peers.tv('publish', '--listen', address);
  const sender = sendRtmp(`rtmp://${address}/live`);
  onTestFinished(() => void sender.kill('SIGKILL'));
  const readers = () => processIdsWith('ffmpeg\0', 'live_flv\0-listen');
  const reader = await until('the reader', async () => readers()[0]);
  expect(statSync(`/proc/${reader}`).uid).not.toBe(0);
  await peers.peer('a').kill();
  await until('the end of ffmpeg', async () => !readers().includes(reader) || undefined);
});

test('a missing ffmpeg names the package, and the ingest goes to a peer that has it', async () => {
  const peers = await started(1, ['--new'], { PATH: folderWith() });
  const { folder } = peers.processes;
  for (const source of ['--test', await makeClip(folder, 'talk.mp4', 1)])
    expect((await peers.selfman('tv', 'publish', source)).errors).toContain(
      'missing on peer a. Install the package ffmpeg',
    );
  const b = new PeerProcess({
    name: 'b',
    data: join(folder, 'b'),
    contacts: [peers.peer('a').address],
    words: ingress,
    environment: {},
  });
  peers.processes.peers.push(b);
  await b.start();
  expect(await peers.tv('publish', '--test')).toContain('ingest on b');
});

test('a full disk refuses a file, and leaves a live stream running', async () => {
  const peers = await started(2);
  await peers.tv('publish', '--test');
  const disk = join(peers.peer('b').data, 'apps/video/media');
  mkdirSync(disk, { recursive: true });
  await run('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', disk]);
  try {
    const clip = await makeClip(peers.processes.folder, 'talk.mp4', 3);
    for (const { http } of peers.running)
      expect((await peers.selfman('tv', 'publish', clip, '--http', http)).errors).toMatch(
        /^Nothing was published: .*disk.* is full/,
      );
  } finally {
    await run('umount', [disk]);
  }
  expect(JSON.parse(await peers.tv('list', '--json'))).toMatchObject([{ name: 'test', state: 'live' }]);
});

test('peers with TLS exchange live video and files, also after their key is replaced', async () => {
  const peers = new SecuredPeers();
  onTestFinished(() => peers.stop());
  await peers.begin('a', 'start', '--name', 'a', '--data', 'a', '--secure', '--new', ...peers.at(1), ...ingress);
  await peers.begin('b', 'join', await peers.invite('a'), '--name', 'b', '--data', 'b', ...peers.at(2), ...ingress);
  await peers.selfman('a', 'tv', 'publish', '--test');
  expect(await peers.selfman('b', 'tv', 'publish', await makeClip(peers.folder, 'talk.mp4', 3))).toContain(
    'stored on a, b',
  );
  await peers.selfman('a', 'ca', 'rotate');
  await peers.end('b');
  await peers.begin('b', 'start', '--data', 'b');
  const streams = await until('both peers', async () => {
    const all = JSON.parse(await peers.selfman('b', 'tv', 'list', '--json').catch(() => '[]')) as StreamReport[];
    const urls = all.flatMap((one) => one.urls.map(({ url }) => url));
    const responses = await Promise.all(urls.map((url) => resourceOf(url, streamPaths.info).catch(() => undefined)));
    return responses.filter(Boolean).length === 4 ? urls : undefined;
  });
  for (const url of streams) expect(await playedTracks(url)).toEqual(['video', 'audio']);
});

test('publishing is refused until the last released peer is upgraded', { timeout: 300_000 }, async () => {
  const processes = await Processes.start(0, ingress);
  const peers = new VideoPeers(processes);
  onTestFinished(() => peers.stop());
  processes.checkout = builtCommit('1c2f2605');
  const old = await processes.startPeer('a');
  processes.checkout = undefined;
  const { http, checkout } = await processes.startPeer('b');
  for (const at of [old.http, http])
    expect((await peers.selfman('tv', 'publish', '--test', '--http', at)).errors).toContain('Upgrade all peers first');
  await old.stop();
  old.checkout = checkout;
  await old.start();
  expect(await peers.tv('publish', '--test')).toContain('test: live');
});
