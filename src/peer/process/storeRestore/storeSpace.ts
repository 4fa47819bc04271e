import { setTimeout as pause } from 'node:timers/promises';
import { type Bytes, contains, type Key, keyAfter, prefixRange, type Range } from '../../../foundation/base/index.ts';
import { localApp } from '../../../management/httpApi/index.ts';
import { errorsOfRequests, programOfRequests } from '../../../redis/gateway/index.ts';
import { restoreFenceKey } from '../../../sdk/appSdk/core/index.ts';
import { ask, type Bridge } from '../../../sdk/client/index.ts';
import {
  type Answer,
  appStoresRange,
  type Command,
  databaseCount,
  databaseOfKey,
  prefixOfDatabase,
  type RowAnswer,
  type SimpleCommand,
  type Work,
  withPrefix,
} from '../../../store/command/index.ts';
import { storePrefixOf } from '../../../store/records/index.ts';
import { commandMsMax, commandPauseMs, deletedBytesMax, deletedKeysMax, fenceKeptMs } from './limits.ts';

type Fence = Work['checks'];

const fenceExpiry = { kind: 'after', afterMs: fenceKeptMs } as const;

/** The fence of a restore has changed or is gone: by another owner, or by an attempt whose answer was lost. */
export class FenceLost extends Error {
  constructor(store: string) {
    super(`another peer has written to ${store} for this restore`);
  }
}

/** The keys of one store in all Redis databases: `APP.SERVICE`, or `local` for those of no application. */
export class StoreSpace {
  readonly name: string;
  readonly prefix: Key;
  readonly #bridge: Bridge;
  readonly #requireLease: () => void;
  #fence: Fence = [];
  /** The renewal of each fence that has had one. */
  readonly #renewals = new WeakMap<Fence, Promise<void>>();

  /** `requireLease` throws if no command may be sent any more. */
  constructor(bridge: Bridge, name: string, requireLease: () => void) {
    this.#bridge = bridge;
    this.#requireLease = requireLease;
    this.name = name;
    this.prefix = name === localApp ? '' : storePrefixOf(name);
  }

  /** Whether it has a stored key. */
  has(stored: Key): boolean {
    const key = stored.slice(prefixOfDatabase(databaseOfKey(stored)).length);
    return this.prefix === '' ? !contains(appStoresRange, key) : key.startsWith(this.prefix);
  }

  /** Executes a command with keys of this store's database 0. It must be safe to repeat. */
  ask(command: Command): Promise<Answer> {
    return this.askStored(withPrefix(command, this.prefix));
  }

  /** The same with stored keys. Throws if the store refuses it. `onRetry`: an attempt has no answer, and may still arrive. */
  async askStored(command: Command, onRetry?: () => void): Promise<Answer> {
    for (const endMs = performance.now() + commandMsMax; ; await pause(commandPauseMs)) {
      this.#requireLease();
      const answer = await ask(this.#bridge, command);
      if (answer.ok) return answer.value;

      if (answer.error.kind === 'invalid' || this.#bridge.isOver || performance.now() > endMs)
        throw new Error(answer.error.message);

      onRetry?.();
    }
  }

  /** TX-33: tells each cell from the store's prefix on, because its keys of other databases lie above. */
  async refuseEpochsBelow(storeEpoch: number): Promise<void> {
    const { prefix } = this;

    for (let at: Key | undefined = prefix; at !== undefined;) {
      const answer = await this.askStored({ kind: 'fenceStore', at, prefix, storeEpoch });
      if (answer.kind !== 'arranged') throw new Error(`a cell has not fenced ${this.name}`);

      at = answer.upTo;
    }
  }

  /**
   * OPS-9: runs `work` with a key in the store that each write checks. The next owner of the restore replaces that key,
   * so a write of this one fails then, however late it arrives.
   */
  async whileFenced<T>(work: () => Promise<T>): Promise<T> {
    const key = this.prefix + restoreFenceKey;
    const written = await this.askStored({ ...putOf(key, new Uint8Array()), expiry: fenceExpiry });
    this.#fence = [{ key, version: written.kind === 'ok' ? written.version : 0 }];

    const result = await work();
    this.#requireExecuted(await this.askStored(transactionOf([{ kind: 'delete', keys: [key] }], this.#fence)));
    return result;
  }

  /** OPS-13: returns only when no earlier attempt of this write can arrive any more, and undo a later write. */
  async #askFenced(commandFor: (fence: Fence) => Command, hasFailed: (answer: Answer) => boolean): Promise<Answer> {
    for (;;) {
      const fence = this.#fence;
      let wasRetried = false;
      const answer = await this.askStored(commandFor(fence), () => {
        wasRetried = true;
      });

      if (wasRetried && fence.length > 0 && !this.#renewals.has(fence)) this.#renewals.set(fence, this.#renew(fence));
      await this.#renewals.get(fence);

      // The renewal for another write may have made this one fail.
      if (fence === this.#fence || !hasFailed(answer)) return answer;
    }
  }

  /** Gives the fence a new version, unless another owner has it. Its value then proves whose it is. */
  async #renew(fence: Fence): Promise<void> {
    const { key, version } = fence[0]!;
    const proof = Buffer.from(String(version));
    await this.askStored(transactionOf([{ ...putOf(key, proof), expiry: fenceExpiry }], fence));

    const limits = { rowsMax: 1, bytesMax: deletedBytesMax, isDown: false, withValues: true };
    const answer = await this.askStored({ kind: 'range', from: key, to: keyAfter(key), ...limits });
    const [row] = answer.kind === 'rows' ? answer.rows : [];
    if (row === undefined || !proof.equals(row.value)) throw new FenceLost(this.name);

    this.#fence = [{ key, version: row.version }];
  }

  /** Executes commands with stored keys in one transaction. They must be safe to repeat. */
  async write(commands: readonly SimpleCommand[]): Promise<void> {
    const hasFailed = ({ kind }: Answer): boolean => kind !== 'executed';

    this.#requireExecuted(await this.#askFenced((fence) => transactionOf(commands, fence), hasFailed));
  }

  #requireExecuted(answer: Answer): void {
    if (answer.kind !== 'executed') throw new FenceLost(this.name);

    const refusal = answer.answers.find((one) => one.kind === 'error');
    if (refusal?.kind === 'error') throw new Error(refusal.text);
  }

  /** The same for Redis commands with one stored key. Returns their errors. */
  async execute(key: Key, database: number, requests: readonly (readonly Key[])[]): Promise<readonly string[]> {
    const commandFor = (fence: Fence): Command => programOfRequests(key, database, requests, fence);

    return errorsOfRequests(await this.#askFenced(commandFor, (answer) => errorsOfRequests(answer).length > 0));
  }

  /** Returns some rows of database 0, without the prefix of the store. */
  async rows(command: Command): Promise<readonly RowAnswer[]> {
    const answer = await this.ask(command);
    return answer.kind === 'rows' ? answer.rows.map((row) => ({ ...row, key: row.key.slice(this.prefix.length) })) : [];
  }

  /** Deletes all its keys, except those of database 0 that `stays` selects. */
  async clear(stays: (key: Key) => boolean): Promise<void> {
    for (let database = 0; database < databaseCount; database++) {
      const range = prefixRange(prefixOfDatabase(database) + this.prefix);
      const isKept = (key: Key): boolean => database === 0 && (key === restoreFenceKey || stays(key));
      await this.delete(range, (key) => this.has(key) && !isKept(key.slice(this.prefix.length)));
    }
  }

  /** Deletes the keys of all stores. This one must be `local`. */
  async clearAll(): Promise<void> {
    await this.delete({ from: '', to: undefined }, (key) => key !== restoreFenceKey);
  }

  /** Deletes some stored keys of a range. */
  async delete({ from, to }: Range, selects: (stored: Key) => boolean = () => true): Promise<void> {
    const limits = { rowsMax: deletedKeysMax, bytesMax: deletedBytesMax };

    for (let next: Key | undefined = from; next !== undefined;) {
      const page = await this.askStored({ kind: 'range', from: next, to, ...limits, isDown: false, withValues: false });
      const found = page.kind === 'rows' ? page.rows.map(({ key }) => key) : [];
      const keys = found.filter(selects);
      if (keys.length > 0) await this.write([{ kind: 'delete', keys }]);

      next = page.kind === 'rows' && page.more ? keyAfter(found.at(-1)!) : undefined;
    }
  }
}

function transactionOf(commands: readonly SimpleCommand[], checks: Fence): Command {
  return { kind: 'transaction', checks, ranges: [], commands };
}

export function putOf(key: Key, value: Bytes): Extract<SimpleCommand, { readonly kind: 'put' }> {
  return { kind: 'put', key, value, when: { kind: 'always' }, expiry: { kind: 'never' }, returnPrevious: false };
}
