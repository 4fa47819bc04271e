import type { ByteSlice } from '../../base/index.ts';
import { traceLinesMax, traceSampleBytes } from './limits.ts';

/** Which lines a trace keeps. An omitted field keeps all kinds or all peers. */
export interface TraceFilter {
  readonly kinds?: readonly string[];
  readonly peers?: readonly string[];
}

/** The columns of a line in a trace. */
export interface TraceLine {
  /** The number of the event in its run, for `--until-event`. */
  readonly event: number;
  readonly atMs: number;
  /** The peer to which it happened, or another name such as `client-1`, `network` or `nemesis`. */
  readonly peer: string;
  readonly kind: string;
  readonly text: string;
}

/**
 * The events of a run, one line each, in five columns: number of the event, time in milliseconds, peer, kind, text.
 * Only the latest lines are kept. A running hash covers all events, even if no lines are kept.
 */
export class Trace {
  readonly isOn: boolean;
  readonly #kinds: ReadonlySet<string> | undefined;
  readonly #peers: ReadonlySet<string> | undefined;
  readonly #lines: string[] = [];
  #next = 0;
  #a = 0x9e3779b9;
  #b = 0x85ebca6b;

  /** Without a filter no lines are kept, with an empty one all are. */
  constructor(filter?: TraceFilter) {
    this.isOn = filter !== undefined;
    this.#kinds = filter?.kinds && new Set(filter.kinds);
    this.#peers = filter?.peers && new Set(filter.peers);
  }

  /** Whether lines of this kind and peer are kept. */
  keeps(peer: string, kind: string): boolean {
    return this.isOn && this.#kinds?.has(kind) !== false && this.#peers?.has(peer) !== false;
  }

  /** Adds a line. `text` is called only if the line is kept. */
  note(event: number, atMs: number, peer: string, kind: string, text: () => string): void {
    if (!this.keeps(peer, kind)) return;
    this.#lines[this.#next] = traceLineText({ event, atMs, peer, kind, text: text() });
    this.#next = (this.#next + 1) % traceLinesMax;
  }

  /** The kept lines, the oldest first. */
  lines(): readonly string[] {
    return [...this.#lines.slice(this.#next), ...this.#lines.slice(0, this.#next)];
  }

  /** Like `lines`, but also removes them. */
  take(): readonly string[] {
    const lines = this.lines();
    this.#lines.length = 0;
    this.#next = 0;
    return lines;
  }

  /** Mixes a number into the hash. */
  mix(value: number): void {
    this.#a = Math.imul(this.#a ^ value, 0x01000193);
    this.#b = Math.imul(this.#b ^ (this.#a >>> 15), 0x21f0aaad) + value;
  }

  /** Adds the length and the last bytes of a frame to the hash. The last bytes are those that differ between frames. */
  mixPart({ bytes, at, end }: ByteSlice): void {
    let sum = end - at;
    for (let i = Math.max(at, end - traceSampleBytes); i < end; i++) sum = Math.imul(sum ^ bytes[i]!, 0x01000193);
    this.mix(sum);
  }

  /** The hash of all events so far. Two runs with the same seed have the same hash. */
  get hash(): string {
    return (this.#a >>> 0).toString(16).padStart(8, '0') + (this.#b >>> 0).toString(16).padStart(8, '0');
  }
}

/** A line as it is printed. */
export function traceLineText({ event, atMs, peer, kind, text }: TraceLine): string {
  const number = String(event).padStart(8);
  return `${number}  ${atMs.toFixed(3).padStart(11)}  ${peer.padEnd(8)}  ${kind.padEnd(10)}  ${text}`;
}

/** The columns of a printed line; undefined if the text is not such a line. */
export function parseTraceLine(line: string): TraceLine | undefined {
  const columns = /^ *(\d+) +(\d+\.\d+) +(\S+) +(\S+) +(.*)$/.exec(line);
  if (columns === null) return undefined;
  const [, event, atMs, peer, kind, text] = columns;
  return { event: Number(event), atMs: Number(atMs), peer: peer!, kind: kind!, text: text! };
}
