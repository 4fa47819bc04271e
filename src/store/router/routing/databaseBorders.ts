import type { Key } from '../../../foundation/base/index.ts';
import { type Command, databaseOfKey, databaseOfRange, footprintOf, rangeOfDatabase } from '../../command/index.ts';
import type { Routes } from './routes.ts';

/** Gives a database cells of its own before its first write (DB-1). */
export class DatabaseBorders {
  readonly #routes: Routes;
  readonly #request: (at: Key, done: () => void) => void;
  /** Such borders stay for ever. */
  readonly #ready = new Set<number>([0]);
  readonly #requested = new Set<Key>();

  constructor(routes: Routes, request: (at: Key, done: () => void) => void) {
    this.#routes = routes;
    this.#request = request;
  }

  /** Whether the command may be sent. If not, the missing borders are requested. */
  admits(command: Command): boolean {
    let admits = true;
    for (const database of databasesOf(command)) admits = this.#prepare(database) && admits;
    return admits;
  }

  #prepare(database: number): boolean {
    if (this.#ready.has(database)) return true;

    const { from, to } = rangeOfDatabase(database);
    const missing = [from, to!].find((at) => !this.#routes.hasBorder(at));
    if (missing === undefined) this.#ready.add(database);
    else if (!this.#requested.has(missing)) {
      this.#requested.add(missing);
      this.#request(missing, () => this.#requested.delete(missing));
    }

    return missing === undefined;
  }
}

function databasesOf(command: Command): readonly number[] {
  if (command.kind === 'countCell' || command.kind === 'clearCell') return [databaseOfRange(command)];
  return (command.kind === 'script' ? command.keys : footprintOf(command).writes).map(databaseOfKey);
}
