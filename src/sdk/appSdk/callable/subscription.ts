import { type Bytes, emptyBytes } from '../../../foundation/base/index.ts';
import { ask, type Bridge } from '../../client/index.ts';
import {
  type Address,
  type AppHost,
  decoded,
  labelOf,
  type RangeKeys,
  receiptMs,
  type StoredEvents,
  storedComponent,
  storedEvents,
} from '../core/index.ts';
import { type Cursor, cursorIn, textOfCursor } from './cursor.ts';
import { patiently, rowsWith } from './storeReads.ts';
import { values } from './values.ts';

/** Pause before a watch or a read that has failed is tried again. */
export const retryMs = 1_000;
/** The stamp before all others. */
const beginning = '';

export interface Subscriber {
  readonly address: Address;
  readonly listeners: Readonly<Record<string, ((payload: unknown, cursor?: string) => unknown) | undefined>>;
  readonly after: string | undefined;
  readonly wantsCursors: boolean;
  readonly onMissed: ((cursor: string) => unknown) | undefined;
}

export interface SubscriptionHost extends Pick<AppHost, 'onError' | 'nowMs'> {
  readonly bridge: Bridge;
}

/** Passes the events of one component to one subscriber, each once and in order. It reads gaps from the store. */
export class Subscription {
  readonly #host: SubscriptionHost;
  readonly #subscriber: Subscriber;
  readonly #keys: RangeKeys;
  /** The stamp of the last commit whose events are all passed on. */
  #stamp = beginning;
  /** `behind`: more has happened during the read. */
  #state: 'following' | 'reading' | 'behind' | 'closed' = 'reading';

  constructor(host: SubscriptionHost, subscriber: Subscriber, keys: RangeKeys) {
    this.#host = host;
    this.#subscriber = subscriber;
    this.#keys = keys;
  }

  get cursor(): string {
    if (this.#stamp === beginning) return textOfCursor(this.#prefix, { kind: 'beginning', atMs: this.#host.nowMs() });
    return textOfCursor(this.#prefix, { kind: 'after', stamp: this.#stamp });
  }

  async begin(): Promise<void> {
    const { after } = this.#subscriber;
    const last = await this.#readLastStamp();

    if (after === undefined) this.#stamp = last;
    else if (await this.#resume(cursorIn(this.#prefix, after), last)) await this.#readUpTo(last);
    else this.#continueAfterLoss(last);

    this.#endReading();
  }

  onEvents(events: StoredEvents): void {
    if (this.#state === 'following' && (events.previous ?? beginning) <= this.#stamp) this.#passOn(events);
    else this.catchUp();
  }

  catchUp(): void {
    if (this.#state === 'reading') this.#state = 'behind';
    if (this.#state !== 'following') return;

    this.#state = 'reading';
    void this.#readGap().then(() => this.#endReading());
  }

  close(): void {
    this.#state = 'closed';
  }

  get #prefix(): string {
    return this.#keys.eventsOf(this.#subscriber.address.name);
  }

  /** CALL-7: moves to a cursor only if the stored events continue exactly there. Returns false otherwise. */
  async #resume(cursor: Cursor | undefined, last: string): Promise<boolean> {
    if (cursor === undefined) return false;

    if (cursor.kind === 'within') {
      const events = decoded(storedEvents, await this.#read(this.#prefix + cursor.stamp));
      if (events !== undefined) this.#passOn(events, cursor.count);
      return events !== undefined;
    }

    // A component without a state forgets its last event after that time.
    if (cursor.kind === 'beginning' && Math.abs(this.#host.nowMs() - cursor.atMs) >= receiptMs) return false;

    this.#stamp = cursor.kind === 'after' ? cursor.stamp : beginning;
    if (this.#stamp === last) return true;

    for await (const events of this.#unread()) return (events.previous ?? beginning) === this.#stamp;
    return false;
  }

  #endReading(): void {
    const isBehind = this.#state === 'behind';
    if (this.#state === 'closed' || this.#host.bridge.isOver) return;

    this.#state = 'following';
    if (isBehind) this.catchUp();
  }

  async #readGap(): Promise<void> {
    try {
      await this.#readUpTo(await this.#readLastStamp());
    } catch (thrown) {
      this.#report(thrown);
      await this.#host.bridge.sleep(retryMs, true);
      this.catchUp();
    }
  }

  async #readUpTo(last: string): Promise<void> {
    for await (const events of this.#unread()) {
      const { previous = beginning } = events;
      if (previous > this.#stamp) this.#continueAfterLoss(previous);
      this.#passOn(events);
    }

    if (last > this.#stamp) this.#continueAfterLoss(last);
  }

  async *#unread(): AsyncGenerator<StoredEvents> {
    for await (const { value } of rowsWith(this.#host.bridge, this.#prefix, this.#prefix + this.#stamp)) {
      const events = decoded(storedEvents, value);
      if (events !== undefined) yield events;
    }
  }

  async #readLastStamp(): Promise<string> {
    const record = await this.#read(this.#keys.record(this.#subscriber.address.name));
    return decoded(storedComponent, record)?.eventStamp ?? beginning;
  }

  /** Returns no bytes for a missing key. */
  async #read(key: string): Promise<Bytes> {
    const { bridge } = this.#host;
    const answer = await patiently(bridge, () => ask(bridge, { kind: 'get', key }));
    return answer.kind === 'value' ? answer.value : emptyBytes;
  }

  #continueAfterLoss(stamp: string): void {
    const { onMissed } = this.#subscriber;
    this.#stamp = stamp;

    if (onMissed !== undefined) this.#notify(() => onMissed(this.cursor));
    else this.#report(new Error('Events have expired before they were read. Pass onMissed to handle that.'));
  }

  /** Leaves out the first `known` events. */
  #passOn({ stamp, events }: StoredEvents, known = 0): void {
    const { listeners, wantsCursors } = this.#subscriber;
    if (stamp <= this.#stamp) return;

    this.#stamp = stamp;
    for (let count = known + 1; count <= events.length; count++) {
      const { event, payload } = events[count - 1]!;
      const cursor: Cursor = count < events.length ? { kind: 'within', stamp, count } : { kind: 'after', stamp };
      const more = wantsCursors ? [textOfCursor(this.#prefix, cursor)] : [];
      this.#notify(() => listeners[event]?.(values.decode(payload), ...more));
    }
  }

  /** A listener that fails stops no other. */
  #notify(listener: () => unknown): void {
    if (this.#state !== 'closed') (async () => listener())().catch((thrown) => this.#report(thrown));
  }

  #report(thrown: unknown): void {
    if (this.#state !== 'closed') this.#host.onError(`a subscription of ${labelOf(this.#subscriber.address)}`, thrown);
  }
}
