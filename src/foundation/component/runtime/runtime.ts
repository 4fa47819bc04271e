import type { State } from '../state.ts';
import type { Fault } from '../supervision.ts';
import type { Instance } from './instance.ts';
import type { RuntimeChannel } from './runtimeChannel.ts';
import type { Listener } from './runtimePort.ts';

/** The services that running components need from their system. */
export interface Runtime {
  readonly onKeepState: ((path: string) => void) | undefined;
  /** Components without an owner. */
  readonly roots: Set<Instance>;
  /** A fault reached the root: no more events are handled. */
  readonly isHalted: boolean;
  /** A reconfiguration waits until the current handler returns. */
  readonly isAboutToChange: boolean;
  /** Channels that kept events sent by the current reconfiguration; one item for each event. */
  readonly keptByChange: RuntimeChannel[] | undefined;
  nowMs(): number;
  /** Calls `run` after `delayMs`, unless the system has halted by then. */
  after(delayMs: number, run: () => void): void;
  /** Returns a number that this system has not assigned before. */
  drawGeneration(): number;
  /** Calls the `setup` of the component's definition. */
  setUp(instance: Instance): State<unknown> | undefined;
  enqueue(listener: Listener, event: unknown): void;
  /** Puts an event before all others. */
  enqueueFirst(listener: Listener, event: unknown): void;
  /** Handles an event at once. An error is a fault of the listener's component. */
  handle(listener: Listener, event: unknown): void;
  deferToTurnEnd(instance: Instance, handler: () => void): void;
  /** Marks a component as changed; without one, any component may have changed. */
  markChanged(instance: Instance | undefined): void;
  /** Components, channels, a state or an attribute changed. */
  changed(): void;
  /** Reports a fault, even if supervision handles it. */
  record(fault: Fault): void;
  /** Stops the system, because a fault reached the root. */
  halt(fault: Fault): void;
  /** Number of events in the ready queue for each component that has any. */
  countWaiting(): ReadonlyMap<Instance, number>;
  /** Number of handlers that these components have registered for the end of the turn. */
  countTurnEnd(instances: ReadonlySet<Instance>): number;
  /** Average number of events that a component handled per second; undefined if rates are not observed. */
  rateOf(instance: Instance): number | undefined;
}
