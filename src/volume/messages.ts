import type { Stamp } from './disk.ts';
import type { Change } from './geometry.ts';

/** From the primary to a copy, which executes them in order, and replies to each. */
export type CopyRequest =
  /** The changes lie in one region. */
  | { readonly kind: 'write'; readonly changes: readonly Change[] }
  | { readonly kind: 'stamp'; readonly regions: readonly number[]; readonly stamp: Stamp }
  | { readonly kind: 'compare'; readonly region: number }
  | { readonly kind: 'sync' | 'beginRepair' | 'endRepair' };

export type CopyReply =
  /** For `beginRepair`. */
  | { readonly kind: 'stamps'; readonly stamps: ReadonlyMap<number, Stamp> }
  /** For `compare`: one digest for each extent. */
  | { readonly kind: 'digests'; readonly digests: readonly string[] }
  | { readonly kind: 'done' };

export interface LinkListener<Message> {
  onMessage(message: Message): void;
  onClose(): void;
}

/** One end of an ordered stream, which may break or fall silent. After `close` it sends nothing and calls no listener. */
export interface Link<Sent, Received> {
  listen(listener: LinkListener<Received>): void;
  send(message: Sent): void;
  close(): void;
}
