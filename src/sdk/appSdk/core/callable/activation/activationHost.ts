import type { Key } from '../../../../../foundation/base/index.ts';
import type { ComponentTree } from '../componentTree.ts';
import type { RangeKeys } from '../keys.ts';
import type { Outbox } from '../outbox.ts';
import type { Offer } from '../placement/ringView.ts';
import type { CallableProgram } from '../program.ts';
import type { Services } from '../services.ts';
import type { TimerIndex } from '../timerIndex.ts';

/** A component with time limits to check. */
export interface BusyComponent {
  readonly isIdle: boolean;
  tick(nowMs: number): void;
}

/** The type of an awake component. */
export interface TypeHost {
  readonly name: string;
  readonly services: Services;
  readonly program: CallableProgram;
  readonly tree: ComponentTree;
  /** Whether timers may wake further components. */
  readonly hasRoom: boolean;
  onBusy(component: BusyComponent): void;
  /** Reports a lasting failure to the operator. */
  onProblem(text: string): void;
  /** Moves the range of a name to an instance of another release. Returns false if none is capable. */
  moveToCapable(name: string, isCapable: (offer: Offer) => boolean, reason: string): boolean;
}

/** The range of an awake component. */
export interface ActivationHost {
  readonly type: TypeHost;
  readonly keys: RangeKeys;
  /** The check that this instance still owns the range. */
  readonly fence: { readonly key: Key; readonly version: number };
  readonly outbox: Outbox;
  readonly timers: TimerIndex;
  readonly isMoving: boolean;
  load: number;
  nextStamp(): string;
  onAsleep(name: string): void;
  /** Gives the range up, and stops its components. */
  close(): void;
}
