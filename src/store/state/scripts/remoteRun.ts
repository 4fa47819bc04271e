import {
  type Bytes,
  contains,
  emptyBytes,
  encode,
  fullRange,
  type Key,
  keyAfter,
  keyOfBytes,
  levelFor,
  type Range,
} from '../../../foundation/base/index.ts';
import type { Scan } from '../../../foundation/world/index.ts';
import {
  type Answer,
  abridged,
  type CommandOf,
  command,
  databaseOfKey,
  databaseOfRange,
  elementPrefix,
  footprintOf,
  type Intended,
  type IntendedElement,
  namesIn,
  type RowAnswer,
  type SimpleAnswer,
  type SimpleCommand,
  type ValueKind,
  type Work,
} from '../../command/index.ts';
import { expiryInName } from '../hashes/expiryRows.ts';
import { noExpiry } from '../item.ts';
import { fetchedBytesMax, fetchesMax, guessedReadsMax, rangeRowsMax } from '../limits.ts';
import { levelCheck, longKeyCheck } from '../multiCell/multiCellCommand.ts';
import { StateData } from '../stateData.ts';
import type { RowReader } from '../storage/rowSlots.ts';
import { itemPrefix } from '../storage/slotLayout.ts';
import { microsAfterVersion } from '../versions.ts';
import { executeInScript } from './cellStore.ts';
import { FetchedKey, firstPageOf, type ReadStored, versionIn } from './fetchedKey.ts';
import { runUntilStop, type ScriptRequest, type ScriptRunner, ScriptStop } from './scriptRunner.ts';

type Listing = CommandOf<'range'>;
export type Fetch = ReadStored | Listing;

/** `fetch`: run again with these answers. `commit`: the run is complete. `later`: the runner pauses. */
export type RunEnd =
  | { readonly kind: 'fetch'; readonly reads: readonly Fetch[] }
  | { readonly kind: 'commit'; readonly work: Work; readonly result: Bytes }
  | { readonly kind: 'later' };

const noRows: Scan = { rows: [], more: false };
const noData: RowReader = { get: () => undefined, scan: () => noRows, scanDown: () => noRows };

/**
 * Runs a script whose keys lie in several cells, on copies of their rows. A run that lacks rows names them and is
 * repeated. The last run becomes a transaction that checks the versions of all its keys (SCRIPT-3).
 */
export class RemoteRun {
  readonly #request: ScriptRequest;
  readonly #level: number;
  readonly #keys = new Map<Key, FetchedKey>();
  /** The same by the form that a key has in the rows of its elements. */
  readonly #owners = new Map<Key, FetchedKey>();
  readonly #listings = new Map<Key, SimpleAnswer & { readonly kind: 'rows' }>();
  #bytes = 0;
  /** The earliest time of any answer, so that no key expires here which is live in its cell. */
  #nowMs = Number.POSITIVE_INFINITY;
  #newestVersion = 0;
  #guessedReads = 0;
  #touched = new Set<Key>();
  #missing = new Map<Key, Fetch>();

  /** `level`: the feature level of the system, which decides the format of new rows. */
  constructor(request: ScriptRequest, level: number) {
    this.#level = Math.max(level, levelFor.scripts);
    this.#request = request;
  }

  /** The reads before the first run: the keys that the script names, and `others` that it is likely to need. */
  firstReads(others: readonly Key[]): readonly Fetch[] {
    return [...new Set([...this.#request.keys, ...others])].slice(0, fetchesMax).map(firstPageOf);
  }

  get keys(): readonly Key[] {
    return [...this.#keys.keys()];
  }

  get isTooLarge(): boolean {
    return this.#bytes > fetchedBytesMax;
  }

  /** Takes the answer to a read. False if the key has changed since its first page. */
  learn(read: Fetch, answer: Answer): boolean {
    if (read.kind === 'range' && answer.kind === 'rows') {
      this.#listings.set(nameOf(read), answer);
      for (const { key } of answer.rows) this.#bytes += key.length;
      return true;
    }

    if (read.kind === 'range' || answer.kind !== 'stored') return false;

    const fetched = this.#keys.get(read.key) ?? new FetchedKey(read.key, answer);
    if (fetched.version !== versionIn(answer)) return false;

    this.#keys.set(read.key, fetched);
    this.#owners.set(abridged(read.key), fetched);
    fetched.add(read, answer);
    this.#nowMs = Math.min(this.#nowMs, answer.nowMs);
    this.#newestVersion = Math.max(this.#newestVersion, fetched.version);
    this.#bytes += read.key.length + (answer.item?.length ?? 0);
    for (const { name, value } of answer.rows) this.#bytes += name.length + value.length;
    return true;
  }

  run(runner: ScriptRunner): RunEnd {
    this.#touched = new Set();
    this.#missing = new Map();

    const data = this.#trialOver(this.#reader());
    let guesses = 0;
    const execute = (one: SimpleCommand): SimpleAnswer => {
      // A key that is not fetched yet counts as missing for a while, so that one run finds many of them.
      if (this.#missing.size > 0 && (this.#missing.size >= fetchesMax || ++guesses > 4 * fetchesMax)) this.#stop();
      if (one.kind === 'range') return this.#list(data, one);
      const { reads, writes } = footprintOf(one);
      for (const key of [...reads, ...writes]) this.#touch(key);
      return this.#executeOrGuess(data, one);
    };

    let micros = Math.max(Math.floor(this.#nowMs) * 1000, microsAfterVersion(this.#newestVersion));
    const store = {
      nowMs: this.#nowMs,
      level: this.#level,
      takeMicros: () => micros++,
      work: () => data.work,
      changedBytes: () => data.pendingBytes,
      isGuessing: () => this.#missing.size > 0,
      execute,
    };
    const end = runUntilStop(runner, this.#request, store);
    if (end === undefined) return { kind: 'later' };
    if (end instanceof ScriptStop || this.#missing.size > 0) return { kind: 'fetch', reads: this.#nextReads() };

    const checks = Array.from(this.#touched, (key) => ({ key, version: this.#keys.get(key)!.version }));
    const commands = end.isAborted ? [] : commandsOf(data.endTrial(), this.#level, this.#nowMs);
    return { kind: 'commit', work: { checks, ranges: [], commands }, result: end.result };
  }

  #trialOver(reader: RowReader): StateData {
    const data = new StateData(reader, '', fullRange);
    Object.assign(data, { timeMs: this.#nowMs, version: this.#newestVersion, level: this.#level });
    data.beginOperation();
    data.beginTrial();
    return data;
  }

  /** A read of elements that are not fetched yet finds nothing, so that one run finds many such reads. */
  #executeOrGuess(data: StateData, one: SimpleCommand): SimpleAnswer {
    try {
      return executeInScript(data, one);
    } catch (thrown) {
      const mayGuess = one.kind === 'collectionRead' && this.#guessedReads < guessedReadsMax;
      if (!(thrown instanceof ScriptStop && mayGuess)) throw thrown;

      this.#guessedReads++;
      return executeInScript(this.#trialOver(noData), one);
    }
  }

  /** Many further pages in one round come from scattered lookups, which need only their first rows. */
  #nextReads(): Fetch[] {
    const reads = [...this.#missing.values()].slice(0, fetchesMax);
    const isFurther = (read: Fetch): boolean => read.kind === 'readStored' && this.#keys.has(read.key);
    const rowsMax = Math.ceil(rangeRowsMax / reads.filter(isFurther).length ** 2);
    return reads.map((read) => (isFurther(read) && read.rowsMax > rowsMax ? { ...read, rowsMax } : read));
  }

  #touch(key: Key): void {
    this.#touched.add(key);
    if (!this.#keys.has(key)) this.#missing.set(`k${key}`, firstPageOf(key));
  }

  #stop(read?: Fetch): never {
    if (read !== undefined) this.#missing = new Map([[nameOf(read), read], ...this.#missing]);
    throw new ScriptStop(undefined);
  }

  /** The keys as the cells listed them, corrected by those of that database that the script has touched (DB-2). */
  #list(data: StateData, read: Listing): SimpleAnswer {
    const { rows, more } = this.#listings.get(nameOf(read)) ?? this.#stop(read);
    const page = { from: read.from, to: more ? keyAfter(rows.at(-1)!.key) : read.to };
    const isListed = (key: Key): boolean => contains(page, key) && databaseOfKey(key) === databaseOfRange(read);
    const own = [...this.#touched].filter((key) => isListed(key) && data.live(key) !== undefined);
    const keys = [...rows.map(({ key }) => key).filter((key) => !this.#touched.has(key)), ...own].sort();

    // The next page begins after the last key, so that one must stay.
    if (more && keys.length === 0) return this.#list(data, { ...read, from: page.to! });
    return { kind: 'rows', rows: keys.map(rowOfKey), more };
  }

  #reader(): RowReader {
    return {
      isRemote: true,
      get: (row) => {
        if (row.startsWith(itemPrefix)) return this.#keys.get(row.slice(itemPrefix.length))?.item;
        return this.#scan({ from: row, to: keyAfter(row) }, false, 1).rows[0]?.value;
      },
      scan: (range, { rowsMax }) => this.#scan(range, false, rowsMax),
      scanDown: (range, { rowsMax }) => this.#scan(range, true, rowsMax),
    };
  }

  /** A range of element rows lies within one collection. */
  #scan({ from, to }: Range, isDown: boolean, rowsMax: number): Scan {
    if (!from.startsWith(elementPrefix)) return noRows;

    const { owner, name } = namesIn(from.slice(elementPrefix.length));
    const prefix = from.slice(0, from.length - name.length);
    const names = { from: name, to: to?.startsWith(prefix) ? to.slice(prefix.length) : undefined };
    const page = this.#owners.get(owner)?.scan(names, isDown, rowsMax);
    if (page === undefined) return noRows;
    if ('kind' in page) return this.#stop(page);
    return { rows: page.rows.map(([key, value]) => ({ key: prefix + key, value })), more: page.more };
  }
}

function nameOf(read: Fetch): Key {
  return keyOfBytes(encode(command, read));
}

function rowOfKey(key: Key): RowAnswer {
  return { key, value: emptyBytes, version: 0, expiresAtMs: undefined };
}

function commandsOf({ writes, elements }: Intended, level: number, nowMs: number): SimpleCommand[] {
  const rows = new Map(writes.map(({ key }) => [key, [] as IntendedElement[]]));
  // A field that expires at once leaves a missing hash missing, so its rows have no write.
  for (const element of elements) rows.get(element.owner)?.push(element);

  return writes.flatMap(({ key, value, kind, expiresAtMs }): SimpleCommand[] => {
    const write = { kind: 'writeStored', key, value, of: kind, expiresAtMs } as const;
    return kind === 'plain'
      ? [{ ...write, rows: [] }, ...longKeyCheck(key, level)]
      : [{ ...write, rows: rows.get(key)! }, ...levelCheck(key, level), ...timeCheck(key, kind, rows.get(key)!, nowMs)];
  });
}

/** COL-8: a field whose expiry the script has changed may not have expired by the commit, which keeps the version. */
function timeCheck(key: Key, kind: ValueKind, rows: readonly IntendedElement[], nowMs: number): SimpleCommand[] {
  const removed = kind === 'hash' ? rows.filter(({ value }) => value === undefined) : [];
  const times = removed.map(({ name }) => expiryInName(name)).filter((atMs) => atMs > nowMs);
  const beforeMs = times.reduce((first, atMs) => Math.min(first, atMs), noExpiry);

  return beforeMs === noExpiry ? [] : [{ kind: 'checkTime', key, beforeMs }];
}
