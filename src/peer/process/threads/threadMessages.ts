import type { FileBudget } from '../../../foundation/world/real/index.ts';
import type { CheckedOptions } from '../core/options.ts';
import type { EndReason } from '../core/startupStatus.ts';

/** Initial data of a peer thread. */
export interface ThreadInit {
  readonly options: CheckedOptions;
  readonly budget: FileBudget;
}

/** Messages from the main thread to a peer thread. */
export type ThreadCommand = { readonly kind: 'leave' | 'stop' | 'drain' | 'undoDrain' };

/** Messages from a peer thread to the main thread. `refused` and `ended` are the last ones. */
export type ThreadEvent =
  | { readonly kind: 'progress'; readonly text: string }
  | { readonly kind: 'ready'; readonly address: string; readonly redis: string; readonly http: string }
  | { readonly kind: 'refused'; readonly reason: string }
  | { readonly kind: 'notYetLeft' }
  | { readonly kind: 'ended'; readonly endReason: EndReason };
