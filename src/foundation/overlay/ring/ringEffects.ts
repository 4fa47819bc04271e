import type { Address } from '../../world/index.ts';
import type { RingMessage } from './messages.ts';

/** The interface of the ring to its peer. */
export interface RingEffects {
  readonly send: (to: Address, message: RingMessage) => void;
  readonly nowMs: () => number;
  /** A predecessor that was silent for longer can be replaced. */
  readonly silentMs: number;
  /** The same for a predecessor that was never heard, counted from the last confirmation by others. */
  readonly unheardMs: number;
  /** The neighbours of this peer have changed. */
  readonly moved: () => void;
}
