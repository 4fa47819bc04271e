import type { WebSocket } from 'ws';
import { type Bytes, bytes, encode, record, text } from '../../../foundation/base/index.ts';
import { fetchMsMax } from '../limits.ts';
import { onMessages } from '../sockets.ts';
import { type PeerSockets, sendToPeer } from './peerSockets.ts';

/** A request is the hash of a file. The content of the response is empty if the peer does not have it. */
const fileResponse = record({ hash: text, content: bytes });

/** Answers the requests of another peer. */
export function serveFiles(socket: WebSocket, read: (hash: string) => Promise<Bytes | undefined>): void {
  onMessages(socket, text, async (hash) =>
    sendToPeer(socket, encode(fileResponse, { hash, content: (await read(hash)) ?? new Uint8Array() })),
  );
}

interface Connection {
  readonly socket: WebSocket;
  /** The callbacks of the open requests, by hash. */
  readonly waiting: Map<string, ((content: Bytes | undefined) => void)[]>;
}

/** Fetches the files of one stream from other peers, over one socket for each. */
export class FileRequests {
  readonly #id: string;
  readonly #peers: PeerSockets;
  readonly #connections = new Map<string, Connection>();

  constructor(id: string, peers: PeerSockets) {
    this.#id = id;
    this.#peers = peers;
  }

  /** Returns undefined if the peer cannot be reached or lacks the file. The caller checks the hash. */
  fetch(peer: string, hash: string): Promise<Bytes | undefined> {
    const connection = this.#connections.get(peer) ?? this.#open(peer);
    if (connection === undefined) return Promise.resolve(undefined);

    const { socket, waiting } = connection;
    if (!waiting.has(hash)) sendToPeer(socket, encode(text, hash));

    const timer = setTimeout(() => socket.terminate(), fetchMsMax);
    const fetched = new Promise<Bytes | undefined>((done) => waiting.set(hash, [...(waiting.get(hash) ?? []), done]));
    return fetched.finally(() => clearTimeout(timer));
  }

  close(): void {
    for (const { socket } of this.#connections.values()) socket.terminate();
  }

  #open(peer: string): Connection | undefined {
    const socket = this.#peers.dial(peer, `${this.#id}/files`);
    if (socket === undefined) return undefined;

    const connection: Connection = { socket, waiting: new Map() };
    const { waiting } = connection;
    socket.once('open', () => {
      for (const hash of waiting.keys()) sendToPeer(socket, encode(text, hash));
    });

    onMessages(socket, fileResponse, ({ hash, content }) => {
      for (const done of waiting.get(hash) ?? []) done(content.length > 0 ? content : undefined);
      waiting.delete(hash);
    });

    socket.once('close', () => {
      this.#connections.delete(peer);
      for (const done of [...waiting.values()].flat()) done(undefined);
    });

    this.#connections.set(peer, connection);
    return connection;
  }
}
