import { dirname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { WebSocket } from 'ws';
import type { RecordingState } from '../../../apps/hosting/index.ts';
import type { Bytes } from '../../../foundation/base/index.ts';
import {
  backfillMs,
  indexBytesMax,
  lastReserveBytes,
  reportMs,
  resumeBytesMin,
  unwrittenSegmentsMax,
} from '../limits.ts';
import { freeBytesIn, storageProblemOf } from '../media/folders.ts';
import type { SegmentSet } from '../media/liveWindow.ts';
import { hashOf } from '../media/media.ts';
import { FileRequests, serveFiles } from '../peers/fileRequests.ts';
import type { PeerSockets } from '../peers/peerSockets.ts';
import { encodeEntry, entryNamePattern, readEntry } from './entry.ts';
import { Journal } from './journal.ts';
import { indexOf } from './recordingIndex.ts';

/** Peers request this name to get the names of all entries, one on each line. */
const listName = 'entries';
const tooLong = 'the recording has reached its maximum length. End the stream, and publish a new one';

export interface RecorderInit {
  readonly id: string;
  readonly folder: string;
  readonly publicKey: Bytes;
  readonly secretKey: Bytes;
  readonly peers: PeerSockets;
}

/** Stores the live segments of a stream, fetches those that it missed, and writes the index after the end. */
export class Recorder {
  readonly #init: RecorderInit;
  readonly #journal: Journal;
  readonly #requests: FileRequests;
  readonly #served = new Set<WebSocket>();
  #stage: 'recording' | 'finishing' | 'closed' = 'recording';
  #writes: Promise<unknown>;
  #unwritten = 0;
  #dueMs = 0;
  #problem = '';
  #result: RecordingState['result'];
  /** A peer that was not chosen only serves what it has. */
  isChosen = false;
  /** The peers that may have recorded segments. */
  sources: readonly string[] = [];

  constructor(init: RecorderInit) {
    this.#init = init;
    this.#journal = new Journal(init.folder, init.publicKey);
    this.#requests = new FileRequests(init.id, init.peers);
    this.#writes = this.#journal.loaded;
    void this.#run();
  }

  get state(): RecordingState {
    const isTooLong = this.#stage === 'recording' && this.#journal.indexBytes >= indexBytesMax;
    const problem = isTooLong ? tooLong : this.#problem;
    return { hasSegments: this.#journal.entries.size > 0, problem, ...(this.#result && { result: this.#result }) };
  }

  add(set: SegmentSet): void {
    if (!this.isChosen || this.state.problem !== '' || this.#unwritten >= unwrittenSegmentsMax) return;

    this.#unwritten++;
    this.#writes = this.#writes
      .then(() => this.#write(set))
      .catch((error) => this.#onError(error))
      .finally(() => this.#unwritten--);
  }

  /** Called when no further live segment comes. */
  finish(): void {
    this.#stage = 'finishing';
    this.#problem = '';
    this.#dueMs = 0;
  }

  /** Answers the requests of another recorder. */
  serve(socket: WebSocket): void {
    this.#served.add(socket.once('close', () => this.#served.delete(socket)));
    serveFiles(socket, async (name) => {
      await this.#writes;
      return name === listName
        ? Buffer.from(`${[...this.#journal.entries.keys()].join('\n')}\n`)
        : this.#journal.read(name);
    });
  }

  close(): void {
    this.#stage = 'closed';
    this.#requests.close();
    for (const socket of this.#served) socket.terminate();
  }

  async #write(set: SegmentSet): Promise<void> {
    const entry = readEntry(encodeEntry(set), this.#init.publicKey);
    if (entry === undefined || this.#stage === 'closed') return;

    const files = new Map(
      set.segments.flatMap(({ init, content }) => [init, content]).map((one) => [hashOf(one), one]),
    );
    await this.#journal.add(entry, async (hash) => files.get(hash));
  }

  #onError(error: NodeJS.ErrnoException): void {
    this.#problem = storageProblemOf(error);
  }

  async #run(): Promise<void> {
    while (this.#stage !== 'closed' && this.#result === undefined) {
      await pause(reportMs);
      if (!this.isChosen || performance.now() < this.#dueMs) continue;

      this.#dueMs = performance.now() + backfillMs;
      await this.#writes;
      await (this.#stage === 'finishing' ? this.#complete() : this.#repair()).catch((error) => this.#onError(error));
    }
  }

  async #repair(): Promise<void> {
    if (this.#problem !== '' && freeBytesIn(dirname(this.#init.folder)) < resumeBytesMin) return;

    await this.#backfill();
    this.#problem = '';
  }

  /** Uses the reserve of the disk, so that a recording that has filled it can be played. */
  async #complete(): Promise<void> {
    if (!(await this.#backfill(lastReserveBytes))) return;

    const entries = [...this.#journal.entries.values()];
    const index = entries.length === 0 ? undefined : await indexOf(entries, this.#init.secretKey);
    if (this.#stage === 'closed') return;

    if (index !== undefined) await this.#journal.folder.write(index.source.index, index.content, 0);
    this.#result = index?.source ?? 'empty';
    this.#problem = '';
  }

  /** Returns whether all sources have answered. */
  async #backfill(reserveBytes?: number): Promise<boolean> {
    let isWhole = true;
    for (const peer of this.sources) if (!(await this.#copyFrom(peer, reserveBytes))) isWhole = false;
    return isWhole;
  }

  /** Returns false if the peer does not answer. An entry that is damaged there is left out. */
  async #copyFrom(peer: string, reserveBytes: number | undefined): Promise<boolean> {
    const load = async (name: string): Promise<Bytes | undefined> =>
      this.#stage === 'closed' ? undefined : this.#requests.fetch(peer, name);
    const copy = async (name: string): Promise<boolean> => {
      const content = await load(name);
      const entry = content && readEntry(content, this.#init.publicKey);
      return entry !== undefined && this.#journal.add(entry, load, reserveBytes);
    };

    const list = await load(listName);
    if (list === undefined) return false;

    for (const name of Buffer.from(list).toString().split('\n')) {
      if (!entryNamePattern.test(name) || this.#journal.entries.has(name) || (await copy(name))) continue;
      if ((await load(listName)) === undefined) return false;

      // The connection may have been lost for a moment.
      await copy(name);
    }

    return true;
  }
}
