import { setTimeout as pause } from 'node:timers/promises';
import type { WebSocket } from 'ws';
import { type Bytes, encode } from '../../../base/index.ts';
import type { Announcement, Rendition } from '../../stream/index.ts';
import { Ingest, type IngestSettings } from '../encoding/ingest.ts';
import { catchUpMsMax } from '../limits.ts';
import { PeerLink } from '../peers/peerLink.ts';
import { type PeerSockets, sendToPeer } from '../peers/peerSockets.ts';
import { onMessages } from '../sockets.ts';
import { LiveWindow, type SegmentSet, segmentSet } from './liveWindow.ts';
import { bytesPerSecondOf, type Media } from './media.ts';

export interface LiveMediaInit extends IngestSettings {
  readonly id: string;
  readonly publicKey: Bytes;
  readonly peers: PeerSockets;
  onSegment(announcement: Announcement, content: Bytes): void;
}

/** A live stream. The ingest peer pushes each new segment to all other peers. */
export class LiveMedia implements Media {
  readonly segments = 0;
  readonly #init: LiveMediaInit;
  readonly #window: LiveWindow;
  readonly #link: PeerLink;
  readonly #followers = new Set<WebSocket>();
  #ingest: Ingest | undefined;

  constructor(init: LiveMediaInit) {
    this.#init = init;
    this.#window = new LiveWindow(init.publicKey);
    this.#link = new PeerLink((peer) => this.#dial(peer, 'follow'));
  }

  get renditions(): readonly Rendition[] {
    return this.#window.renditions;
  }

  get bytesPerSecond(): number {
    return bytesPerSecondOf(this.playlist(this.renditions.length - 1));
  }

  get state(): Media['state'] {
    const { problem = '', isListening = false } = this.#ingest ?? {};
    return { epoch: this.#window.newest?.epoch ?? 0, isListening, hasCopy: false, problem };
  }

  playlist(rendition: number): readonly Announcement[] {
    return this.#window.playlist(rendition);
  }

  async read(hash: string): Promise<Bytes | 'unknown'> {
    return this.#window.read(hash) ?? 'unknown';
  }

  /** `ingest`: the name of the ingest peer, or empty. `epoch` is given if this process is the ingest. */
  follow(ingest: string, epoch: number | undefined): void {
    this.#link.follow(ingest === this.#init.peers.self ? '' : ingest);
    if (epoch === this.#ingest?.epoch) return;
    this.#ingest?.stop();
    this.#ingest =
      epoch === undefined
        ? undefined
        : new Ingest(this.#init, epoch, {
            window: this.#window,
            catchUp: () => this.#catchUp(),
            add: (set) => this.#add(set),
          });
  }

  /** Both services send the segments after an epoch and a sequence number. `follow` then sends each new one. */
  peerService(service: string, [epoch, sequence]: readonly string[]): ((socket: WebSocket) => void) | undefined {
    if (service !== 'follow' && service !== 'last') return undefined;
    return (socket) => {
      for (const set of this.#window.after(Number(epoch), Number(sequence)))
        sendToPeer(socket, encode(segmentSet, set));
      if (service === 'last') socket.close();
      else this.#followers.add(socket.once('close', () => this.#followers.delete(socket)));
    };
  }

  close(): void {
    this.follow('', undefined);
    for (const socket of this.#followers) socket.terminate();
  }

  #dial(peer: string, service: 'follow' | 'last'): WebSocket | undefined {
    const { epoch = 0, sequence = 0 } = this.#window.newest ?? {};
    const socket = this.#init.peers.dial(peer, `${this.#init.id}/${service}/${epoch}/${sequence}`);
    if (socket !== undefined) onMessages(socket, segmentSet, (set) => this.#add(set));
    return socket;
  }

  /** Fetches the segments that only other peers got from the former ingest. */
  async #catchUp(): Promise<void> {
    const sockets = this.#init.peers.others.flatMap((peer) => this.#dial(peer, 'last') ?? []);
    const closed = sockets.map((socket) => new Promise((resolve) => socket.once('close', resolve)));
    await Promise.race([Promise.all(closed), pause(catchUpMsMax)]);
    for (const socket of sockets) socket.terminate();
  }

  #add(set: SegmentSet): void {
    const announcements = this.#window.add(set);
    if (announcements.length === 0) return;
    const message = this.#followers.size > 0 && encode(segmentSet, set);
    if (message) for (const socket of this.#followers) sendToPeer(socket, message);
    for (const one of announcements) this.#init.onSegment(one, set.segments[one.rendition]!.content);
  }
}
