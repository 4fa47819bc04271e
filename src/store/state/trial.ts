import type { Key } from '../../foundation/base/index.ts';
import type { ElementTrial } from './collections/elements.ts';
import type { Cause } from './commands/causes.ts';
import type { Item } from './item.ts';

/** Takes the changes of a trial in place of the change feeds. Without `item` the key was deleted. */
export interface ChangeRecorder {
  add(key: Key, item: Item | undefined, cause: Cause, isNew: boolean): void;
}

/** The writes of a trial that has ended, and that are still in place. */
export interface Trial {
  /** The keys that it has written, with their items before it. */
  readonly oldItems: ReadonlyMap<Key, Item | undefined>;
  readonly elements: ElementTrial;
  revert(): void;
}

/** The log time of a trial, a version below all that it gives, and the receiver of its changes. */
export interface Speculation {
  readonly timeMs: number;
  readonly afterVersion: number;
  readonly recorder: ChangeRecorder;
}
