import { textOfBytes } from '../../foundation/base/index.ts';
import type { Command } from '../../store/command/index.ts';
import type { EventualFigures, Reply } from '../../store/router/index.ts';
import { seededRandom } from '../seededDraw.ts';
import { Actor, type Subject } from './actor.ts';
import type { AskWay } from './embeddedClient.ts';
import { commandFor } from './workloadCommands.ts';

/** The operations that these clients need from the system. */
export interface EventualSubject extends Subject {
  /** The name of a running peer, chosen by a number from 0 up to 1. Undefined if none runs. */
  serving(draw: number): string | undefined;
  /** Counters of the current generation of a peer. Undefined if it does not run. */
  eventualOf(peer: string): EventualFigures | undefined;
}

/** A key that one client writes through one generation of one peer: 1, 2, 3 and so on. */
interface Diary {
  readonly key: string;
  readonly peer: string;
  readonly figures: EventualFigures;
  written: number;
  /** The last write that was answered. */
  answered: number;
  /** The lowest number that a read from now on may return, through any peer. */
  seen: number;
  /** Whether the outcome of its last write is unknown. */
  isUnsure: boolean;
}

const writers = 4;
const pauseMs = 60;
const timeoutMs = 2_000;
/** One in this many writes is a delete, and one in this many is a normal write, which is answered when it is done. */
const deletesEvery = 5;
const exactEvery = 7;
/** Probability that a client reads instead of writing, and that it then reads through its own peer. */
const reads = 0.3;
const ownReads = 0.6;
const diaryWritesMax = 60;

/**
 * Clients that write growing numbers with eventual writes, each through one generation of one peer, and read them. The
 * numbers read from a key never fall. A read through the peer that answered the writes sees all of them (TX-24). In the
 * end every read does (TX-23). Both hold only as long as that peer keeps running.
 */
export class EventualWriters extends Actor<EventualSubject> {
  readonly #diaries: Diary[] = [];
  readonly violations: string[] = [];

  constructor(subject: EventualSubject, seed: number) {
    super(subject, seededRandom(seed, 0x1b873593));
  }

  start(): void {
    this.isRunning = true;
    for (let i = 0; i < writers; i++) this.pause(pauseMs, () => this.#go(undefined));
  }

  /** Number of eventual writes that are still pending. */
  get owed(): number {
    return this.#living().reduce((sum, { owed }) => sum + owed, 0);
  }

  /** Number of eventual writes that running peers gave up. No fault lasts as long as they retry, so it must be 0. */
  get lost(): number {
    return this.#living().reduce((sum, { lost }) => sum + lost, 0);
  }

  #living(): readonly EventualFigures[] {
    const living = this.#diaries.filter(({ peer, figures }) => this.subject.eventualOf(peer) === figures);
    return [...new Set(living.map(({ figures }) => figures))];
  }

  /** Reads every key, once no write is pending. `then` is told whether all could be read. */
  readAll(then: (isDone: boolean) => void): void {
    let open = this.#diaries.length;
    let isDone = this.owed === 0;
    if (open === 0 || !isDone) return then(isDone);
    for (const diary of this.#diaries) {
      this.#read(diary, undefined, 'answered', (isRead) => {
        isDone &&= isRead;
        if (--open === 0) then(isDone);
      });
    }
  }

  #go(open: Diary | undefined): void {
    const goesOn = open !== undefined && open.written < diaryWritesMax && this.#isSure(open);
    const diary = goesOn ? open : this.#begin();
    const again = (): void => this.pause(pauseMs, () => this.#go(diary));
    if (diary === undefined) return again();
    if (this.random.chance(1 - reads)) return this.#write(diary, again);

    const isOwn = this.random.chance(ownReads);
    this.#read(diary, isOwn ? diary.peer : undefined, isOwn ? 'answered' : 'seen', again);
  }

  #begin(): Diary | undefined {
    const peer = this.subject.serving(this.random.fraction());
    const figures = peer === undefined ? undefined : this.subject.eventualOf(peer);
    if (peer === undefined || figures === undefined) return undefined;

    const key = `e${String(this.#diaries.length).padStart(4, '0')}`;
    const diary = { key, peer, figures, written: 0, answered: 0, seen: 0, isUnsure: false };
    this.#diaries.push(diary);
    return diary;
  }

  #write(diary: Diary, then: () => void): void {
    const number = ++diary.written;
    const act = number % deletesEvery === 0 ? 'delete' : 'put';
    const command = commandFor(diary.key, act === 'put' ? { kind: act, value: String(number) } : { kind: act });
    const how = { isEventual: number % exactEvery !== 0 };

    this.#ask(diary.peer, command, how, (reply) => {
      const isDone = reply !== 'lost' && reply.kind === 'done' && reply.answer.kind !== 'error';
      if (isDone) diary.answered = number;
      else diary.isUnsure = true;
      then();
    });
  }

  /** Reads a key through a peer, or any. The read must see all answered writes, or only what was read before. */
  #read(diary: Diary, via: string | undefined, must: 'answered' | 'seen', then: (isRead: boolean) => void): void {
    const { key, answered, seen } = diary;
    this.#ask(via, { kind: 'get', key }, {}, (reply) => {
      // A write that was given up may still take effect later, or never.
      if (!this.#isSure(diary)) return then(reply !== 'lost' && reply.kind === 'done');
      const least = must === 'answered' ? Math.max(seen, answered) : seen;
      const value = numberIn(reply, least);
      if (value !== undefined) this.#judge(diary, value, seen, least);
      then(value !== undefined);
    });
  }

  #judge(diary: Diary, value: number, seen: number, least: number): void {
    const about = `${diary.key}, written through ${diary.peer}, was read as ${value}`;
    if (value < seen) this.violations.push(`TX-23: ${about} after another read had returned ${seen}`);
    else if (value < least) this.violations.push(`TX-24: ${about} when ${least} had been answered`);
    if (value > diary.written) this.violations.push(`TX-23: ${about}, and written only up to ${diary.written}`);
    diary.seen = Math.max(diary.seen, value);
  }

  /** Whether all answered writes have taken effect, or will. */
  #isSure({ peer, figures, isUnsure }: Diary): boolean {
    return !isUnsure && figures.lost === 0 && this.subject.eventualOf(peer) === figures;
  }

  #ask(via: string | undefined, command: Command, how: AskWay, done: (reply: Reply | 'lost') => void): void {
    if (this.subject.ask(command, timeoutMs, done, via, how) === undefined) done('lost');
  }
}

/** The number that was read. For a missing key, the lowest number from `least` on whose write is a delete. */
function numberIn(reply: Reply | 'lost', least: number): number | undefined {
  if (reply === 'lost' || reply.kind !== 'done') return undefined;
  if (reply.answer.kind === 'value') return Number(textOfBytes(reply.answer.value));
  return Math.ceil(least / deletesEvery) * deletesEvery;
}
