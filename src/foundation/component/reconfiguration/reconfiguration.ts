import { failure, type Result, success } from '../../base/index.ts';
import type { Attribute, Attributes } from '../attribute.ts';
import type { Channel, ConnectOptions } from '../channel.ts';
import type { AnyHandle, CreateOptions, Definition, Handle } from '../definition.ts';
import type { AnyPort, Outside, Ports } from '../port.ts';
import { Graph } from '../reflection/graph.ts';
import type { Runtime } from '../runtime/runtime.ts';
import type { RuntimeChannel } from '../runtime/runtimeChannel.ts';
import type { Drain } from './drain.ts';
import type { Packed } from './packing.ts';
import type { ReconfigurationLog } from './reconfigurationLog.ts';
import { Transaction } from './transaction.ts';

/** If the new state differs from the old one and no upgrade connects them, a `migrate` function is required. */
type Migration<S, T, F> = [S] extends [T | F]
  ? { readonly migrate?: (state: S) => T }
  : { readonly migrate: (state: S) => T };
type Start<I> = I extends void ? { readonly init?: undefined } : { readonly init: I };
type Optional<T> = Record<never, never> extends T ? [options?: T] : [options: T];

/** The steps of a reconfiguration. Each takes effect at once, and is undone if a later one fails. */
export interface Change {
  /** Creates a child of `owner`. It starts when the whole change succeeded, if its owner is active. */
  add<P extends Ports, R extends Ports, I, S, A extends Attributes>(
    owner: AnyHandle,
    definition: Definition<P, R, I, S, A>,
    ...rest: I extends void ? [init?: undefined, options?: CreateOptions] : [init: I, options?: CreateOptions]
  ): Handle<P, R, S, A>;
  /** Disconnects a component and kills it with its children. It must have no pending events: see `drain`. */
  remove(component: AnyHandle): void;
  /**
   * Replaces a component by another definition with the same ports, and transfers the state if both support it. The
   * handle, the channels and pending events at the ports remain valid. References and timers of the old instance do
   * not. A component with children must be drained first.
   */
  replace<P extends Ports, R extends Ports, S, A extends Attributes, I, T, B extends Attributes, F>(
    old: Handle<P, R, S, A>,
    definition: Definition<P, R, I, T, B, F>,
    ...options: Optional<Migration<S, T, F> & Start<I>>
  ): void;
  /** Removes a component and returns it as data, with its state and attributes. It must have no pending events. */
  pack<P extends Ports, R extends Ports, S, A extends Attributes>(component: Handle<P, R, S, A>): Packed<S>;
  /**
   * Creates a child of `owner` that continues from a packed component of this system or another. Upgrades convert the
   * state of an earlier version. Validate packed data from outside first.
   */
  unpack<P extends Ports, R extends Ports, I, T, A extends Attributes, F>(
    owner: AnyHandle,
    definition: Definition<P, R, I, T, A, F>,
    packed: Packed<NoInfer<T | F>>,
    ...rest: I extends void ? [init?: undefined, options?: CreateOptions] : [init: I, options?: CreateOptions]
  ): Handle<P, R, T, A>;
  /** Sets an attribute. Watchers are informed when the whole change succeeded. */
  set<T>(attribute: Attribute<T>, value: NoInfer<T>): void;
  connect<P extends AnyPort>(
    provided: Outside<P, '+'>,
    required: Outside<NoInfer<P>, '-'>,
    options?: ConnectOptions<NoInfer<P>>,
  ): Channel<P>;
  /** Removes a channel with the events that it keeps. With `into`, those events move to another channel. */
  disconnect<P>(channel: Channel<P>, options?: { readonly into?: Channel<NoInfer<P>> }): void;
  /** Connects one end of a channel to another port, which receives the events that the channel keeps. */
  plug<P>(channel: Channel<P>, port: Outside<NoInfer<P>, '+'> | Outside<NoInfer<P>, '-'>): void;
}

/** The steps of a reconfiguration, and how long it paused the system. */
export interface Reconfigured {
  /** A description of each step, in order. */
  readonly steps: readonly string[];
  /** How long the system handled no events because of it. */
  readonly pauseMs: number;
}

/** The requester, the components to drain first, and a check of the result. */
export interface ReconfigureOptions {
  /** The requester, for the reconfiguration log. */
  readonly by?: string;
  /**
   * Components to drain first. They handle their pending events while their channels to other components keep new ones.
   * The change is made when they are idle, and then the channels deliver the kept events.
   */
  readonly drain?: readonly AnyHandle[];
  /** Time limit for draining. If it is exceeded, the change is not made. */
  readonly drainMs?: number;
  /** Checks the planned graph. If it returns a sentence, the change is undone and fails with that reason. */
  readonly check?: (planned: Graph) => string | undefined;
  /** Makes the change, checks it and undoes it. */
  readonly dryRun?: boolean;
  /** Called with the result. A failure contains the reason, and means that nothing was changed. */
  readonly done?: (outcome: Result<Reconfigured, string>) => void;
}

/** Makes the change step by step. It is called once. If it throws, all steps are undone. */
export type MakeChange = (tx: Change) => void;

/** The system that a reconfiguration changes. */
export interface ReconfigurationHost extends Runtime {
  readonly reconfigurationLogs: ReconfigurationLog;
  keptByChange: RuntimeChannel[] | undefined;
  /** Number of events in the ready queue. */
  countEvents(): number;
  /** Removes all events from the ready queue after the first `count`. */
  dropEventsAfter(count: number): void;
}

/** Makes a change atomically. The system handles no events meanwhile. */
export function reconfigure(
  system: ReconfigurationHost,
  make: MakeChange,
  options: ReconfigureOptions,
  drain: Drain | undefined,
): void {
  const startedMs = system.nowMs();
  const heldEvents = drain?.heldEvents ?? 0;
  const tx = new Transaction(drain?.instances ?? new Set());
  const events = system.countEvents();
  const isLate = drain !== undefined && !drain.isDrained;
  const kept: RuntimeChannel[] = [];
  system.keptByChange = kept;

  const reason = isLate ? drain.refusal : attempt(system, tx, make, options.check);
  system.keptByChange = undefined;
  if (reason === undefined && options.dryRun !== true) tx.settle();
  else {
    // Events sent by setups that are undone must not be delivered.
    system.dropEventsAfter(events);
    for (const channel of kept) channel.forgetLast();
    tx.undo();
  }

  drain?.end();
  const { steps, carriedEvents } = tx;
  const pauseMs = system.nowMs() - startedMs;
  system.reconfigurationLogs.add({
    by: options.by ?? '',
    atMs: system.nowMs(),
    outcome: outcomeOf(reason, options),
    reason,
    steps,
    pauseMs,
    drainedMs: (drain?.lastedMs ?? pauseMs) - pauseMs,
    heldEvents,
    carriedEvents,
  });
  options.done?.(reason === undefined ? success({ steps, pauseMs }) : failure(reason));
}

function outcomeOf(reason: string | undefined, { dryRun }: ReconfigureOptions): 'done' | 'dry run' | 'refused' {
  if (reason !== undefined) return 'refused';
  return dryRun === true ? 'dry run' : 'done';
}

/** Returns why the change fails: the sentence of the check, or the error that was thrown. */
function attempt(
  system: Runtime,
  tx: Transaction,
  make: MakeChange,
  check: ReconfigureOptions['check'],
): string | undefined {
  try {
    make(tx as unknown as Change);
    return check?.(new Graph(system));
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}
