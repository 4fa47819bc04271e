import { type Bytes, type Key, keyAfter } from '../../foundation/base/index.ts';
import type { Answer, Command } from '../command/index.ts';
import type { Call, Reply } from '../router/index.ts';
import { pageBytesMax, pageRowsMax, recordMsMax, writeAttemptsMax } from './limits.ts';
import { nameOfRecord, type RecordCodec, type RecordRange, type RecordRef } from './recordRef.ts';

/** A value, and the version by which a transaction checks that it is unchanged; 0 if the record is missing. */
export interface Versioned<T> {
  readonly value: T;
  readonly version: number;
}

/** Makes a transaction fail if the record has another version. */
export interface Check {
  readonly record: RecordRef<unknown>;
  readonly version: number;
}

/** `outdated`: a check has failed. `unknown`: there was no reply in time. */
export type WriteOutcome = 'done' | 'outdated' | 'unknown';

type ValuesOf<Refs> = {
  readonly [I in keyof Refs]: Refs[I] extends RecordRef<infer T> ? Versioned<T | undefined> : never;
};

/** Reads and writes records without promises. Each callback is called once, with undefined if the call failed. */
export class RecordClient {
  readonly #send: (call: Omit<Call, 'reply'>) => void;
  readonly #open = new Map<number, (answer: Answer | undefined) => void>();
  #tag = 0;
  #unanswered = 0;

  /** `send` sends a call whose reply is passed to `onReply`. */
  constructor(send: (call: Omit<Call, 'reply'>) => void) {
    this.#send = send;
  }

  /** The number of calls that the store has not answered. It rises during each outage. */
  get unanswered(): number {
    return this.#unanswered;
  }

  onReply(reply: Reply): void {
    if (reply.kind !== 'done') this.#unanswered++;
    const done = this.#open.get(reply.tag);
    this.#open.delete(reply.tag);
    done?.(reply.kind === 'done' && reply.answer.kind !== 'error' ? reply.answer : undefined);
  }

  call(command: Command, done: (answer: Answer | undefined) => void, timeoutMs = recordMsMax): void {
    const tag = ++this.#tag;
    this.#open.set(tag, done);
    this.#send({ command, timeoutMs, tag, connectionOrder: 0 });
  }

  /** Reads several records atomically. An invalid one counts as missing, but keeps its version. */
  get<const Refs extends readonly RecordRef<unknown>[]>(
    refs: Refs,
    done: (records: ValuesOf<Refs> | undefined) => void,
  ): void {
    this.call({ kind: 'getMany', keys: refs.map(({ key }) => key) }, (answer) => {
      if (answer?.kind !== 'many') return done(undefined);
      const records = answer.answers.map((one, i) =>
        one.kind === 'value'
          ? { value: decoded(refs[i]!.codec, one.value), version: one.version }
          : { value: undefined, version: 0 },
      );
      done(records as ValuesOf<Refs>);
    });
  }

  /** Reads a range page by page. `done` gets the records by their ids. An invalid record fails the read. */
  list<T>(family: RecordRange<T>, done: (records: ReadonlyMap<string, Versioned<T>> | undefined) => void): void {
    const found = new Map<string, Versioned<T>>();
    const limits = { rowsMax: pageRowsMax, bytesMax: pageBytesMax, isDown: false, withValues: true };
    const readFrom = (from: Key): void =>
      this.call({ kind: 'range', from, to: family.range.to, ...limits }, (answer) => {
        if (answer?.kind !== 'rows') return done(undefined);
        for (const { key, value: bytes, version } of answer.rows) {
          const value = decoded(family.codec, bytes);
          if (value === undefined) return done(undefined);
          found.set(family.idOf(nameOfRecord(key)), { value, version });
        }
        const last = answer.rows.at(-1)?.key;
        if (answer.more && last !== undefined) readFrom(keyAfter(last));
        else done(found);
      });
    readFrom(family.range.from);
  }

  put<T>(ref: RecordRef<T>, value: T, done: (isDone: boolean) => void = () => undefined): void {
    this.call(putOf(ref, value), (answer) => done(answer?.kind === 'ok'));
  }

  /** Executes the commands in one transaction if all checks hold. */
  commit(checks: readonly Check[], commands: readonly Command[], done: (outcome: WriteOutcome) => void): void {
    const versions = checks.map(({ record, version }) => ({ key: record.key, version }));
    this.call({ kind: 'transaction', checks: versions, ranges: [], commands } as Command, (answer) =>
      done(answer === undefined ? 'unknown' : answer.kind === 'executed' ? 'done' : 'outdated'),
    );
  }

  /**
   * Replaces a record by a function of its value. The write checks the version that was read, and is retried after a
   * conflict (AUTO-3). It also checks the version of each of the `fences`.
   */
  update<T>(
    ref: RecordRef<T>,
    change: (value: T | undefined) => T,
    fences: readonly Check[],
    done: (outcome: 'written' | 'fenced' | 'failed') => void,
    attempts = writeAttemptsMax,
  ): void {
    const retry = (): void => (attempts > 1 ? this.update(ref, change, fences, done, attempts - 1) : done('failed'));
    this.get([ref, ...fences.map(({ record }) => record)], (records) => {
      if (records === undefined) return retry();
      if (fences.some(({ version }, i) => records[i + 1]!.version !== version)) return done('fenced');
      const [{ value, version }] = records;
      const checks = [{ record: ref, version }, ...fences];
      this.commit(checks, [putOf(ref, change(value))], (outcome) => (outcome === 'done' ? done('written') : retry()));
    });
  }
}

/** Returns the command that writes a record. */
export function putOf<T>({ key, codec }: RecordRef<T>, value: T): Command & { readonly kind: 'put' } {
  const always = { when: { kind: 'always' }, expiry: { kind: 'never' }, returnPrevious: false } as const;
  return { kind: 'put', key, value: codec.encode(value), ...always };
}

/** Returns undefined if the bytes are invalid. */
export function decoded<T>(codec: RecordCodec<T>, bytes: Bytes): T | undefined {
  try {
    return codec.decode(bytes);
  } catch {
    return undefined;
  }
}
