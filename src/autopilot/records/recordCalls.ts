import { type Bytes, bytesOfText, type Key, textOfBytes } from '../../base/index.ts';
import type { Answer, Command } from '../../command/index.ts';
import type { Call, Reply } from '../../router/index.ts';
import { recordMsMax, writeAttemptsMax } from '../limits.ts';

/** A record, and the version with which a transaction can check that it is still the same. */
export interface StoredRecord {
  readonly value: unknown;
  readonly version: number;
}

/** Reads and writes the system's own records. Each callback is called once; undefined if the call failed. */
export class RecordCalls {
  readonly #send: (call: Omit<Call, 'reply'>) => void;
  readonly #open = new Map<number, (answer: Answer | undefined) => void>();
  #tag = 0;

  /** `send` sends a call whose reply is passed to `onReply`. */
  constructor(send: (call: Omit<Call, 'reply'>) => void) {
    this.#send = send;
  }

  onReply(reply: Reply): void {
    const done = this.#open.get(reply.tag);
    this.#open.delete(reply.tag);
    done?.(reply.kind === 'done' && reply.answer.kind !== 'error' ? reply.answer : undefined);
  }

  /** Makes a call with a timeout. */
  call(command: Command, done: (answer: Answer | undefined) => void, timeoutMs = recordMsMax): void {
    const tag = ++this.#tag;
    this.#open.set(tag, done);
    this.#send({ command, timeoutMs, tag, connectionOrder: 0 });
  }

  /** The records with these keys; a missing one has the value undefined and the version 0. */
  read(keys: readonly Key[], done: (records: readonly StoredRecord[] | undefined) => void): void {
    this.call({ kind: 'getMany', keys }, (answer) => {
      if (answer?.kind !== 'many') return done(undefined);
      done(answer.answers.map((one) => (one.kind === 'value' ? recordOf(one) : { value: undefined, version: 0 })));
    });
  }

  write(key: Key, value: unknown, done: (isDone: boolean) => void = () => undefined): void {
    this.call(putOf(key, value), (answer) => done(answer?.kind === 'ok'));
  }

  /**
   * Replaces a record by a function of its value. The write checks the version that was read, and is tried again if
   * another one came between (AUTO-3). It also checks `fences`; `fenced`: one of them has another version.
   */
  update(
    key: Key,
    change: (value: unknown) => unknown,
    fences: readonly { readonly key: Key; readonly version: number }[],
    done: (outcome: 'written' | 'fenced' | 'failed') => void,
    attempts = writeAttemptsMax,
  ): void {
    const retry = (): void => (attempts > 1 ? this.update(key, change, fences, done, attempts - 1) : done('failed'));
    this.read([key, ...fences.map((fence) => fence.key)], (records) => {
      if (records === undefined) return retry();
      if (fences.some(({ version }, i) => records[i + 1]!.version !== version)) return done('fenced');
      const { value, version } = records[0]!;
      const checks = [{ key, version }, ...fences];
      this.call({ kind: 'transaction', checks, ranges: [], commands: [putOf(key, change(value))] }, (answer) =>
        answer?.kind === 'executed' ? done('written') : retry(),
      );
    });
  }
}

/** The command that writes a record. */
export function putOf(key: Key, value: unknown): Command & { readonly kind: 'put' } {
  const always = { when: { kind: 'always' }, expiry: { kind: 'never' }, returnPrevious: false } as const;
  return { kind: 'put', key, value: bytesOfText(JSON.stringify(value)), ...always };
}

/** A record that cannot be read counts as missing, but keeps its version. */
function recordOf({ value, version }: { readonly value: Bytes; readonly version: number }): StoredRecord {
  try {
    return { value: JSON.parse(textOfBytes(value)), version };
  } catch {
    return { value: undefined, version };
  }
}
