// A bare client of ZooKeeper: one session, on which requests follow each other without waiting. Written by hand for the benchmark
// alone: of the packages there are, one is no longer kept and the other compiles ZooKeeper's C client when it is installed.
import { connect } from 'node:net';

const types = { create: 1, getData: 4, setData: 5, sync: 9, multi: 14, close: -11 };
const errors = { noNode: -101, badVersion: -103, nodeExists: -110 };
const anyVersion = -1;
/**
 * The longest timeout that a member grants. Requests keep a session alive, and no workload here pauses for that long,
 * so there are no pings.
 */
const sessionMs = 40_000;
/**
 * ZooKeeper 3.8.0 may leave reads waiting until the next write comes (ZOOKEEPER-4537), so a write is sent at this
 * interval.
 */
const wakeMs = 200;
/**
 * After the session has ended, a request fails with this delay, so that callers that continue do not saturate the CPU.
 */
const lostMs = 100;
/** The offset of the version in a node's metadata, after four fields of eight bytes. */
const versionAt = 32;

export class ZookeeperClient {
  #socket;
  #nextId = 1;
  #waiting = [];
  #out = [];
  #rest = Buffer.alloc(0);
  #waking;

  constructor(address) {
    const [host, port] = address.split(':');
    this.#socket = connect({ host, port: Number(port), noDelay: true });
    this.#socket.on('data', (chunk) => this.#read(chunk));
    // Protocol 0, nothing seen yet, no session before this one: no number and no password.
    this.#socket.write(packet([int(0), long(0), int(sessionMs), long(0), bytes(Buffer.alloc(16)), flag(false)]));
    this.ready = new Promise((resolve, reject) => {
      this.#waiting.push(resolve);
      this.#socket.on('error', reject);
      this.#socket.on('close', () => {
        reject(new Error(`ZooKeeper at ${address} serves nobody`));
        for (const done of this.#waiting.splice(0)) done(undefined);
      });
    });
    this.#waking = setInterval(() => this.put('awake', Buffer.from('yes')), wakeMs);
  }

  async put(key, value) {
    const path = text(`/${key}`);
    const error = errorOf(await this.#ask(types.setData, [path, bytes(value), int(anyVersion)]));
    if (error !== errors.noNode) return error === 0;
    const made = errorOf(await this.#ask(types.create, [path, bytes(value), openToAll, int(0)]));
    return made === errors.nodeExists ? this.put(key, value) : made === 0;
  }

  /** A member answers from its local state. The preceding sync makes it catch up with the leader first. */
  async get(key) {
    const path = text(`/${key}`);
    this.#ask(types.sync, [path]);
    const error = errorOf(await this.#ask(types.getData, [path, flag(false)]));
    return error === 0 || error === errors.noNode;
  }

  /** Reads, and writes if the version is unchanged. Retries on conflict. */
  async increment(key) {
    const path = text(`/${key}`);
    for (;;) {
      const read = await this.#ask(types.getData, [path, flag(false)]);
      if (errorOf(read) === errors.noNode && (await this.put(key, Buffer.from('0')))) continue;
      if (errorOf(read) !== 0) return false;
      const size = read.readInt32BE(headBytes);
      const value = Number(read.latin1Slice(headBytes + 4, headBytes + 4 + size));
      const version = read.readInt32BE(headBytes + 4 + size + versionAt);
      const sum = bytes(Buffer.from(String(value + 1)));
      const error = errorOf(await this.#ask(types.setData, [path, sum, int(version)]));
      if (error !== errors.badVersion) return error === 0;
    }
  }

  /** Writes two keys at once. */
  async pair(one, other, value) {
    const set = (key) => [...part(types.setData, false), text(`/${key}`), bytes(value), int(anyVersion)];
    const reply = await this.#ask(types.multi, [...set(one), ...set(other), ...part(-1, true)]);
    if (errorOf(reply) !== 0) return false;
    if (reply.readInt32BE(headBytes) === types.setData) return true;
    // One of them is not there yet.
    return (await this.put(one, value)) && (await this.put(other, value)) && this.pair(one, other, value);
  }

  close() {
    clearInterval(this.#waking);
    this.#ask(types.close, []).then(() => this.#socket.destroy());
  }

  /** Returns the whole reply, or undefined if the connection ended. All requests of one turn go out in one write. */
  #ask(type, fields) {
    if (this.#socket.destroyed) return new Promise((resolve) => setTimeout(resolve, lostMs));
    if (this.#out.length === 0) queueMicrotask(() => this.#flush());
    this.#out.push(packet([int(this.#nextId++), int(type), ...fields]));
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #flush() {
    this.#socket.write(Buffer.concat(this.#out));
    this.#out = [];
  }

  /** Replies come in the order of the requests. */
  #read(chunk) {
    const all = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    let at = 0;
    while (all.length - at >= 4) {
      const end = at + 4 + all.readInt32BE(at);
      if (end > all.length) break;
      this.#waiting.shift()(all.subarray(at + 4, end));
      at = end;
    }
    this.#rest = all.subarray(at);
  }
}

/** The request number, the log position and the error code. */
const headBytes = 16;
const errorOf = (reply) => reply?.readInt32BE(12);

function int(value) {
  const field = Buffer.allocUnsafe(4);
  field.writeInt32BE(value);
  return field;
}

function long(value) {
  const field = Buffer.allocUnsafe(8);
  field.writeBigInt64BE(BigInt(value));
  return field;
}

const flag = (value) => Buffer.from([value ? 1 : 0]);
const bytes = (value) => Buffer.concat([int(value.length), value]);
const text = (value) => bytes(Buffer.from(value));
/** The header before each part of a multi, and after the last one. */
const part = (type, isEnd) => [int(type), flag(isEnd), int(-1)];
const openToAll = Buffer.concat([int(1), int(31), text('world'), text('anyone')]);

function packet(fields) {
  const length = fields.reduce((sum, field) => sum + field.length, 0);
  return Buffer.concat([int(length), ...fields], length + 4);
}
