import { expect, test } from 'vitest';
import { textOfProposal } from '../../../management/autopilot/index.ts';
import { withFinishedRecording } from './finishedRecording.ts';
import { copyGraceMs, quietStreamMs, roleGraceMs, stepMs, videoPeersKnownMs } from './limits.ts';
import { placeRoles } from './roles.ts';
import {
  isSurplusCopy,
  type Stream,
  type StreamCounters,
  type StreamState,
  unplaced,
  type VideoPeer,
} from './stream.ts';
import { StreamController } from './streamController.ts';

const file = { kind: 'file', index: '', durationMs: 1, bytes: 100 } as const;

function peerOf(
  peer: string,
  more: Partial<VideoPeer> = {},
  state: Partial<StreamState> = {},
  counters: Partial<StreamCounters> = {},
): VideoPeer {
  const idle = { originBytes: 0, originBytesPerSecond: 0, mediaBytesPerSecond: 0, sockets: 0 };
  const own = { renditions: 2, epoch: 0, isListening: false, hasCopy: false, problem: '', ...state };
  return {
    peer,
    bootId: peer,
    relay: '',
    url: '',
    stunUrl: '',
    ffmpegProblem: '',
    freeBytes: 1_000,
    budgetBytesPerSecond: 100,
    streams: { 1: { ...own, counters: { ...idle, ...counters } } },
    ...more,
  };
}

/** A manager with one stream. */
class Manager {
  readonly #controller = new StreamController();
  readonly #seenMs = new Map<string, number>();
  readonly reasons: string[] = [];
  stream: Stream;
  placement = unplaced({ id: '1' });
  nowMs = 0;
  isComplete = true;
  held = '';

  constructor(source: Stream['source'] = { kind: 'test' }) {
    this.stream = {
      name: 'news',
      id: '1',
      source,
      heights: [],
      share: 'all',
      publicKey: '',
      secretKey: '',
      isStopped: false,
    };
  }

  /** Reconciles once a second for this time. */
  run(peers: readonly VideoPeer[], forMs = 1_000): this {
    for (const endMs = this.nowMs + forMs; this.nowMs < endMs; this.nowMs += 1_000) {
      const { nowMs, stream, placement, isComplete } = this;
      for (const { peer } of peers) this.#seenMs.set(peer, nowMs);
      const [change] = this.#controller.reconcile({
        nowMs,
        peers,
        isComplete,
        streams: [{ stream, placement }],
        machineOf: (peer) => peer[0]!,
        absentMs: (peer) => nowMs - (this.#seenMs.get(peer) ?? nowMs),
        mayAct: (loop) => loop !== this.held,
      });
      this.placement = change?.placement ?? placement;
      this.reasons.push(...(change?.decisions ?? []).map(textOfProposal));
    }
    return this;
  }
}

const a = peerOf('a');
const b = peerOf('b');
const c = peerOf('c');

test('the ingest goes to a peer with ffmpeg and the coordinator to another, once the peers are known', () => {
  const manager = new Manager();
  const peers = [peerOf('a', { ffmpegProblem: 'missing' }), b];
  manager.isComplete = false;
  expect(manager.run(peers, videoPeersKnownMs).placement.ingest).toBe('');
  expect(manager.run(peers).placement).toMatchObject({ ingest: 'b', epoch: 1, coordinator: 'a' });
  expect(manager.reasons).toEqual([]);
});

test('a lost ingest is replaced in a new epoch, but not after a short absence or while the loop is held', () => {
  const manager = new Manager()
    .run([a, b, c])
    .run([b, c], roleGraceMs / 2)
    .run([a, b, c]);
  manager.held = 'streams';
  expect(manager.run([b, c], 2 * roleGraceMs).placement).toMatchObject({ ingest: 'a', epoch: 1 });
  manager.held = '';
  expect(manager.run([b, c]).placement).toMatchObject({ ingest: 'c', epoch: 2, coordinator: 'b' });
  expect(manager.reasons).toEqual(['Stream news: c ingests instead of a, because a does not answer any more.']);
});

test('a new video process and a restart of the stream each get a new epoch', () => {
  const manager = new Manager().run([a]).run([peerOf('a', { bootId: 'next' })]);
  expect(manager.placement).toMatchObject({ ingest: 'a', epoch: 2, coordinator: 'a' });
  manager.stream = { ...manager.stream, isStopped: true };
  expect(manager.run([a]).placement).toMatchObject({ ingest: '', coordinator: '' });
  manager.stream = { ...manager.stream, isStopped: false };
  expect(manager.run([a]).placement.epoch).toBe(3);
});

test('a pushed stream stays at the peer that listens', () => {
  const manager = new Manager({ kind: 'listen', peer: 'c', address: '127.0.0.1:1935' }).run([a, b, c]);
  expect(manager.run([a, b], 2 * roleGraceMs).placement).toMatchObject({ ingest: 'c', epoch: 1 });
});

test('copies go to other machines with space, and a lost one is replaced only when another peer can take it', () => {
  const holder = peerOf('e', {}, { hasCopy: true });
  const manager = new Manager(file).run([a, b, c]);
  expect(manager.placement.copies).toEqual([]);
  manager.run([a, peerOf('a2'), peerOf('b', { freeBytes: 99 }), c, holder]);
  expect(manager.placement.copies).toEqual(['a', 'c', 'e']);
  expect(manager.run([a, holder], 2 * copyGraceMs).placement.copies).toEqual(['a', 'c', 'e']);
  expect(manager.run([a, b, holder]).placement.copies).toEqual(['a', 'b', 'e']);
  const holders = ['a', 'b', 'c', 'e'].map((name) => peerOf(name, {}, { hasCopy: true }));
  expect([isSurplusCopy('c', manager, holders.slice(1)), isSurplusCopy('c', manager, holders)]).toEqual([false, true]);
});

test('seeding adds origin slots while pieces are late, and removes one after each quiet minute', () => {
  const late = (latePieces: number) => [
    a,
    peerOf('b', {}, {}, { audience: { viewers: 50, sites: 50, pieces: 1_000, latePieces } }),
  ];
  const manager = new Manager();
  expect(manager.run(late(20), 3 * stepMs).placement.originSlots).toBe(1);
  expect(manager.run(late(30), 2 * stepMs).placement.originSlots).toBe(3);
  expect(manager.reasons[0]).toBe(
    'Stream news: the number of origin slots is 2 instead of 1, because 3.0 % of the pieces were late, and the goal is 2 %.',
  );
  // Without a report of the coordinator nothing is known.
  expect(manager.run([a, b], 2 * quietStreamMs).placement.originSlots).toBe(3);
  expect(manager.run(late(0), quietStreamMs).placement.originSlots).toBe(2);
  expect(manager.run(late(0), 3 * quietStreamMs).placement.originSlots).toBe(1);
});

test('admission drops the top rendition, then refuses viewers, and undoes both when the load has fallen', () => {
  const sending = (originBytesPerSecond: number) => [a, peerOf('b', {}, {}, { originBytesPerSecond })];
  const manager = new Manager();
  expect(manager.run(sending(80), 2 * stepMs).placement.droppedRenditions).toBe(0);
  expect(manager.run(sending(95)).placement).toMatchObject({ droppedRenditions: 1, isFull: false });
  expect(manager.run(sending(95), 3 * stepMs).placement).toMatchObject({ droppedRenditions: 1, isFull: true });
  expect(manager.run(sending(70), 2 * quietStreamMs).placement.isFull).toBe(true);
  expect(manager.run(sending(10), quietStreamMs).placement).toMatchObject({ droppedRenditions: 1, isFull: false });
  expect(manager.run(sending(10), quietStreamMs).placement.droppedRenditions).toBe(0);
  expect(manager.reasons[1]).toBe('Stream news: new viewers are refused, because b used 95 % of its egress budget.');
});

test.each([
  ['receiving', 'a', 1],
  ['open', 'b', 2],
] as const)('an encoder reaches b while the port of the ingest a is %s', (port, ingest, epoch) => {
  const { stream } = new Manager({ kind: 'srt', address: '', passphrase: '' });
  const placement = { ...unplaced(stream), ingest: 'a', ingestBootId: 'a', epoch: 1 };
  const peers = [peerOf('a', {}, { port }), peerOf('b', {}, { port: 'receiving' })];
  const input = { peers, others: [], absentMs: () => 0, machineOf: String, mayReplace: false };

  expect(placeRoles({ stream, placement }, input)).toMatchObject({ ingest, epoch });
});

test('a recording waits for all running recorders, and may lack one that is down', () => {
  const stream = { ...new Manager().stream, isRecorded: true, isEnded: true };
  const placed = { stream, placement: { ...unplaced(stream), copies: ['a', 'b', 'c'] } };
  const done = (peer: string, durationMs: number): VideoPeer =>
    peerOf(peer, {}, { recording: { hasSegments: true, problem: '', result: { ...file, durationMs } } });

  expect(withFinishedRecording(placed, [done('a', 1)])).toBeUndefined();
  expect(withFinishedRecording(placed, [done('a', 1), done('b', 2), peerOf('c')])).toBeUndefined();
  expect(withFinishedRecording(placed, [done('a', 1), done('b', 2)])?.stream.source).toMatchObject({ durationMs: 2 });
});
