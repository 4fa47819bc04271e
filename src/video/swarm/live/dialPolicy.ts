import type { Contact, RingMessage } from '../../../foundation/overlay/ring/index.ts';
import { TokenBucket } from '../../stream/index.ts';
import { linksMax, pointerChangesBurst, pointerChangesPerSecond } from '../limits.ts';

/** Probes that the ring sends to lost or distant nodes. The coordinator finds separate rings without them. */
const probes: ReadonlySet<RingMessage['kind']> = new Set(['ping', 'vouchFor', 'vouched', 'detect']);

/** The ring assumes that a message to any node is cheap. Here each new contact costs a WebRTC connection. */
export class DialPolicy {
  readonly #isConnected: (id: string) => boolean;
  readonly #changeLimit = new TokenBucket();
  /** By index in the pointer table. */
  readonly #pointers = new Map<number, Contact>();

  constructor(isConnected: (id: string) => boolean) {
    this.#isConnected = isConnected;
  }

  maySend(to: string, { kind }: RingMessage): boolean {
    return !probes.has(kind) || this.#isConnected(to);
  }

  /**
   * Pointers count positions, so every join shifts them. Beyond a budget, the answer that names a new pointer is
   * replaced by the former one. The ring drops that if it is out of order.
   */
  filter(message: RingMessage, nowMs: number): RingMessage {
    if (message.kind !== 'pointer' || message.to === undefined || message.index >= linksMax) return message;

    const former = this.#pointers.get(message.index);
    const isKept =
      former !== undefined &&
      this.#isConnected(former.address) &&
      !this.#isConnected(message.to.address) &&
      !this.#changeLimit.take(nowMs, 1, pointerChangesPerSecond, pointerChangesBurst);
    if (isKept) return { ...message, to: former };

    this.#pointers.set(message.index, message.to);
    return message;
  }
}
