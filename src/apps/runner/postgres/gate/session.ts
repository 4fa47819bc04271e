import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { gateWaitMs, heldSessionMsMax, inspectedBytesMax } from '../limits.ts';
import { MessageScanner } from './messageScanner.ts';
import { exchange, hasHiddenSetting, saveSession } from './sessionState.ts';
import { errorMessage, fieldOf, message } from './wireMessages.ts';

/** A link to the primary of a term. */
export interface Upstream {
  readonly link: Duplex;
  readonly term: number;
}

export interface SessionHost {
  /** Waits for a primary that accepts clients. Returns undefined after `waitMs`, or if the client has left. */
  dial(waitMs: number): Promise<Upstream | undefined>;
  readonly isMoving: boolean;
  /** The error for writes while the primary accepts only reads; empty otherwise. */
  readonly fullText: string;
}

export const noPrimary = errorMessage('FATAL', '57P03', 'the database has no primary now. selfman apps shows why');
const cannotMove = errorMessage('FATAL', '57P01', 'the database moves to another peer, and this session cannot follow');
const readOnlyCode = '25006';
const unconfirmedCommit = 'canceling wait for synchronous replication';

/** The session of a client. Between two transactions it can move to another primary. */
export class Session {
  readonly #client: Socket;
  readonly #startup: Buffer;
  /** The message with the password, if the server has asked for one. The next primary asks again. */
  #password: Buffer = Buffer.alloc(0);
  readonly #host: SessionHost;
  readonly #requests = new MessageScanner((type) => ('QPp'.includes(type) ? inspectedBytesMax : 0));
  readonly #replies = new MessageScanner((type) => ('ZKNE'.includes(type) ? inspectedBytesMax : 0));
  /** Undefined while it waits for a primary. */
  upstream: Upstream | undefined;
  /** The key for cancellations that the client knows, and that of its current server. */
  clientKey: Buffer | undefined;
  serverKey: Buffer | undefined;
  /** Requests without their `ReadyForQuery`. The first is the login. */
  #pending = 1;
  #isInTransaction = false;
  #isInRequest = false;
  /** The unnamed statement waits for its execution. It would not survive a move. */
  #hasUnnamedStatement = false;
  #canMove = true;
  #isUnconfirmed = false;
  /** A cancellation was sent, and no error has followed yet. */
  #isCancelled = false;
  /** The place of an error in the current chunk that the gate explains better. */
  #readOnlyError: readonly [start: number, end: number] | undefined;

  /** `client` has logged in, and is paused. */
  constructor(client: Socket, startup: Buffer, host: SessionHost) {
    this.#client = client;
    this.#startup = startup;
    this.#host = host;
    client.on('data', (chunk: Buffer) => this.#onRequests(chunk));
    client.on('drain', () => this.upstream?.link.resume());
    client.once('close', () => this.upstream?.link.end(() => this.upstream?.link.destroy()));
  }

  async begin(): Promise<void> {
    const upstream = await this.#host.dial(gateWaitMs);
    if (upstream === undefined) return this.#end(noPrimary);
    upstream.link.write(this.#startup);
    this.#attach(upstream);
  }

  /** Returns false if there is nothing to cancel. */
  beginCancellation(): boolean {
    this.#isCancelled ||= this.upstream !== undefined && (this.#pending > 0 || this.#isInRequest);
    return this.#isCancelled;
  }

  /** Breaks the connection. A commit without a reply may have happened. */
  abort(): void {
    this.upstream?.link.destroy();
    this.#client.destroy();
  }

  /** Leaves the primary if a planned move is in progress and the session is between two transactions. */
  moveIfIdle(): void {
    const isBusy = this.#pending > 0 || this.#isInTransaction || this.#isInRequest || this.#hasUnnamedStatement;
    const isWhole = this.#requests.isBetweenMessages && this.#replies.isBetweenMessages;
    if (this.#host.isMoving && this.upstream !== undefined && !isBusy && isWhole) void this.#move(this.upstream.link);
  }

  async #move(old: Duplex): Promise<void> {
    this.upstream = undefined;
    this.#client.pause();
    old.off('data', this.#onReplies);

    const state = this.#canMove ? await saveSession(old) : undefined;
    old.end(message('X'), () => old.destroy());
    if (state === undefined) return this.#end(cannotMove);

    const upstream = await this.#host.dial(heldSessionMsMax);
    if (upstream === undefined) return this.#end(noPrimary);

    for (const request of [Buffer.concat([this.#startup, this.#password]), ...state]) {
      const replies = await exchange(upstream.link, request);
      this.serverKey = replies?.key ?? this.serverKey;
      if (replies !== undefined) continue;
      upstream.link.destroy();
      return this.#end(cannotMove);
    }

    this.#attach(upstream);
    this.moveIfIdle();
  }

  #attach(upstream: Upstream): void {
    const { link } = upstream;
    if (this.#client.destroyed || link.destroyed) {
      link.destroy();
      return this.#end();
    }

    this.upstream = upstream;
    link.on('drain', () => this.upstream === upstream && this.#client.resume());
    link.once('close', () => this.upstream === upstream && this.#end());
    link.on('data', this.#onReplies).resume();
    this.#client.resume();
  }

  #end(error?: Buffer): void {
    this.#client.end(error ?? '', () => this.#client.destroy());
  }

  #onRequests(chunk: Buffer): void {
    // Node resumes a socket after the login, although it was paused.
    if (this.upstream === undefined) return this.#client.pause().unshift(chunk);
    if (!this.#requests.scan(chunk, this.#onRequest)) return this.abort();
    if (!this.upstream.link.write(chunk)) this.#client.pause();
  }

  readonly #onRequest = (type: string, body: Buffer): void => {
    if (type === 'p') this.#password = message(type, body);

    // A password and the data of COPY belong to a request that has begun.
    if ('pdcf'.includes(type)) return;
    this.#isInRequest = type !== 'Q' && type !== 'S' && type !== 'F';
    if (!this.#isInRequest) this.#pending++;
    if (type === 'P' || type === 'Q' || type === 'E') this.#hasUnnamedStatement = type === 'P' && body[0] === 0;
    if (this.#canMove && body.length > 0) this.#canMove = !hasHiddenSetting(body.toString('latin1'));
  };

  readonly #onReplies = (chunk: Buffer): void => {
    this.#readOnlyError = undefined;
    if (!this.#replies.scan(chunk, this.#onReply) || this.#isUnconfirmed) return this.abort();
    if (!this.#client.write(this.#explained(chunk))) this.upstream!.link.pause();
    this.moveIfIdle();
  };

  readonly #onReply = (type: string, body: Buffer, start: number, end: number): void => {
    // The cancellation may have ended the wait for the standby. The client can turn off the warning about that.
    this.#isUnconfirmed ||= this.#isCancelled && (type === 'C' || type === 'Z');
    if (type === 'Z') {
      this.#pending = this.#pending - 1;
      this.#isInTransaction = body[0] !== 0x49;
    } else if (type === 'K') this.clientKey = this.serverKey = body;
    // PostgreSQL would now report a commit as done that only one machine has.
    else if (type === 'N') this.#isUnconfirmed ||= fieldOf(body, 'M').startsWith(unconfirmedCommit);
    else if (type === 'E') {
      this.#hasUnnamedStatement = this.#isCancelled = false;
      if (start >= 0 && fieldOf(body, 'C') === readOnlyCode) this.#readOnlyError = [start, end];
    }
  };

  #explained(chunk: Buffer): Buffer {
    if (this.#readOnlyError === undefined || this.#host.fullText === '') return chunk;
    const [start, end] = this.#readOnlyError;
    const error = errorMessage('ERROR', '53100', this.#host.fullText);
    return Buffer.concat([chunk.subarray(0, start), error, chunk.subarray(end)]);
  }
}
