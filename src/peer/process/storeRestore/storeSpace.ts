import { setTimeout as pause } from 'node:timers/promises';
import { contains, type Key, keyAfter, prefixRange, type Range } from '../../../foundation/base/index.ts';
import { localApp } from '../../../management/httpApi/index.ts';
import { ask, type Bridge } from '../../../sdk/client/index.ts';
import {
  type Answer,
  type Command,
  databaseCount,
  databaseOfKey,
  prefixOfDatabase,
  type RowAnswer,
  withPrefix,
} from '../../../store/command/index.ts';
import { appStoresRange, storePrefixOf } from '../../../store/records/index.ts';
import { commandMsMax, commandPauseMs, deletedBytesMax, deletedKeysMax } from './limits.ts';

/** The keys of one store in all Redis databases: `APP.SERVICE`, or `local` for those of no application. */
export class StoreSpace {
  readonly name: string;
  readonly prefix: Key;
  readonly #bridge: Bridge;
  readonly #requireLock: () => void;

  /** `requireLock` throws if no command may be sent any more. */
  constructor(bridge: Bridge, name: string, requireLock: () => void) {
    this.#bridge = bridge;
    this.#requireLock = requireLock;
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

  /** The same with stored keys. Throws if the store refuses it. */
  async askStored(command: Command): Promise<Answer> {
    for (const endMs = performance.now() + commandMsMax; ; await pause(commandPauseMs)) {
      this.#requireLock();
      const answer = await ask(this.#bridge, command);
      if (answer.ok) return answer.value;

      if (answer.error.kind === 'invalid' || this.#bridge.isOver || performance.now() > endMs)
        throw new Error(answer.error.message);
    }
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
      await this.delete(range, (key) => this.has(key) && !(database === 0 && stays(key.slice(this.prefix.length))));
    }
  }

  /** Deletes some stored keys of a range. */
  async delete({ from, to }: Range, selects: (stored: Key) => boolean = () => true): Promise<void> {
    const limits = { rowsMax: deletedKeysMax, bytesMax: deletedBytesMax };

    for (let next: Key | undefined = from; next !== undefined; ) {
      const page = await this.askStored({ kind: 'range', from: next, to, ...limits, isDown: false, withValues: false });
      const found = page.kind === 'rows' ? page.rows.map(({ key }) => key) : [];
      const keys = found.filter(selects);
      if (keys.length > 0) await this.askStored({ kind: 'delete', keys });

      next = page.kind === 'rows' && page.more ? keyAfter(found.at(-1)!) : undefined;
    }
  }
}
