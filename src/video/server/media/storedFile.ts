import { setTimeout as pause } from 'node:timers/promises';
import type { WebSocket } from 'ws';
import type { Bytes } from '../../../foundation/base/index.ts';
import type { Announcement, Rendition } from '../../stream/index.ts';
import { copyProblemMs, copyRetryMs } from '../limits.ts';
import { FileRequests, serveFiles } from '../peers/fileRequests.ts';
import type { PeerSockets } from '../peers/peerSockets.ts';
import { FileFolder } from './fileFolder.ts';
import { type FileIndex, readIndex } from './fileIndex.ts';
import { storageProblemOf } from './folders.ts';
import { hashOf, type Media } from './media.ts';
import type { SegmentCache } from './segmentCache.ts';

export interface StoredFileInit {
  readonly id: string;
  /** The hash of the index. */
  readonly index: string;
  readonly folder: string;
  readonly cache: SegmentCache;
  readonly peers: PeerSockets;
}

/** The action of this peer for its copy. `keep`: it fetches none, and deletes none. */
export type CopyAction = 'store' | 'keep' | 'delete';

/** A published file. A peer without a copy fetches each segment when a viewer requests it. */
export class StoredFile implements Media {
  readonly #init: StoredFileInit;
  readonly #folder: FileFolder;
  readonly #requests: FileRequests;
  readonly #served = new Set<WebSocket>();
  #index: FileIndex | undefined;
  #action: CopyAction = 'keep';
  #holders: readonly string[] = [];
  #problem = '';
  #attemptedMs = 0;
  #isWorking = false;
  #isClosed = false;

  constructor(init: StoredFileInit) {
    this.#init = init;
    this.#folder = new FileFolder(init.folder);
    this.#requests = new FileRequests(init.id, init.peers);
  }

  get renditions(): readonly Rendition[] {
    return this.#index?.renditions ?? [];
  }

  get segments(): number {
    return this.playlist(0).length;
  }

  get bytesPerSecond(): number {
    return this.#index?.bytesPerSecond ?? 0;
  }

  get state(): Media['state'] {
    const problem = this.#mustCopy || performance.now() - this.#attemptedMs < copyProblemMs ? this.#problem : '';
    return { epoch: 0, isListening: false, hasCopy: this.#folder.isComplete, problem };
  }

  playlist(rendition: number): readonly Announcement[] {
    return this.#index?.playlists[rendition] ?? [];
  }

  async read(hash: string): Promise<Bytes | 'unknown' | 'unavailable'> {
    if (!this.#index?.hashes.has(hash)) return 'unknown';
    const load = async (): Promise<Bytes | undefined> => (await this.#readLocal(hash)) ?? this.#fetch(hash);
    return (await this.#init.cache.get(hash, load)) ?? 'unavailable';
  }

  /** `holders`: the peers that have the whole file. */
  follow(action: CopyAction, holders: readonly string[]): void {
    this.#action = action;
    this.#holders = holders.filter((peer) => peer !== this.#init.peers.self);
    if (action === 'delete') this.#folder.remove();
    void this.#work();
  }

  peerService(service: string): ((socket: WebSocket) => void) | undefined {
    if (service !== 'files') return undefined;
    const isOwn = (hash: string): boolean => hash === this.#init.index || this.#index?.hashes.has(hash) === true;
    return (socket) => {
      this.#served.add(socket.once('close', () => this.#served.delete(socket)));
      serveFiles(socket, async (hash) => (isOwn(hash) ? this.#readLocal(hash) : undefined));
    };
  }

  close(): void {
    this.#isClosed = true;
    this.#requests.close();
    for (const socket of this.#served) socket.terminate();
  }

  get #mustCopy(): boolean {
    return !this.#isClosed && this.#action === 'store' && !this.#folder.isComplete;
  }

  /** Gets the index, and a copy if this peer must have one. It retries until both are there. */
  async #work(): Promise<void> {
    if (this.#isWorking) return;
    this.#isWorking = true;
    for (let attempt = 0; !this.#isClosed && (this.#index === undefined || this.#mustCopy); attempt++) {
      if (attempt > 0) await pause(copyRetryMs);
      const content = this.#index
        ? undefined
        : ((await this.#readLocal(this.#init.index)) ?? (await this.#fetch(this.#init.index)));
      this.#index ??= content && readIndex(content);
      if (this.#index === undefined || !this.#mustCopy) continue;

      this.#problem = await this.#copy(this.#index).then(() => '', storageProblemOf);
      this.#attemptedMs = performance.now();
    }
    this.#isWorking = false;
  }

  /** Ends early if no holder has a file. */
  async #copy({ hashes }: FileIndex): Promise<void> {
    for (const hash of [this.#init.index, ...hashes]) {
      if ((await this.#folder.read(hash)) !== undefined) continue;
      const content = await this.#fetch(hash);
      if (content === undefined || !this.#mustCopy) return;
      await this.#folder.write(hash, content);
    }
    if (this.#mustCopy) await this.#folder.markComplete();
  }

  /** A damaged copy is completed again. Meanwhile its other files are still served. */
  async #readLocal(hash: string): Promise<Bytes | undefined> {
    const wasComplete = this.#folder.isComplete;
    const content = await this.#folder.read(hash);
    if (content === undefined && wasComplete) {
      this.#folder.markDamaged();
      void this.#work();
    }
    return content;
  }

  /** Asks the holders from a random one on. Without any it asks all peers: an incomplete copy may have the file. */
  async #fetch(hash: string): Promise<Bytes | undefined> {
    const at = Math.floor(Math.random() * this.#holders.length);
    const holders = [...this.#holders.slice(at), ...this.#holders.slice(0, at)];
    for (const peer of holders.length > 0 ? holders : this.#init.peers.others) {
      const content = this.#isClosed ? undefined : await this.#requests.fetch(peer, hash);
      if (content !== undefined && hashOf(content) === hash) return content;
    }
    return undefined;
  }
}
