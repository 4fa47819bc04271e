import {
  encode,
  MalformedError,
  must,
  parse,
  type Reader,
  type Result,
  type Schema,
  type Writer,
} from '../../base/index.ts';
import type { Address } from '../../world/index.ts';
import { encodeWithRefs, parseWithRefs, type Recipient, type RefCodec } from '../index.ts';
import { referencesMax } from './limits.ts';
import { crossings, forgotten, type Item, told } from './messages.ts';
import { type RefLost, type RemoteEvent, RemoteRef } from './remoteRef.ts';

/** A reference of this peer that the other peer holds. */
interface Given {
  readonly recipient: Recipient<never>;
  readonly schema: Schema<unknown>;
  /** For a reference of a third peer: stops watching for its loss. */
  readonly unwatch: () => void;
}

/** The operations that references need from their connection. */
export interface RefChannel {
  readonly home: string;
  readonly peer: Address;
  readonly send: (item: Item) => void;
  /** Number of unconfirmed events for a reference of the other peer. */
  readonly countUnconfirmed: (number: number) => number;
  /** Accepts events that local components send to references of the other peer. */
  readonly post: Recipient<RemoteEvent>;
}

/**
 * The references exchanged over one connection, in both directions. They are valid as long as the connection. If too
 * many were given to the other peer, the least recently used one is dropped and the other peer is informed.
 */
export class ExchangedRefs implements RefCodec {
  readonly #refChannel: RefChannel;
  /** In order of last use, the most recent last. */
  readonly #given = new Map<number, Given>();
  readonly #numbers = new Map<Recipient<never>, number>();
  readonly #held = new Map<number, RemoteRef>();
  #lastNumber = 0;
  #isOver = false;

  constructor(refChannel: RefChannel) {
    this.#refChannel = refChannel;
  }

  get home(): string {
    return this.#refChannel.home;
  }

  /** Writes twice the reference's number, plus one if it belongs to the receiving peer; 0 if the reference is lost. */
  writeReference(writer: Writer, recipient: Recipient<never>, schema: Schema<unknown>): void {
    const distant = recipient instanceof RemoteRef ? recipient : undefined;
    if (distant?.isLost === true) writer.varint(0);
    else if (distant !== undefined && this.#held.get(distant.number) === distant) writer.varint(distant.number * 2 + 1);
    else writer.varint(this.#give(recipient, schema) * 2);
  }

  readReference(reader: Reader, schema: Schema<unknown>): Recipient<unknown> {
    const code = reader.varint();
    const number = Math.floor(code / 2);
    if (code === 0) return this.#lostOne(schema);
    if (code % 2 === 0) return this.#hold(number, schema);
    return (this.#given.get(number)?.recipient as Recipient<unknown> | undefined) ?? this.#lostOne(schema);
  }

  /** Encodes an event that a local component sent to a reference of the other peer. */
  itemOf({ to, event }: RemoteEvent): Item & { readonly reference: number } {
    to.waiting--;
    const payload = encode(told, { number: to.number, event: encodeWithRefs(this, to.schema, event) });
    return { crossing: crossings.tell, payload, reference: to.number };
  }

  /** Handles an event for a reference given to the other peer, or the message that a held reference was dropped. */
  hear({ crossing, payload }: Item): void {
    if (crossing === crossings.tell) this.#tell(read(parse(told, payload)));
    else this.#forgotten(read(parse(forgotten, payload)));
  }

  end(reason: string): void {
    if (this.#isOver) return;

    this.#isOver = true;
    for (const { unwatch } of this.#given.values()) unwatch();
    this.#given.clear();
    this.#numbers.clear();

    const held = [...this.#held.values()];
    this.#held.clear();
    for (const one of held) one.lose(this.#lossOf(one, reason));
  }

  #give(recipient: Recipient<never>, schema: Schema<unknown>): number {
    const known = this.#numbers.get(recipient);
    if (known !== undefined && this.#given.get(known)?.schema === schema) {
      this.#used(known);
      return known;
    }

    if (this.#given.size >= referencesMax)
      this.#forget(
        must(first(this.#given), () => 'none was given'),
        'so many came after it',
      );

    const number = ++this.#lastNumber;
    const unwatch =
      recipient instanceof RemoteRef
        ? recipient.watch({ tell: ({ reason }) => this.#forget(number, reason) })
        : () => {};
    this.#numbers.set(recipient, number);
    this.#given.set(number, { recipient, schema, unwatch });
    return number;
  }

  #used(number: number): void {
    const given = this.#given.get(number)!;
    this.#given.delete(number);
    this.#given.set(number, given);
  }

  #forget(number: number, reason: string): void {
    const given = this.#given.get(number);
    if (given === undefined) return;
    given.unwatch();
    this.#given.delete(number);
    if (this.#numbers.get(given.recipient) === number) this.#numbers.delete(given.recipient);
    this.#refChannel.send({ crossing: crossings.forget, payload: encode(forgotten, { number, reason }) });
  }

  #hold(number: number, schema: Schema<unknown>): RemoteRef {
    const known = this.#held.get(number);
    if (known !== undefined) return known;
    if (this.#held.size >= referencesMax)
      throw new MalformedError(`too many references: the maximum is ${referencesMax}`);

    const made = new RemoteRef(number, schema, this.#refChannel.post);
    this.#held.set(number, made);
    return made;
  }

  #lostOne(schema: Schema<unknown>): RemoteRef {
    const made = new RemoteRef(0, schema, this.#refChannel.post);
    made.lose(this.#lossOf(made, 'it was lost before it came here'));
    return made;
  }

  #tell({ number, event }: { readonly number: number; readonly event: Item['payload'] }): void {
    const given = this.#given.get(number);
    if (given === undefined) return;
    this.#used(number);
    // A copy is decoded, because events can outlive the turn in which their message arrived.
    const known = read(parseWithRefs(this, given.schema, event.slice()));
    (given.recipient as Recipient<unknown>).tell(known);
  }

  #forgotten({ number, reason }: { readonly number: number; readonly reason: string }): void {
    const held = this.#held.get(number);
    if (held === undefined) return;
    this.#held.delete(number);
    held.lose(this.#lossOf(held, reason));
  }

  #lossOf(one: RemoteRef, reason: string): RefLost {
    const unconfirmed = one.waiting + this.#refChannel.countUnconfirmed(one.number);
    return { kind: 'lost', peer: this.#refChannel.peer, reason, unconfirmed };
  }
}

function first<K>(map: ReadonlyMap<K, unknown>): K | undefined {
  for (const key of map.keys()) return key;
  return undefined;
}

function read<T>(outcome: Result<T, string>): T {
  if (!outcome.ok) throw new TypeError(`an event for a reference cannot be decoded: ${outcome.error}`);
  return outcome.value;
}
