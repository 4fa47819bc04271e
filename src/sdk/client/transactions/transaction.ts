import {
  type Bytes,
  bytesOfKey,
  bytesOfText,
  copyBytes,
  intersection,
  type Key,
  keyAfter,
  type Range,
  SortedMap,
} from '../../../foundation/base/index.ts';
import type { Command, Integer, SimpleCommand } from '../../../store/command/index.ts';
import {
  checkKey,
  checkName,
  checkPut,
  checkRead,
  checkSum,
  checkValue,
  expiryOf,
  longestKey,
} from '../argumentChecks.ts';
import { ask } from '../ask.ts';
import { type Codecs, type Entry, keyOf, type Row, spelled, valueAt } from '../codecs.ts';
import { currentNames } from '../deprecated.ts';
import type { KeyCodec } from '../keyCodec.ts';
import { checkedBytesMax, checkOverheadBytes, rangeBytesMax } from '../limits.ts';
import type { PutOptions } from '../options.ts';
import { behind, boundsOf, pageIn, type RangeQuery } from '../rangeQuery.ts';
import { invalid } from '../storeError.ts';
import { CounterChanges } from './counterChanges.ts';
import type { EagerLocks } from './eagerLocks.ts';
import { checksOf, contradicts, type SeenRange } from './rangeChecks.ts';
import { membersOf, nameOf, SetChanges } from './setChanges.ts';
import { orAbort, TransactionAbort } from './transactionAbort.ts';
import type { TransactionScope } from './transactionScope.ts';

/** A write of a whole value. */
type Write = SimpleCommand & { readonly kind: 'put' | 'delete' };

/** Options for reads in a transaction. */
export interface TransactionReadOptions {
  /**
   * The key will be written too. With eager locks it is reserved for writing at once, so that two transactions do not
   * first share the key and then block each other.
   */
  readonly forUpdate?: boolean;
}

/** One attempt of a transaction. It remembers reads with their versions, and collects writes until the end. */
export class Transaction<K, V> {
  readonly #codecs: Codecs<K, V>;
  readonly #calls: TransactionScope;
  /** Set if keys are reserved when they are touched (eager locks). */
  readonly #locks: EagerLocks | undefined;
  /** As bytes, so that changing a returned value has no effect on the transaction. */
  readonly #reads = new SortedMap<{ version: number; value: Bytes | undefined }>();
  /** Size of the checks for these reads. */
  #checkedBytes = 0;
  /** Versions of the sets that were read. */
  readonly #checks = new Map<Key, number>();
  readonly #ranges: SeenRange[] = [];
  /** Encoded when the write is called. Later changes of the value in the program are not written. */
  readonly #writes = new Map<Key, Write>();
  readonly #counterChanges = new CounterChanges();
  readonly #changes = new SetChanges();
  /** Members of the sets that were read. */
  readonly #members = new Map<Key, ReadonlySet<Key>>();

  /** @internal */
  constructor(codecs: Codecs<K, V>, calls: TransactionScope, locks?: EagerLocks) {
    this.#codecs = codecs;
    this.#calls = calls;
    this.#locks = locks;
  }

  /** Returns the value as this transaction sees it, including its own writes. */
  get(key: K, options: TransactionReadOptions = {}): Promise<V | undefined> {
    return this.#calls.read(() => this.#get(key, options));
  }

  async #get(key: K, { forUpdate = false }: TransactionReadOptions): Promise<V | undefined> {
    const encoded = this.#codecs.keys.encode(key);
    await this.#locks?.touch(encoded, forUpdate);

    const written = this.#writes.get(encoded);
    const held = written === undefined ? await this.#read(encoded) : heldBy(written);
    const value = this.#counterChanges.has(encoded)
      ? bytesOfText(String(this.#counterChanges.applied(encoded, held)))
      : held;
    return value && orAbort(valueAt(this.#codecs.values, encoded, value));
  }

  /** The value without this transaction's own writes. */
  async #read(key: Key): Promise<Bytes | undefined> {
    const known = this.#reads.get(key);
    if (known !== undefined) return known.value;

    const answer = orAbort(await ask(this.#codecs.bridge, { kind: 'get', key }));
    const found = answer.kind === 'value' ? answer : undefined;
    const value = found && copyBytes(found.value);
    this.#know(key, found?.version ?? 0, value);
    return value;
  }

  /**
   * Writes a value. It replaces all earlier changes of the key in this transaction. Without `expiresAfterMs` the value
   * does not expire, even if the old one did.
   */
  put(key: K, value: V, options: Pick<PutOptions, 'expiresAfterMs'> = {}): void {
    const misuse = checkPut(options);
    if (misuse !== undefined) throw new TransactionAbort(misuse);

    const { keys, values } = this.#codecs;
    const written = {
      key: checkKey(keys.encode(key), longestKey(keys)),
      value: copyBytes(checkValue(values.encode(value))),
    };
    const always = { when: { kind: 'always' }, expiry: expiryOf(options), returnPrevious: false } as const;
    this.#write(written.key, { kind: 'put', ...written, ...always });
  }

  /** Deletes a key. It replaces all earlier changes of the key in this transaction. */
  delete(key: K): void {
    const encoded = this.#codecs.keys.encode(key);
    this.#write(encoded, { kind: 'delete', keys: [encoded] });
  }

  #write(key: Key, write: Write): void {
    this.#reserve(key);
    this.#writes.set(key, write);
    this.#changes.forget(key);
    this.#counterChanges.forget(key);
  }

  /** Writes do not wait for the reservation. The end of the transaction does. */
  #reserve(key: Key): Key {
    this.#calls.admit();
    void this.#locks?.touch(key, true);
    return key;
  }

  /**
   * Adds to the integer value of a key without reading it. So it does not conflict with other increments, unless this
   * transaction reads the key as well. If the key does not hold an integer, the transaction returns an error, and
   * writes nothing.
   */
  increment(key: K, by: Integer = 1): void {
    const misuse = checkSum(by);
    if (misuse !== undefined) throw new TransactionAbort(misuse);
    this.#counterChanges.add(this.#reserve(checkKey(this.#codecs.keys.encode(key))), by);
  }

  /**
   * Adds a member to a set without reading it. So it does not conflict with other changes of the set. If the key holds
   * another type, the transaction returns the error `wrongType`, and writes nothing.
   */
  add(key: K, member: V): void {
    const encoded = checkKey(this.#codecs.keys.encode(key));
    const name = checkName(encoded, nameOf(this.#codecs.values, member));
    this.#changes.note(this.#reserve(encoded), name, true);
  }

  /** Removes a member from a set, without reading it. */
  remove(key: K, member: V): void {
    const encoded = checkKey(this.#codecs.keys.encode(key));
    this.#changes.note(this.#reserve(encoded), nameOf(this.#codecs.values, member), false);
  }

  /**
   * Returns whether a set has a member, as this transaction sees it. From then on any change of the set by others is a
   * conflict.
   */
  has(key: K, member: V): Promise<boolean> {
    return this.#calls.read(() => this.#has(key, member));
  }

  async #has(key: K, member: V): Promise<boolean> {
    const encoded = this.#codecs.keys.encode(key);
    const name = nameOf(this.#codecs.values, member);
    const said = this.#changes.of(encoded, name);
    if (said !== undefined) return said;
    return (await this.#membersOf(encoded)).has(name);
  }

  /** Returns all members of a set, as this transaction sees it. */
  members(key: K): Promise<readonly V[]> {
    return this.#calls.read(() => this.#allMembers(key));
  }

  async #allMembers(key: K): Promise<readonly V[]> {
    const encoded = this.#codecs.keys.encode(key);
    const names = this.#changes.applied(encoded, await this.#membersOf(encoded));
    return [...names].map((name) => orAbort(valueAt(this.#codecs.values, encoded, bytesOfKey(name))));
  }

  /** The members without this transaction's own changes, read at the moment of the remembered version. */
  async #membersOf(key: Key): Promise<ReadonlySet<Key>> {
    if (this.#writes.has(key)) return new Set();

    const known = this.#members.get(key);
    if (known !== undefined) return known;

    await this.#locks?.touch(key, false);
    const commands: SimpleCommand[] = [{ kind: 'versions', keys: [key] }, membersOf(key)];
    const answer = orAbort(await ask(this.#codecs.bridge, { kind: 'transaction', checks: [], ranges: [], commands }));
    const [versions, members] = answer.kind === 'executed' ? answer.answers : [];
    if (members?.kind === 'error') throw new TransactionAbort(invalid(members.problem, members.text));

    const names = new Set(members?.kind === 'elements' ? members.elements.map(({ name }) => name) : []);
    const version = versions?.kind === 'versions' ? versions.versions[0]! : 0;
    // Another read of the same set may have been in progress.
    if ((this.#checks.get(key) ?? version) !== version) throw new TransactionAbort('again');

    this.#checks.set(key, version);
    this.#members.set(key, names);
    return names;
  }

  /**
   * Returns the entries of a range as the store holds them, without this transaction's own writes: all of them, or up
   * to `limit`. Ranges are never reserved. So with eager locks too, the transaction is retried if the range has
   * changed. If another program has written a key that the codec cannot represent, the transaction fails, because it
   * might write that key under another name.
   *
   * Without `limit` the transaction fails with the error `tooLarge` if the values take more than 64 MiB. To delete a
   * large range in several transactions, set a `limit`. Otherwise the first transaction tries to read all of it, and
   * may fail each time.
   */
  range(query: RangeQuery<K>): Promise<readonly Entry<K, V>[]> {
    return this.#calls.read(() => this.#range(query));
  }

  async #range(options: RangeQuery<K>): Promise<readonly Entry<K, V>[]> {
    const query = currentNames(options);
    const misuse = checkRead(query);
    if (misuse !== undefined) throw new TransactionAbort(misuse);

    const { limit = Number.POSITIVE_INFINITY, reverse = false } = query;
    // With an explicit limit the caller is responsible for the size.
    let bytesLeft = query.limit === undefined ? rangeBytesMax : Number.POSITIVE_INFINITY;
    const entries: Entry<K, V>[] = [];
    let rest: Range | undefined = boundsOf(this.#codecs.keys, query);

    while (rest !== undefined && entries.length < limit) {
      const { rows, more } = await this.#page(rest, limit - entries.length, reverse);
      for (const { value } of rows) bytesLeft -= value.length;
      if (bytesLeft < 0) throw new TransactionAbort(invalid('tooLarge', tooLong));
      for (const row of rows) entries.push(this.#entry(row));
      const last = rows.at(-1);
      rest = more && last !== undefined ? behind(rest, last.key, reverse) : undefined;
    }

    return entries;
  }

  /** A page from the beginning or the end of a range, as much as one answer holds. */
  async #page(bounds: Range, limit: number, reverse: boolean): Promise<{ rows: readonly Row[]; more: boolean }> {
    const answer = orAbort(await ask(this.#codecs.bridge, pageIn(bounds, { limit, reverse })));
    if (answer.kind !== 'rows') return { rows: [], more: false };

    const { rows, more } = answer;
    const last = rows.at(-1)?.key;
    const seen =
      !more || last === undefined ? bounds : reverse ? { ...bounds, from: last } : { ...bounds, to: keyAfter(last) };
    const others = this.#ranges.filter((other) => intersection(other, seen) !== undefined);
    this.#see({ ...seen, versions: new Map(rows.map(({ key, version }) => [key, version])) });

    for (const { key, version, value } of rows) {
      // Entries may come from several cells, whose versions cannot be compared. So each entry is checked separately as
      // well.
      if (!this.#reads.has(key)) this.#know(key, version, value, others);
    }

    return { rows, more };
  }

  #entry({ key, value, version }: Row): Entry<K, V> {
    const { keys, values } = this.#codecs;
    return { key: keyFrom(keys, key), value: orAbort(valueAt(values, key, value)), version };
  }

  /**
   * Remembers the version and value of a key. If another read or range has seen another version of it, the transaction
   * starts again.
   */
  #know(key: Key, version: number, value: Bytes | undefined, ranges: readonly SeenRange[] = this.#ranges): void {
    const known = this.#reads.get(key);
    const isOther = (known?.version ?? version) !== version;
    if (isOther || ranges.some((range) => contradicts(range, key, version))) throw new TransactionAbort('again');
    if (known === undefined) this.#checkedBytes += key.length + checkOverheadBytes;
    if (this.#checkedBytes > checkedBytesMax) throw new TransactionAbort(invalid('tooLarge', tooMuch));
    this.#reads.set(key, { version, value });
  }

  /**
   * Remembers a range. If a key in it has changed since it was read, the transaction cannot succeed any more and starts
   * again at once.
   */
  #see(range: SeenRange): void {
    for (const [key, { version }] of this.#reads.entries(range.from, range.to)) {
      if (contradicts(range, key, version)) throw new TransactionAbort('again');
    }
    this.#ranges.push(range);
  }

  /**
   * The command that checks whether all reads still hold. Undefined if at most one key was read, which is always
   * consistent, or if the checks are too large for one command.
   * @internal
   */
  question(): Command | undefined {
    const isOfOne = this.#ranges.length === 0 && this.#reads.size + this.#checks.size <= 1;
    return isOfOne || this.#checkedBytes > checkedBytesMax
      ? undefined
      : { kind: 'transaction', ...this.#seen(), commands: [] };
  }

  /** The single command that checks all reads and executes all writes. @internal */
  command(): Command {
    return {
      kind: 'transaction',
      ...this.#seen(),
      commands: [
        ...(this.#locks?.checks ?? []),
        ...this.#writes.values(),
        ...this.#counterChanges.commands(),
        ...this.#changes.commands(),
      ],
    };
  }

  #seen() {
    const versions: (readonly [Key, number])[] = [...this.#reads.entries()].map(([key, { version }]) => [key, version]);
    const checks = [...versions, ...this.#checks].map(([key, version]) => ({ key, version }));
    return { checks, ranges: this.#ranges.flatMap((range) => checksOf(range, this.#checks.keys())) };
  }
}

const checkable = `${checkedBytesMax / 2 ** 20} MiB of keys, counting ${checkOverheadBytes} extra bytes for each`;
const tooMuch = `a transaction can read at most ${checkable}. Read less in one transaction, or use scan`;
const holdable = `${rangeBytesMax / 2 ** 20} MiB of values`;
const tooLong = `a transaction can read at most ${holdable} in one range. Set a limit, or use scan`;

/**
 * Decodes a key that the transaction may write later. If the codec would encode it differently, the write would go to
 * another key, so the transaction fails.
 */
function keyFrom<K>(keys: KeyCodec<K>, key: Key): K {
  const said = keyOf(keys, key);
  if (said.ok && keys.encode(said.value) === key) return said.value;
  const problem = `the key codec of this transaction cannot represent "${spelled(key)}", which another program wrote`;
  throw new TransactionAbort(invalid('malformed', `${problem}. Read it with store.as(bytesKey, ...)`));
}

function heldBy(write: Write): Bytes | undefined {
  return write.kind === 'put' ? write.value : undefined;
}
