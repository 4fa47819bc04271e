import { targetsOf } from '../../../apps/hosting/index.ts';
import type { Output } from '../../../apps/runner/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordStore } from '../core/recordStore.ts';
import { logFlushMs, logKeptMs, logLengthMax } from './limits.ts';
import { logRecordOf } from './sourceRecords.ts';

/** The end of the output of one try, in a record. So each peer can show it, also after the loss of this one. */
export class DeploymentLog {
  readonly #records: RecordStore;
  readonly #source: string;
  readonly #turn: string;
  readonly #decoder = new TextDecoder();
  readonly #timer = setInterval(() => void this.#flush(), logFlushMs).unref();
  #text = '';
  #stored = '';
  #flushing: Promise<void> | undefined;

  constructor(records: RecordStore, source: string, turn: string) {
    this.#records = records;
    this.#source = source;
    this.#turn = turn;
  }

  print({ bytes }: Output): void {
    this.#add(this.#decoder.decode(Buffer.from(bytes, 'base64'), { stream: true }));
  }

  addLine(line: string): void {
    this.#add(`${line}\n`);
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);

    await this.#flushing;
    await this.#flush();
  }

  #add(text: string): void {
    const all = this.#text + text;
    const tail = all.slice(-logLengthMax);

    this.#text = all.length > logLengthMax ? tail.slice(tail.slice(0, -1).indexOf('\n') + 1) : all;
  }

  #flush(): Promise<void> | undefined {
    if (this.#text !== this.#stored) this.#flushing ??= this.#store().finally(() => (this.#flushing = undefined));

    return this.#flushing;
  }

  /** A try that was replaced, or whose source is gone, writes nothing. */
  async #store(): Promise<void> {
    const text = this.#text;

    const done = await this.#records.transact(async (tx) => {
      const source = await tx.get(systemRecords.sources.at(this.#source));
      const attempts = source === undefined ? [] : targetsOf(source).flatMap((target) => target.attempts);
      const own = attempts.find(({ turn }) => turn === this.#turn);

      if (own !== undefined) tx.put(logRecordOf(this.#source, own.number), text, { expiresAfterMs: logKeptMs });
    });

    if (done.ok) this.#stored = text;
  }
}
