import { randomBytes } from 'node:crypto';
import { type ClientOptions, WebSocket } from 'ws';
import { encode, parse } from '../../src/foundation/base/index.ts';
import { streamPaths } from '../../src/video/stream/index.ts';
import {
  type Audience,
  type HubMessage,
  hubMessage,
  type ViewerMessage,
  viewerMessage,
} from '../../src/video/swarm/index.ts';
import { until } from '../fixtures/peers/processes.ts';

/** The WebSocket of a viewer, without WebRTC. */
export class SocketViewer {
  readonly socket: WebSocket;
  readonly messages: HubMessage[] = [];
  /** Resolves with the HTTP status of the handshake: 101 if it was accepted, 0 if there was no response. */
  readonly status: Promise<number>;
  readonly closed: Promise<unknown>;
  receivedBytes = 0;

  /** `url`: the page of a stream. */
  constructor(url: string, options: ClientOptions = {}) {
    const socket = new WebSocket(`${url.replace(/^http/, 'ws')}/${streamPaths.socket}`, options);
    this.socket = socket;
    this.closed = new Promise((resolve) => socket.once('close', resolve));
    this.status = new Promise((resolve) => {
      socket.on('error', ({ message }) => resolve(Number(/response: (\d+)/.exec(message)?.[1] ?? 0)));
      socket.once('open', () => {
        this.send({ kind: 'hello', publicKey: randomBytes(32), resumption: undefined });
        resolve(101);
      });
    });
    socket.on('message', (data: Buffer) => {
      const parsed = parse(hubMessage, data);
      this.receivedBytes += data.length;
      if (parsed.ok) this.messages.push(parsed.value);
    });
  }

  send(message: ViewerMessage): void {
    this.socket.send(encode(viewerMessage, message));
  }

  /** Reports to the coordinator as one viewer without a ring, until it gets its contacts. */
  async join(audience: Audience = { viewers: 1, pieces: 0, latePieces: 0 }): Promise<void> {
    await this.received('welcome');
    const uplink = { slots: 0, hopMs: 100, budgetMs: 2_000, nat: 'unknown' } as const;
    this.send({
      kind: 'report',
      rendition: 0,
      parents: [],
      audience,
      ...uplink,
      position: 0,
      runs: [],
      usage: audience.usage,
    });
    await this.received('contacts');
  }

  /** Waits for the first message of a kind. */
  received<Kind extends HubMessage['kind']>(kind: Kind): Promise<Extract<HubMessage, { kind: Kind }>> {
    return until(`a message ${kind}`, async () => this.messages.find((one) => one.kind === kind) as never);
  }
}
