import { Redis } from 'ioredis';
import { pause } from './cluster.mjs';

const connectMsMax = 1_000;
const replyMsMax = 8_000;
const turnMs = 50;

/** The reason why a command failed. `mayHaveHappened` is false if it was certainly not executed and never will be. */
export class Failed extends Error {
  mayHaveHappened;
  /** The id with which the outcome can be queried, if there is one. */
  id;

  constructor(message, mayHaveHappened) {
    super(message);
    this.mayHaveHappened = mayHaveHappened;
    this.id = /^UNKNOWN outcome of ([^;]+);/.exec(message)?.[1];
  }
}

/** A client that switches to the next peer when one fails, and never sends a command twice. */
export class Caller {
  #cluster;
  #at;
  #redis;
  #timeoutMs;

  constructor(cluster, at, timeoutMs = replyMsMax) {
    this.#cluster = cluster;
    this.#timeoutMs = timeoutMs;
    this.#at = at;
  }

  /** Sends one command. Rejects with `Failed`. */
  async call(...words) {
    const redis = await this.#connected();
    try {
      return await redis.call(...words);
    } catch (error) {
      const wasNotDone = /^(CLUSTERDOWN|TRYAGAIN|BUSY|RESERVED|Stream isn't writeable)/.test(error.message);
      throw new Failed(error.message, !wasNotDone);
    }
  }

  /** Switches to the next peer. */
  async turn() {
    this.close();
    this.#at++;
    await pause(turnMs);
  }

  close() {
    this.#redis?.disconnect();
    this.#redis = undefined;
  }

  async #connected() {
    if (this.#redis !== undefined) return this.#redis;
    const { peers } = this.#cluster;
    const [host, port] = peers[this.#at % peers.length].redis.split(':');
    const redis = new Redis({
      host,
      port: Number(port),
      lazyConnect: true,
      enableOfflineQueue: false,
      enableReadyCheck: false,
      autoResendUnfulfilledCommands: false,
      maxRetriesPerRequest: 0,
      retryStrategy: () => null,
      connectTimeout: Math.min(connectMsMax, this.#timeoutMs),
      commandTimeout: this.#timeoutMs,
    });
    // Each failing command reports the error too.
    redis.on('error', () => {});
    this.#redis = redis;
    try {
      await redis.connect();
    } catch (error) {
      throw new Failed(String(error), false);
    }
    return redis;
  }
}
