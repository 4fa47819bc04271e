import { emptyBytes, must } from '../../base/index.ts';
import {
  type Context,
  type EventCodec,
  emitDecoded,
  encodeWithRefs,
  type Occupation,
  onDecoded,
  type PortEnd,
  type Ports,
  parseWithRefs,
  type Recipient,
} from '../index.ts';
import { crossings, type Item } from './messages.ts';
import type { RemoteEvent } from './remoteRef.ts';
import type { RemoteSession } from './remoteSession.ts';

type Owner = Pick<Context<Ports, Ports>, 'path' | 'ref' | 'occupy'>;

/** The events that an endpoint transports, and their callbacks. */
export interface Traffic {
  /** Events that its component receives and forwards to the other peer. */
  readonly leaves: readonly EventCodec[];
  /** Events that arrive from the other peer and that its component emits. */
  readonly comes: readonly EventCodec[];
  readonly landing: (crossing: EventCodec) => PortEnd;
  /** An item arrived that is not an event. */
  readonly control: (crossing: number) => void;
}

/**
 * One end of a connection, within the component that represents the one at the other end. Everything that arrives is
 * handled as an event of this component.
 */
export class RemoteEndpoint {
  /** Accepts items from the other peer. */
  readonly heard: Recipient<Item>;
  /** Accepts events for references of the other peer. */
  readonly post: Recipient<RemoteEvent>;
  readonly #owner: Owner;
  readonly #traffic: Traffic;
  readonly #failed: Recipient<Error>;
  #remoteSession: RemoteSession | undefined;
  #waiting: Occupation | undefined;

  constructor(owner: Owner, traffic: Traffic) {
    this.#owner = owner;
    this.#traffic = traffic;
    this.heard = owner.ref<Item>((item) => this.#hear(item));
    this.post = owner.ref<RemoteEvent>((one) => this.#tell(one));

    this.#failed = owner.ref<Error>((error) => {
      throw error;
    });

    for (const [index, one] of traffic.leaves.entries())
      onDecoded(traffic.landing(one), one, (payload) => this.#leave(index, one, payload));
  }

  get remoteSession(): RemoteSession | undefined {
    return this.#remoteSession;
  }

  board(remoteSession: RemoteSession): void {
    this.#remoteSession = remoteSession;
  }

  control(crossing: number): void {
    if (this.#remoteSession?.isOver === false) this.#remoteSession.send({ crossing, payload: emptyBytes });
  }

  /** Events that were sent have been confirmed. */
  resume(): void {
    if (this.#waiting === undefined || this.#remoteSession?.isHalfEmpty === false) return;
    this.#waiting.end(() => {});
    this.#waiting = undefined;
  }

  fail(error: Error): void {
    if (this.#waiting === undefined) this.#failed.tell(error);
    else this.#waiting.fail(error);
  }

  #leave(index: number, { schema }: EventCodec, payload: unknown): void {
    const remoteSession = must(this.#remoteSession, () => `${this.#owner.path} has no connection to its peer yet`);
    this.#send(remoteSession, {
      crossing: crossings.events + index,
      payload: encodeWithRefs(remoteSession.references, schema, payload),
    });
  }

  #tell(one: RemoteEvent): void {
    const remoteSession = this.#remoteSession;
    if (remoteSession?.isOver === false && !one.to.isLost)
      this.#send(remoteSession, remoteSession.references.itemOf(one));
  }

  #send(remoteSession: RemoteSession, item: Item): void {
    remoteSession.send(item);
    if (remoteSession.isFull) this.#waiting ??= this.#owner.occupy('a full passage', undefined);
  }

  #hear(item: Item): void {
    const { crossing, payload } = item;
    const { references: exchangedRefs } = must(
      this.#remoteSession,
      () => `${this.#owner.path} has no connection to its peer yet`,
    );
    if (crossing === crossings.tell || crossing === crossings.forget) return exchangedRefs.hear(item);
    if (crossing < crossings.events) return this.#traffic.control(crossing);

    const one = must(
      this.#traffic.comes[crossing - crossings.events],
      () => `${this.#owner.path}: no event ${crossing} may come`,
    );

    // A copy is decoded, because events can outlive the turn in which their message arrived.
    const known = parseWithRefs(exchangedRefs, one.schema, payload.slice());
    if (!known.ok) throw new TypeError(`${one.port}.${one.event} cannot be decoded: ${known.error}`);
    emitDecoded(this.#traffic.landing(one), one, known.value);
  }
}
