import { setTimeout as pause } from 'node:timers/promises';
import type { WebSocket } from 'ws';
import { type Bytes, encode } from '../../../foundation/base/index.ts';
import type { Announcement, Rendition, StreamPhase } from '../../stream/index.ts';
import { Ingest, type IngestSettings } from '../encoding/ingest.ts';
import { PushListener } from '../encoding/push/pushListener.ts';
import { catchUpMsMax, drainMs, lingerMs, pausedAfterMs, rivalSegmentsMax, settleMs } from '../limits.ts';
import { PeerLink } from '../peers/peerLink.ts';
import { type PeerSockets, sendToPeer } from '../peers/peerSockets.ts';
import type { Recorder } from '../recording/recorder.ts';
import { onMessages } from '../sockets.ts';
import { LiveWindow, type SegmentSet, segmentSet } from './liveWindow.ts';
import { bytesPerSecondOf, type Media } from './media.ts';

export interface LiveMediaInit extends IngestSettings {
  readonly id: string;
  readonly publicKey: Bytes;
  readonly peers: PeerSockets;
  readonly recorder?: Recorder | undefined;
  onSegment(announcement: Announcement, content: Bytes): void;
}

/** A live stream. The ingest peer pushes each new segment to all other peers. */
export class LiveMedia implements Media {
  readonly segments = 0;
  readonly #init: LiveMediaInit;
  #window: LiveWindow;
  readonly #link: PeerLink;
  readonly #followers = new Set<WebSocket>();
  #ingest: Ingest | undefined;
  #listener: PushListener | undefined;
  /** `ending`: the last segments are on their way. */
  #stage: 'open' | 'ending' | 'ended' = 'open';
  #timers: readonly NodeJS.Timeout[] = [];
  #addedMs = 0;
  /** Number of segments from another peer while an encoder waits at this one. */
  #rivalSegments = 0;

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
    const { problem = this.#listener?.problem ?? '', isListening = false, notes = [] } = this.#ingest ?? {};
    const { recorder } = this.#init;
    return {
      epoch: this.#window.newest?.epoch ?? 0,
      isListening,
      hasCopy: false,
      problem,
      ...(notes.length > 0 && { notes }),
      ...(this.#listener && { port: portStateOf(this.#listener) }),
      ...(this.#stage === 'ended' && { hasEnded: true }),
      ...(recorder && { recording: recorder.state }),
    };
  }

  get phase(): StreamPhase {
    if (this.#stage === 'ended') return 'ended';
    if (this.#window.newest === undefined) return this.#init.recorder?.state.hasSegments ? 'paused' : 'waiting';
    return performance.now() - this.#addedMs < pausedAfterMs ? 'live' : 'paused';
  }

  playlist(rendition: number): readonly Announcement[] {
    return this.#window.playlist(rendition);
  }

  async read(hash: string): Promise<Bytes | 'unknown'> {
    return this.#window.read(hash) ?? 'unknown';
  }

  /** Opens or closes the port of an SRT source. Of the peers on one machine, one has the port and the others retry. */
  setListening(isWanted: boolean): void {
    const { ffmpeg, source } = this.#init;
    if (isWanted && source.kind === 'srt') {
      this.#listener ??= new PushListener(ffmpeg, { ...source, protocol: 'srt' });
      return;
    }

    this.#listener?.close();
    this.#listener = undefined;
  }

  /** `sources`: the other peers that may have recorded segments. */
  setRecording(isChosen: boolean, sources: readonly string[]): void {
    const { recorder } = this.#init;
    if (recorder === undefined) return;

    const isNew = isChosen && !recorder.isChosen;
    recorder.isChosen = isChosen;
    recorder.sources = sources;
    if (isNew) for (const set of this.#window.after(0, 0)) recorder.add(set);
  }

  /** Disconnects the encoder, and ends the playlists when its last segments have arrived. */
  end(): void {
    if (this.#stage !== 'open') return;

    const settle = (): void => {
      this.#stage = 'ended';
      this.follow('', undefined);
      this.#init.recorder?.finish();
    };

    this.#stage = this.#window.newest === undefined ? 'ended' : 'ending';
    this.setListening(false);
    this.#timers = [
      setTimeout(() => this.#ingest?.stop(), drainMs),
      setTimeout(settle, settleMs),
      setTimeout(() => (this.#window = new LiveWindow(this.#init.publicKey)), lingerMs),
    ];
  }

  /** `ingest`: the name of the ingest peer, or empty. `epoch` is given if this process is the ingest. */
  follow(ingest: string, epoch: number | undefined): void {
    this.#link.follow(ingest === this.#init.peers.self ? '' : ingest);
    if (epoch === this.#ingest?.epoch) return;
    this.#ingest?.stop();
    this.#ingest =
      epoch === undefined
        ? undefined
        : new Ingest({ ...this.#init, ...(this.#listener && { listener: this.#listener }) }, epoch, {
            window: this.#window,
            catchUp: () => this.#catchUp(),
            add: (set) => this.#add(set),
          });
  }

  /** Both services send the segments after an epoch and a sequence number. `follow` then sends each new one. */
  peerService(service: string, [epoch, sequence]: readonly string[]): ((socket: WebSocket) => void) | undefined {
    const { recorder } = this.#init;
    if (service === 'files') return recorder && ((socket) => recorder.serve(socket));
    if (service !== 'follow' && service !== 'last') return undefined;
    return (socket) => {
      for (const set of this.#window.after(Number(epoch), Number(sequence)))
        sendToPeer(socket, encode(segmentSet, set));
      if (service === 'last') socket.close();
      else this.#followers.add(socket.once('close', () => this.#followers.delete(socket)));
    };
  }

  close(): void {
    for (const timer of this.#timers) clearTimeout(timer);
    this.#init.recorder?.close();
    this.setListening(false);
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

    this.#addedMs = performance.now();
    this.#init.recorder?.add(set);

    const hasRival = this.#ingest === undefined && this.#listener?.arrival !== undefined;
    this.#rivalSegments = hasRival ? this.#rivalSegments + 1 : 0;
    if (this.#rivalSegments >= rivalSegmentsMax) this.#listener?.dismiss();

    const message = this.#followers.size > 0 && encode(segmentSet, set);
    if (message) for (const socket of this.#followers) sendToPeer(socket, message);
    for (const one of announcements) this.#init.onSegment(one, set.segments[one.rendition]!.content);
  }
}

function portStateOf({ isListening, arrival }: PushListener): NonNullable<Media['state']['port']> {
  if (!isListening) return 'closed';
  return arrival === undefined || arrival.isSilent ? 'open' : 'receiving';
}
