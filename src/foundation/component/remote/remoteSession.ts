import type { Bytes } from '../../base/index.ts';
import type { Address } from '../../world/index.ts';
import type { Recipient, RefCodec } from '../index.ts';
import type { ExchangedRefs } from './exchangedRefs.ts';
import type { Item } from './messages.ts';
import type { RemoteEvent } from './remoteRef.ts';

/** The callbacks of a remote component's local endpoint. */
export interface RemoteCallbacks {
  readonly to: Address;
  readonly definition: string;
  readonly init: (refCodec: RefCodec) => Bytes;
  /** Accepts events for references of the other peer. */
  readonly post: Recipient<RemoteEvent>;
  /** An event arrived. */
  readonly deliver: (item: Item) => void;
  /** Events that were sent have been confirmed. */
  readonly confirmed: () => void;
  /** The remote component is lost. Called once, unless it was closed from here before. */
  readonly ended: (reason: string) => void;
}

/** The local endpoint's access to its connection. */
export interface RemoteSession {
  send(item: Item): void;
  readonly isFull: boolean;
  readonly isHalfEmpty: boolean;
  /** The connection ended, and nothing can be sent any more. */
  readonly isOver: boolean;
  /** The references exchanged with its events. */
  readonly references: ExchangedRefs;
  leave(): void;
}
