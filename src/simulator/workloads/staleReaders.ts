import { textOfBytes } from '../../foundation/base/index.ts';
import type { Command, SimpleCommand } from '../../store/command/index.ts';
import type { Reply } from '../../store/router/index.ts';
import { seededRandom } from '../seededDraw.ts';
import { Actor, type Subject } from './actor.ts';

const prefix = 'y';
const counters = Array.from({ length: 4 }, (_, i) => `${prefix}${i}`);
const writers = 2;
const readers = 3;
const pauseMs = 120;
const timeoutMs = 2_000;
/** Maximum ages of the data that readers accept. */
const agesMs: readonly number[] = [150, 300, 1_000, 5_000, Number.POSITIVE_INFINITY];

/** The value of a counter that a client was told at a given time. */
interface Told {
  readonly atMs: number;
  readonly value: number;
}

/**
 * Clients that increment several counters in one transaction, and others that read the counters from the nearest
 * member. Counters only grow. So a read is wrong if a client had been told a higher value before the oldest moment that
 * the reader accepts, or if the value is higher than the number of increments. All draws come from a generator of their
 * own.
 */
export class StaleReaders extends Actor {
  readonly #told = new Map<string, Told[]>();
  readonly #begun = new Map<string, number>();
  readonly violations: string[] = [];

  constructor(subject: Subject, seed: number) {
    super(subject, seededRandom(seed, 0x2c1b3c6d));
  }

  start(): void {
    this.isRunning = true;
    for (let i = 0; i < writers; i++) this.pause(pauseMs, () => this.#count());
    for (let i = 0; i < readers; i++) this.pause(pauseMs, () => this.#read());
  }

  #count(): void {
    const chosen = this.random.shuffle(counters).slice(0, this.random.between(1, 3));
    const commands = chosen.map((key): SimpleCommand => ({ kind: 'increment', key, by: 1 }));
    for (const key of chosen) this.#begun.set(key, (this.#begun.get(key) ?? 0) + 1);

    const again = (): void => this.pause(pauseMs, () => this.#count());
    const via = this.subject.ask({ kind: 'transaction', checks: [], ranges: [], commands }, timeoutMs, (reply) => {
      this.#note(chosen, reply);
      again();
    });

    if (via === undefined) again();
  }

  #note(keys: readonly string[], reply: Reply | 'lost'): void {
    if (reply === 'lost' || reply.kind !== 'done' || reply.answer.kind !== 'executed') return;
    const atMs = this.subject.nowMs;
    for (const [i, answer] of reply.answer.answers.entries()) {
      const value = answer.kind === 'integer' ? Number(answer.value) : 0;
      const told = this.#told.get(keys[i]!) ?? [];
      this.#told.set(keys[i]!, told);
      told.push({ atMs, value: Math.max(value, told.at(-1)?.value ?? 0) });
    }
  }

  #read(): void {
    const maxStalenessMs = this.random.pick(agesMs);
    const key = this.random.chance(0.7) ? this.random.pick(counters) : undefined;
    const sentMs = this.subject.nowMs;
    const again = (): void => this.pause(pauseMs, () => this.#read());

    const done = (reply: Reply | 'lost'): void => {
      for (const [one, value] of valuesIn(key, reply)) this.#judge(one, value, sentMs, maxStalenessMs);
      again();
    };

    const via = this.subject.ask(key === undefined ? all : { kind: 'get', key }, timeoutMs, done, undefined, {
      maxStalenessMs,
    });
    if (via === undefined) again();
  }

  #judge(key: string, value: number, sentMs: number, maxStalenessMs: number): void {
    const known = (this.#told.get(key) ?? []).filter(({ atMs }) => atMs < sentMs - maxStalenessMs).at(-1)?.value ?? 0;
    const begun = this.#begun.get(key) ?? 0;
    const about = `${key} was read at ${sentMs.toFixed(1)} as ${value}`;
    if (value < known) this.violations.push(`TX-18: ${about}, and was ${known} more than ${maxStalenessMs} ms before`);
    if (value > begun) this.violations.push(`TX-18: ${about}, and counted ${begun} times`);
  }
}

const all: Command = {
  kind: 'range',
  from: prefix,
  to: `${prefix}~`,
  rowsMax: 10,
  bytesMax: 1_000,
  isDown: false,
  withValues: true,
};

/** The counters in an answer: one, or all. */
function valuesIn(key: string | undefined, reply: Reply | 'lost'): (readonly [string, number])[] {
  if (reply === 'lost' || reply.kind !== 'done') return [];

  const { answer } = reply;
  if (key !== undefined) return [[key, answer.kind === 'value' ? Number(textOfBytes(answer.value)) : 0]];

  const rows = answer.kind === 'rows' ? answer.rows : [];
  return counters.map((one) => {
    const row = rows.find((found) => found.key === one);
    return [one, row === undefined ? 0 : Number(textOfBytes(row.value))];
  });
}
