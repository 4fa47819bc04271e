// A minimal Redis client that uses as little CPU as possible. All requests of one turn go out in one write.
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';

/** Encodes a request of ASCII words. */
export function requestOf(...words) {
  return `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
}

export class RedisClient {
  #socket;
  #waiting = [];
  /** Requests before this index are answered. Removing them one by one is slow when a hundred thousand are waiting. */
  #first = 0;
  #rest = '';
  #out = '';
  #lastReply = '';
  /** The values that the current reply still lacks. A long array is read as it arrives. */
  #missing = 0;

  /** `host:port`, or `rediss://user:password@host:port/FILE` with the file of the certificate. */
  constructor(address) {
    const isSecure = address.startsWith('rediss://');
    const { hostname, port, username, password, pathname } = new URL(isSecure ? address : `redis://${address}`);
    const at = { host: hostname, port: Number(port), noDelay: true };
    this.#socket = isSecure
      ? connectTls({ ...at, ca: readFileSync(decodeURIComponent(pathname)), servername: 'peer.selfman' })
      : connect(at);
    this.ready = new Promise((resolve, reject) => {
      this.#socket.once(isSecure ? 'secureConnect' : 'connect', () =>
        resolve(isSecure ? this.ask(`AUTH ${username} ${password}\r\n`) : true),
      );
      this.#socket.once('error', reject);
    });
    this.#socket.setEncoding('latin1');
    this.#socket.on('data', (text) => this.#read(this.#rest + text));
    this.#socket.on('close', () => {
      for (const done of this.#waiting.splice(0).slice(this.#first)) done(false);
      this.#first = 0;
    });
  }

  put(key, value) {
    return this.ask(`*3\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n$${value.length}\r\n${value.latin1Slice()}\r\n`);
  }

  get(key) {
    return this.ask(`*2\r\n$3\r\nGET\r\n$${key.length}\r\n${key}\r\n`);
  }

  /** Whether there is such a key. */
  async has(key) {
    await this.ask(`*2\r\n$6\r\nEXISTS\r\n$${key.length}\r\n${key}\r\n`);
    return this.#lastReply === ':1';
  }

  increment(key) {
    return this.ask(`*2\r\n$4\r\nINCR\r\n$${key.length}\r\n${key}\r\n`);
  }

  /** Adds a member to a set. */
  add(key, member) {
    return this.ask(`*3\r\n$4\r\nSADD\r\n$${key.length}\r\n${key}\r\n$${member.length}\r\n${member}\r\n`);
  }

  /** Writes two keys at once. */
  pair(one, other, value) {
    const text = value.latin1Slice();
    const set = (key) => `$${key.length}\r\n${key}\r\n$${text.length}\r\n${text}\r\n`;
    return this.ask(`*5\r\n$4\r\nMSET\r\n${set(one)}${set(other)}`);
  }

  /** Reads `rows` keys from `from` on, in order, with their values. */
  range(from, rows) {
    const limit = String(rows);
    const head = `*6\r\n$7\r\nSELFMAN\r\n$5\r\nRANGE\r\n$${from.length}\r\n${from}\r\n$0\r\n\r\n`;
    return this.ask(`${head}$5\r\nLIMIT\r\n$${limit.length}\r\n${limit}\r\n`);
  }

  /** The first line of the reply to the last request that was answered. */
  get lastReply() {
    return this.#lastReply;
  }

  close() {
    this.#socket.destroy();
  }

  /** Sends a request that is already encoded. Returns true if the reply is not an error. */
  ask(text) {
    return new Promise((resolve) => this.#send(text, resolve));
  }

  /** The same, but returns the error of this very request, or undefined. */
  errorOf(text) {
    const error = () => (this.#socket.destroyed ? 'the connection was closed' : this.#lastReply);
    return new Promise((resolve) => this.#send(text, (ok) => resolve(ok ? undefined : error())));
  }

  #send(text, done) {
    if (this.#out === '') queueMicrotask(() => this.#flush());
    this.#out += text;
    this.#waiting.push(done);
  }

  #flush() {
    this.#socket.write(this.#out, 'latin1');
    this.#out = '';
  }

  #read(text) {
    let at = 0;
    while (this.#first < this.#waiting.length) {
      const end = text.indexOf('\r\n', at);
      if (end < 0) break;

      const size = Number(text.slice(at + 1, end));
      const next = end + 2 + (text[at] === '$' && size >= 0 ? size + 2 : 0);
      if (next > text.length) break;

      if (this.#missing === 0) this.#lastReply = text.slice(at, end);
      else this.#missing--;
      if (text[at] === '*' && size > 0) this.#missing += size;
      at = next;
      if (this.#missing > 0) continue;

      const ok = this.#lastReply[0] !== '-';
      if (!ok) RedisClient.lastError = this.#lastReply;
      this.#waiting[this.#first++](ok);
    }
    this.#rest = text.slice(at);
    if (this.#first * 2 < this.#waiting.length) return;
    this.#waiting = this.#waiting.slice(this.#first);
    this.#first = 0;
  }
}
