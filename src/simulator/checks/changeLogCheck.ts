import { bytesEqual, contains, fullRange, type Key, textOfBytes } from '../../foundation/base/index.ts';
import type { Answer, Command } from '../../store/command/index.ts';
import type { Reply } from '../../store/router/index.ts';
import {
  type ChangeChunk,
  ChangedKeys,
  ChangeLog,
  changesIn,
  isNodeRow,
  LogProgress,
  type RowChange,
} from '../../store/state/index.ts';
import { accountPrefix } from '../workloads/bank.ts';

interface Subject {
  /** Returns undefined if no peer runs. */
  ask(command: Command, timeoutMs: number, done: (reply: Reply | 'lost') => void): unknown;
}

const readMsMax = 2_000;
const allRows = { ...fullRange, rowsMax: 10_000, isDown: false };

/** Joins the change logs of all runs of all peers, as the manager does, and compares the result with the store. */
export class ChangeLogCheck {
  readonly #subject: () => Subject;
  readonly #logs: ChangeLog[] = [];
  readonly #progress = new LogProgress([{ ...fullRange, index: 0, version: 0, closedVersion: 0 }]);
  readonly #keys = new ChangedKeys();
  /** The chunks that do not continue the log yet. */
  #waiting: ChangeChunk[] = [];
  readonly #accountChanges: (RowChange & { readonly kind: 'put' })[] = [];
  readonly #problems = new Set<string>();
  #difference: string | undefined;

  constructor(subject: () => Subject) {
    this.#subject = subject;
  }

  get violations(): readonly string[] {
    return [...this.#problems, this.#difference, this.#tornTransfer()].filter((one) => one !== undefined);
  }

  /** Returns the log for a peer that starts. */
  readonly open = (): ChangeLog => {
    const log = new ChangeLog();
    log.receiver = (chunk) => this.#waiting.push(chunk);
    this.#logs.push(log);
    return log;
  };

  start(): void {}

  /** `then` gets false while the two differ, because other clients may still write. */
  readAll(then: (isDone: boolean) => void): void {
    this.#ask({ kind: 'range', ...allRows, bytesMax: 2 ** 20, withValues: false }, (listing) => {
      if (listing?.kind !== 'rows') return then(false);

      this.#join();
      const logged = [...this.#keys.all].filter(
        ({ item }) => typeof item === 'object' && item.expiresAtMs === Infinity,
      );
      const keys = [...new Set([...listing.rows, ...logged].map(({ key }) => key))];
      this.#difference = undefined;
      this.#compare(keys, then);
    });
  }

  #compare([key, ...others]: readonly Key[], then: (isDone: boolean) => void): void {
    if (key === undefined) return then(true);

    this.#ask({ kind: 'readStored', key, ...allRows }, (answer) => {
      if (answer?.kind !== 'stored') return then(false);

      this.#join();
      if (this.#isAsLogged(key, answer)) return this.#compare(others, then);

      this.#difference = `LOG-1: the change log leads to another ${JSON.stringify(key)} than the store has`;
      then(false);
    });
  }

  #isAsLogged(key: Key, { item, rows, more, nowMs }: Answer & { readonly kind: 'stored' }): boolean {
    const found = [...this.#keys.all].find((one) => one.key === key);
    const logged = typeof found?.item === 'object' && found.item.endsAtMs > nowMs ? found.item : undefined;
    if (item === undefined || logged === undefined) return item === logged;

    const changes = new Map([...(found?.rows?.changes ?? [])].filter(([, value]) => value !== undefined));
    const elements = rows.filter(({ name }) => !isNodeRow(name));
    const areEqual = elements.every(({ name, value }) => changes.has(name) && bytesEqual(changes.get(name)!, value));
    return bytesEqual(item, logged.row) && areEqual && (more || elements.length === changes.size);
  }

  #join(): void {
    for (const log of this.#logs) log.flush();

    for (let count = Infinity; count > 0;) {
      count = 0;
      for (const chunk of this.#waiting) count += this.#take(chunk);
    }

    const least = Math.min(...this.#progress.ranges.map(({ index }) => index));
    this.#waiting = this.#waiting.filter(({ last }) => last.index > least);
  }

  /** Returns the number of its new parts. */
  #take(chunk: ChangeChunk): number {
    const before = this.#progress.ranges;
    const parts = this.#progress.take(chunk);

    for (const part of parts) {
      for (const change of changesIn(part.body)) {
        if (change.kind === 'clear') this.#keys.apply({ ...change, from: part.from, to: part.to });
        if (!('key' in change) || !contains(part, change.key)) continue;

        const { closedVersion } = before.find((range) => contains(range, change.key))!;
        if (change.kind !== 'removeElements' && change.version <= closedVersion)
          this.#problems.add(`LOG-2: ${change.key} changes at a closed version`);
        if (change.kind === 'put' && change.key.startsWith(accountPrefix)) this.#accountChanges.push(change);
        this.#keys.apply(change);
      }
    }

    return parts.length;
  }

  #tornTransfer(): string | undefined {
    const { closedVersion } = this.#progress;
    const changes = this.#accountChanges
      .filter(({ version }) => version <= closedVersion)
      .sort((a, b) => a.version - b.version);
    const accounts = new ChangedKeys();
    let total: number | undefined;

    for (const [i, change] of changes.entries()) {
      accounts.apply(change);
      if (changes[i + 1]?.version === change.version) continue;

      const sum = [...accounts.all].reduce(
        (all, { item }) => all + (typeof item === 'object' ? Number(textOfBytes(item.value)) : 0),
        0,
      );
      if (sum !== (total ??= sum))
        return `LOG-3: the accounts have ${sum} instead of ${total} at version ${change.version}`;
    }

    return undefined;
  }

  #ask(command: Command, done: (answer: Answer | undefined) => void): void {
    const onReply = (reply: Reply | 'lost'): void =>
      done(reply !== 'lost' && reply.kind === 'done' ? reply.answer : undefined);
    if (this.#subject().ask(command, readMsMax, onReply) === undefined) done(undefined);
  }
}
