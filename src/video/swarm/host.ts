import type { Bytes } from '../../foundation/base/index.ts';
import type { Timeout } from '../../foundation/world/index.ts';
import type { Cryptography } from '../stream/index.ts';
import type { HubMessage, LinkMessage, NatClass, ViewerMessage } from './messages.ts';

/** The sending end of a reliable, ordered channel. After `close` its listener is not called again. */
export interface Channel<Message> {
  send(message: Message): void;
  close(): void;
  /** The bytes that were sent and still wait in this process. */
  readonly queuedBytes: number;
}

/** The host never calls a listener from within a call of the viewer. A malformed message closes the channel. */
export interface ChannelListener<Message> {
  onOpen(): void;
  onMessage(message: Message): void;
  onClose(): void;
}

/** A WebRTC data channel. `done` is called again when there are more candidates. Each failure ends in `onClose`. */
export interface Connection extends Channel<LinkMessage> {
  offer(done: (sdp: string) => void): void;
  answer(offer: string, done: (sdp: string) => void): void;
  accept(answer: string): void;
  /** Takes the new candidates of a repeated offer or answer. */
  addCandidates?(sdp: string): void;
}

export interface HttpRequest {
  /** 0 is the URL that the viewer was given, and higher numbers count `StreamInfo.mirrors`. */
  readonly mirror: number;
  readonly path: string;
  /** Byte offsets; `to` is excluded. */
  readonly range?: { readonly from: number; readonly to: number };
  /** Gets the part of a range that has arrived so far. Those bytes do not change afterwards. */
  readonly onProgress?: (received: Bytes) => void;
}

/** The environment of a viewer: a browser, Node or the simulator. */
export interface ViewerHost {
  readonly cryptography: Cryptography;
  readonly nat: NatClass;
  /** Gets a line for each change of a parent, each ban, and each fallback to HTTP. */
  readonly onDebug?: ((line: string) => void) | undefined;
  /** A monotonic clock. */
  nowMs(): number;
  after(delayMs: number, run: () => void): Timeout;
  /** A random number in [0, 1), fit for keys. */
  fraction(): number;
  /** `done` gets the body, or undefined after an error or a timeout. Returns a function that cancels the request. */
  fetch(request: HttpRequest, done: (body: Bytes | undefined) => void): () => void;
  openSocket(mirror: number, listener: ChannelListener<HubMessage>): Channel<ViewerMessage>;
  createConnection(isBetweenSites: boolean, listener: ChannelListener<LinkMessage>): Connection;
}
