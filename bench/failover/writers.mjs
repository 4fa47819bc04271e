import { Redis } from 'ioredis';
import { pause } from '../shared/realSystem.mjs';

/** How long a client waits for a reply before it switches to the next peer. */
export const clientPatienceMs = 1_000;
/** The number of keys per client. The last acknowledged value of each is stored and checked later. */
const keysPerClient = 500;

/** Where the cell of that number begins, if keys are spread over several. */
export function borderOf(cell) {
  return `failover:${String(cell).padStart(3, '0')}`;
}

/** Clients that each write the next value as soon as the last one is acknowledged. */
export class Writers {
  /** `cells` is the number of cells that the keys are spread over: see `borderOf`. */
  constructor(addresses, count, cells = 1) {
    this.addresses = addresses;
    this.cells = cells;
    this.acknowledged = 0;
    this.unknown = 0;
    this.longestGapMs = 0;
    this.lastMs = performance.now();
    this.isStopping = false;
    this.writers = Array.from({ length: count }, (_, id) => ({ id, at: id, begunMs: 0, kept: new Map() }));
    this.running = Promise.all(this.writers.map((writer) => this.#live(writer)));
  }

  /** Resets the longest gap, because a new fault begins. */
  mark() {
    this.longestGapMs = 0;
    this.markMs = performance.now();
    // The gap counts from the fault, not from the last write before it.
    this.lastMs = this.markMs;
    for (const writer of this.writers) {
      writer.servedMs = undefined;
      writer.longestMs = 0;
    }
  }

  /** The longest time since the mark that a client of another peer than this one waited for a write, failed attempts included. */
  longestWaitMs(exceptAddress) {
    const others = this.writers.filter((writer) => this.#addressOf(writer) !== exceptAddress);
    return Math.max(...others.map(({ longestMs }) => longestMs));
  }

  #addressOf(writer) {
    return this.addresses[writer.at % this.addresses.length];
  }

  /** Whether every client had a write acknowledged that it began after the mark. */
  get allServed() {
    return this.writers.every(({ servedMs }) => servedMs !== undefined);
  }

  /** How long after the mark the last client was served. */
  get slowestMs() {
    return Math.max(...this.writers.map(({ servedMs }) => servedMs)) - this.markMs;
  }

  async stop() {
    this.isStopping = true;
    await this.running;
  }

  async #live(writer) {
    let client = this.#connect(writer);
    let waitsSinceMs;
    for (let n = 0; !this.isStopping; n++) {
      const key = `${borderOf(n % this.cells)}:${writer.id}:${n % keysPerClient}`;
      const value = String(n);
      const begunMs = performance.now();
      waitsSinceMs ??= begunMs;
      try {
        await client.set(key, value);
        this.#acknowledge(writer, key, value, begunMs);
        writer.longestMs = Math.max(
          writer.longestMs ?? 0,
          performance.now() - Math.max(waitsSinceMs, this.markMs ?? 0),
        );
        waitsSinceMs = undefined;
      } catch {
        this.unknown++;
        writer.kept.get(key)?.push(value) ?? writer.kept.set(key, [undefined, value]);
        client.disconnect();
        await pause(20);
        writer.at++;
        client = this.#connect(writer);
      }
    }
    client.disconnect();
  }

  #acknowledge(writer, key, value, begunMs) {
    const nowMs = performance.now();
    this.acknowledged++;
    this.longestGapMs = Math.max(this.longestGapMs, nowMs - this.lastMs);
    this.lastMs = nowMs;
    if (begunMs > this.markMs) writer.servedMs ??= nowMs;
    // The first candidate is the acknowledged value. Values with an unknown outcome may follow it.
    const earlierUnknown = writer.kept.get(key)?.slice(1) ?? [];
    writer.kept.set(key, [value, ...earlierUnknown]);
  }

  #connect(writer) {
    const [host, port] = this.#addressOf(writer).split(':');
    const client = new Redis({
      host,
      port: Number(port),
      autoResendUnfulfilledCommands: false,
      maxRetriesPerRequest: 0,
      enableReadyCheck: false,
      retryStrategy: () => null,
      connectTimeout: clientPatienceMs,
      commandTimeout: clientPatienceMs,
    });
    // Each failing command reports the error too.
    client.on('error', () => {});
    return client;
  }

  /** Reads all acknowledged writes through one peer, and counts the missing ones. */
  async countLost(address) {
    const [host, port] = address.split(':');
    const client = new Redis({ host, port: Number(port) });
    let lost = 0;
    for (const { kept } of this.writers) {
      const keys = [...kept.keys()];
      if (keys.length === 0) continue;
      const values = await client.mget(keys);
      for (const [i, key] of keys.entries()) {
        const [acknowledged, ...unknown] = kept.get(key);
        const isRight = values[i] === acknowledged || unknown.includes(values[i]);
        if (acknowledged !== undefined && !isRight) lost++;
      }
    }
    client.disconnect();
    return lost;
  }
}
