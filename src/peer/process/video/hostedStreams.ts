import {
  type FileSource,
  holdersOf,
  type Standing,
  type Stream,
  type StreamCounters,
  StreamPeer,
} from '../../../apps/hosting/index.ts';
import type { LoopReport } from '../../../management/autopilot/index.ts';
import { ledRecordCell } from '../../../store/cell/index.ts';
import { recordClientOf } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { LocalVideo, type LocalVideoInit } from './localVideo.ts';
import { StreamAdmin } from './streamAdmin.ts';
import { Uploads } from './uploads.ts';

/** A published file with its folder on this machine. */
export interface StoredVideo extends FileSource, Pick<Stream, 'id' | 'name'> {
  readonly folder: string;
}

/** The video streams, as one peer serves them and shows them to operators. */
export class HostedStreams {
  readonly admin: StreamAdmin;
  readonly #name: string;
  readonly #peer: StreamPeer;
  /** Missing if this peer runs no applications. */
  readonly #video: LocalVideo | undefined;
  #running: Promise<void> = Promise.resolve();
  #next: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isOver = false;

  /** `joined` resolves when the peer belongs to a system. */
  constructor(init: LocalVideoInit & { readonly root: Root }, joined: Promise<unknown>) {
    const { name, root, runtime } = init;
    const video = runtime.runner && new LocalVideo(init, runtime.runner);
    this.#name = name;
    this.#video = video;
    this.#peer = new StreamPeer({
      name,
      records: recordClientOf(root.recordBridge),
      nowMs: () => performance.now(),
      wallMs: Date.now,
      readStanding: (done) => void standingOf(root).then(done),
      follow: (snapshot) => video?.follow(snapshot),
      report: () => video?.report,
    });

    const local = video && { video, uploads: new Uploads(runtime.folder) };
    const reconcile = (): Promise<void> => {
      this.#peer.wantCounters();
      return this.#reconcile();
    };

    this.admin = new StreamAdmin({ name, root, seal: runtime.seal, peer: this.#peer, local, reconcile });
    if (video !== undefined) void joined.then(() => this.#reconcile());
  }

  /** The loops are shown while there are streams. */
  get loops(): readonly LoopReport[] {
    return this.#peer.snapshot.streams.length === 0 ? [] : this.#peer.loops;
  }

  /** The files that this peer backs up, because it is the first of those that have a copy. */
  get stored(): readonly StoredVideo[] {
    const { streams, peers } = this.#peer.snapshot;
    return streams.flatMap(({ stream: { id, name, source } }) => {
      const isOwn = source.kind === 'file' && holdersOf({ id }, peers).toSorted()[0] === this.#name;
      return isOwn && this.#video !== undefined ? { ...source, id, name, folder: this.#video.folderOf(id) } : [];
    });
  }

  /** Returns the current counters of this peer, by the names of the streams. */
  async counters(): Promise<ReadonlyMap<string, StreamCounters>> {
    await this.#video?.process?.refresh();
    const states = this.#video?.process?.report?.streams ?? {};
    return new Map(
      this.#peer.snapshot.streams.flatMap(({ stream: { id, name } }) =>
        states[id] === undefined ? [] : [[name, states[id].counters] as const],
      ),
    );
  }

  stop(): void {
    this.#isOver = true;
    clearTimeout(this.#timer);
    this.#video?.stop();
  }

  /** Runs one pass at a time. Callers during a pass share the next one. */
  #reconcile(): Promise<void> {
    this.#next ??= this.#running.then(() => {
      this.#next = undefined;
      this.#running = this.#pass();
      return this.#running;
    });
    return this.#next;
  }

  async #pass(): Promise<void> {
    clearTimeout(this.#timer);
    if (!this.#isOver) await new Promise<void>((done) => this.#peer.reconcile(done));
    if (this.#isOver || this.#video === undefined) return;
    this.#timer = setTimeout(() => void this.#reconcile(), this.#peer.pauseMs).unref();
  }
}

async function standingOf(root: Root): Promise<Standing> {
  const { view, withoutData, replicas } = await root.state();
  return { view: view && withoutData.leaveOut(view), isManager: ledRecordCell(replicas) !== undefined };
}
