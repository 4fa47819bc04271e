// Generates a load of SETs: a fixed number in flight (closed), or a fixed rate regardless of the replies (open).
import { connect } from 'node:net';
import { performance } from 'node:perf_hooks';

const keys = 10_000;
const value = 'v'.repeat(128);
/** How often an open load sends. All requests that are due by then go out together. */
const tickMs = 5;
/** Times are counted in steps of a tenth of a millisecond, up to a minute. */
const stepsPerMs = 10;
const stepsMax = 60_000 * stepsPerMs;
/**
 * Maximum number of unanswered requests per connection. A connection reaches it when the store stalls for half a
 * minute.
 */
const openMax = 65_536;
const lineFeed = 0x0a;
const letterOfOk = 'O'.charCodeAt(0);
const letterOfBusy = 'B'.charCodeAt(0);

function requestFor(n) {
  const key = `key${String((Math.imul(n, 2654435761) >>> 0) % keys).padStart(9, '0')}`;
  return `*3\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n$${value.length}\r\n${value}\r\n`;
}

/** All requests in one buffer, each of the same length. A connection sends a batch as a slice of it. */
const requests = Buffer.from(Array.from({ length: keys }, (_, n) => requestFor(n)).join(''), 'latin1');
const requestBytes = requests.length / keys;
const replies = Buffer.allocUnsafe(256 * 1024);

class Times {
  #steps = new Uint32Array(stepsMax + 1);
  count = 0;

  add(tookMs) {
    this.#steps[Math.min(stepsMax, Math.round(tookMs * stepsPerMs))]++;
    this.count++;
  }

  /** Undefined if there are no samples. */
  percentileMs(percent) {
    if (this.count === 0) return undefined;
    let left = (percent / 100) * this.count;
    const step = this.#steps.findIndex((count) => (left -= count) <= 0);
    return step / stepsPerMs;
  }
}

/** A connection that knows when each of its requests was due. */
class Line {
  #due = new Float64Array(openMax);
  #added = 0;
  #answered = 0;
  /** The index of the next request, and the number of requests that are due but not sent. */
  #next;
  #unsent = 0;
  /** The number of bytes received of the current reply, and its second letter. */
  #seen = 0;
  #letter = 0;

  constructor(address, first, heard) {
    const [host, port] = address.split(':');
    this.#next = first;
    const callback = (length) => {
      this.#read(length, heard);
      this.flush();
    };
    this.socket = connect({ host, port: Number(port), noDelay: true, onread: { buffer: replies, callback } });
    this.ready = new Promise((resolve) => this.socket.once('connect', resolve));
    this.socket.on('error', () => {});
  }

  /** The number of unanswered requests. */
  get open() {
    return this.#added - this.#answered;
  }

  add(dueMs) {
    if (this.open === openMax) throw new Error(`${openMax} requests of a connection wait for their answers`);
    this.#due[this.#added++ % openMax] = dueMs;
    this.#unsent++;
  }

  flush() {
    while (this.#unsent > 0) {
      const count = Math.min(this.#unsent, keys - this.#next);
      this.socket.write(requests.subarray(this.#next * requestBytes, (this.#next + count) * requestBytes));
      this.#next = (this.#next + count) % keys;
      this.#unsent -= count;
    }
  }

  /** Every reply is one line, identified by its second letter. */
  #read(length, heard) {
    const now = performance.now();
    let seen = this.#seen;
    for (let i = 0; i < length; i++) {
      const byte = replies[i];
      if (byte === lineFeed) {
        heard(this.#letter, now - this.#due[this.#answered++ % openMax], this);
        seen = 0;
      } else if (++seen === 2) this.#letter = byte;
    }
    this.#seen = seen;
  }
}

async function load({ addresses, connections, inFlight, rate, warmMs, durationMs }) {
  const answered = new Times();
  const refusals = new Times();
  const seen = { offered: 0, failed: 0 };
  let isMeasuring = false;
  let isOver = false;
  const heard = (letter, tookMs, line) => {
    if (isMeasuring) {
      if (letter === letterOfOk) answered.add(tookMs);
      else if (letter === letterOfBusy) refusals.add(tookMs);
      else seen.failed++;
    }
    if (rate !== undefined || isOver) return;
    line.add(performance.now());
    if (isMeasuring) seen.offered++;
  };
  const lines = Array.from({ length: connections }, (_, i) => {
    return new Line(addresses[i % addresses.length], Math.floor((i * keys) / connections), heard);
  });
  await Promise.all(lines.map(({ ready }) => ready));
  const begin = performance.now();
  let ticker;
  if (rate === undefined) {
    for (const line of lines) {
      for (let i = 0; i < inFlight; i++) line.add(begin);
      line.flush();
    }
  } else {
    let sent = 0;
    ticker = setInterval(() => {
      const now = performance.now();
      const due = Math.floor(((now - begin) / 1000) * rate);
      for (; sent < due; sent++) {
        lines[sent % connections].add(begin + (sent / rate) * 1000);
        if (isMeasuring) seen.offered++;
      }
      for (const line of lines) line.flush();
    }, tickMs);
  }
  await new Promise((resolve) => setTimeout(resolve, warmMs));
  isMeasuring = true;
  const measureFrom = performance.now();
  const cpu = process.cpuUsage();
  await new Promise((resolve) => setTimeout(resolve, durationMs));
  isMeasuring = false;
  const seconds = (performance.now() - measureFrom) / 1000;
  const used = process.cpuUsage(cpu);
  isOver = true;
  clearInterval(ticker);
  const open = lines.reduce((sum, line) => sum + line.open, 0);
  for (const { socket } of lines) socket.destroy();
  return {
    offered: seen.offered / seconds,
    rate: answered.count / seconds,
    refused: refusals.count / seconds,
    failed: seen.failed / seconds,
    p50Ms: answered.percentileMs(50),
    p99Ms: answered.percentileMs(99),
    refusedP50Ms: refusals.percentileMs(50),
    open,
    generatorCore: (used.user + used.system) / 1e6 / seconds,
  };
}

process.on('message', async (job) => process.send(await load(job)));
