import type { Result } from '../base/index.ts';
import type { Attributes } from './attribute.ts';
import type { Context } from './context.ts';
import type { AnyDefinition, CreateOptions, Definition, Handle } from './definition.ts';
import { defaultDrainMs, eventsPerCheck, turnMs } from './limits.ts';
import type { Ports } from './port.ts';
import { Drain, PendingDrains } from './reconfiguration/drain.ts';
import { type MakeChange, type ReconfigureOptions, reconfigure } from './reconfiguration/reconfiguration.ts';
import { type ChronicleEntry, ReconfigurationLog } from './reconfiguration/reconfigurationLog.ts';
import { Graph } from './reflection/graph.ts';
import type { GraphNode } from './reflection/graphNode.ts';
import { type InventoryEntry, inventoryOf } from './reflection/inventory.ts';
import { type Observer, Observers } from './reflection/observers.ts';
import { type Path, pathOf } from './reflection/path.ts';
import { instancesOf, nodesAt, type Query, RuntimeQuery } from './reflection/query.ts';
import { setAttributesAt } from './reflection/setAttributes.ts';
import { create, instanceBehind } from './runtime/create.ts';
import type { Instance } from './runtime/instance.ts';
import { ReadyQueue } from './runtime/queue.ts';
import type { RuntimeChannel } from './runtime/runtimeChannel.ts';
import { RuntimeContext } from './runtime/runtimeContext.ts';
import type { Listener } from './runtime/runtimePort.ts';
import { type TurnEnd, TurnEnds } from './runtime/turnEnds.ts';
import type { State } from './state.ts';
import type { Fault } from './supervision.ts';

/** The environment that a system needs: a clock and timers. */
export interface Scheduler {
  /** A monotonic clock, in milliseconds. */
  nowMs(): number;
  /** Calls `run` once, soon, but not before this call has returned. */
  wake(run: () => void): void;
  /** Calls `run` once, after `delayMs` or later. */
  after(delayMs: number, run: () => void): void;
}

/** The scheduler of a system, and the callbacks for its faults. */
export interface SystemOptions {
  readonly scheduler: Scheduler;
  /** Called for each fault, even if supervision handles it. */
  readonly onFault?: (fault: Fault) => void;
  /** First number that this system assigns, to keep its numbers distinct from those of systems in other threads. */
  readonly numbersFrom?: number;
  /** Called with the path of a component that has called `keepState`, for example to store its state. */
  readonly onKeepState?: (path: string) => void;
  /** Called when a fault reaches the root. The system handles no more events. */
  readonly onHalt?: (fault: Fault) => void;
}

/**
 * Runs components in one thread with one ready queue. Each handler runs to completion. A *turn* handles events until
 * none is left, then runs the handlers for the end of the turn, then handles what those emitted.
 */
export class System {
  readonly #options: SystemOptions;
  readonly #ready = new ReadyQueue();
  #turnEnd = new TurnEnds();
  /** The list emptied last, kept for reuse. */
  #spareTurnEnd = new TurnEnds();
  #isAwake = false;
  #halted: Fault | undefined = undefined;
  #isRunning = false;
  #eventsHandled = 0;
  #lastGeneration: number;
  /** Smaller than usual while a change waits for the current handler to return. */
  #batchMax = eventsPerCheck;
  readonly #changes: (() => void)[] = [];
  /** One function for all wake-ups, so that a scheduler can recognize it. */
  readonly #runOnce = (): void => this.run();
  /** @internal Components without an owner. */
  readonly roots = new Set<Instance>();
  #observers: Observers | undefined = undefined;
  /** Reconfigurations that wait until their components are drained. */
  #pendingDrains: PendingDrains | undefined = undefined;
  /** @internal */
  readonly reconfigurationLogs = new ReconfigurationLog();
  /** @internal Channels that kept events sent by the current change; one item for each event. */
  keptByChange: RuntimeChannel[] | undefined = undefined;

  constructor(options: SystemOptions) {
    this.#options = options;
    this.#lastGeneration = options.numbersFrom ?? 0;
  }

  /** @internal */
  get onKeepState(): SystemOptions['onKeepState'] {
    return this.#options.onKeepState;
  }

  /** Number of events handled since the start. */
  get eventsHandled(): number {
    return this.#eventsHandled;
  }

  /** The fault that reached the root and halted the system, if any. */
  get halted(): Fault | undefined {
    return this.#halted;
  }

  get isHalted(): boolean {
    return this.#halted !== undefined;
  }

  /** Creates a component without an owner. It is passive until it is started. */
  create<P extends Ports, R extends Ports, I, S, A extends Attributes>(
    definition: Definition<P, R, I, S, A>,
    ...[init, options]: I extends void
      ? [init?: undefined, options?: CreateOptions]
      : [init: I, options?: CreateOptions]
  ): Handle<P, R, S, A> {
    const handle = create(this, undefined, definition as unknown as AnyDefinition, init, options ?? {});
    return handle as unknown as Handle<P, R, S, A>;
  }

  /**
   * Changes the structure atomically, between two events: at once if no turn is running, otherwise after the current
   * handler returns. If components must be drained first, the change happens at the end of the turn in which they
   * became idle.
   */
  reconfigure(make: MakeChange, options: ReconfigureOptions = {}): void {
    const { drain = [], drainMs = defaultDrainMs } = options;
    if (drain.length === 0) this.#changeSoon(() => reconfigure(this, make, options, undefined));
    else
      this.#changeSoon(() => this.#drain(new Drain(this, drain.map(instanceBehind), drainMs), drainMs, make, options));
  }

  /** The results of the last reconfigurations, the oldest first. */
  get chronicle(): readonly ChronicleEntry[] {
    return this.reconfigurationLogs.entries;
  }

  #changeSoon(change: () => void): void {
    this.#changes.push(change);
    this.#batchMax = 0;
    if (!this.#isRunning) this.#change();
  }

  #drain(drain: Drain, drainMs: number, make: MakeChange, options: ReconfigureOptions): void {
    if (drain.isDrained) return reconfigure(this, make, options, drain);
    const pendingDrains = (this.#pendingDrains ??= new PendingDrains());
    pendingDrains.add(drain, () => reconfigure(this, make, options, drain));
    this.after(drainMs, () => pendingDrains.expire(drain));
  }

  /**
   * The current components with their ports, channels and attributes. Read the graph at once, and request a new one
   * later.
   */
  graph(): Graph {
    return new Graph(this);
  }

  /**
   * Finds components by their definition, as typed handles, or nodes of the graph by a path such as
   * `//cell[@leader=true]`.
   */
  query<P extends Ports, R extends Ports, I, S, A extends Attributes>(
    definition: Definition<P, R, I, S, A>,
  ): Query<Handle<P, R, S, A>>;
  query(path: string | Path): Query<GraphNode>;
  query(what: string | Path | object): unknown {
    if (typeof what === 'string') return this.query(pathOf(what));
    if ('kind' in what) return new RuntimeQuery(this, nodesAt(this, what as Path));
    return new RuntimeQuery(this, instancesOf(this, what as AnyDefinition));
  }

  /** The running components with their versions, and the components that each communicates with, as plain data. */
  inventory(): readonly InventoryEntry[] {
    return inventoryOf(this.roots);
  }

  /**
   * Sets all attributes that a path finds, as in `//store/@max`. If one refuses the value, none is set and the error
   * says why. For callers that have a text and no handle: an operator, a policy, another peer.
   */
  set(path: string | Path, value: unknown): Result<number, string> {
    return setAttributesAt(this.graph(), path, value);
  }

  /**
   * Counts events by component from now on, for `eventsPerSecond` of the graph. Returns a function that ends this.
   * Counting has a small cost.
   */
  observe(): () => void {
    return this.#ensureObservers().observe(this.nowMs());
  }

  /** Handles events until none is left or the time limit of a turn is reached. Then it schedules the rest. */
  run(): void {
    this.#isAwake = false;
    this.#isRunning = true;

    const started = this.#options.scheduler.nowMs();
    while (this.#halted === undefined && this.#advance()) {
      if (this.#options.scheduler.nowMs() - started >= turnMs) break;
    }

    this.#isRunning = false;
    if (this.#halted !== undefined) return;

    try {
      this.#pendingDrains?.endDue();
      this.#observers?.refresh();
    } finally {
      if (this.#ready.length > 0 || this.#turnEnd.length > 0 || this.#changes.length > 0) this.#wake();
    }
  }

  /** Runs a part of a turn. Returns false if nothing is left to do. */
  #advance(): boolean {
    if (this.#changes.length > 0) this.#change();
    if (this.#observers?.isObserved ? this.#handleCounted(this.#observers) : this.#handleSome()) return true;
    if (this.#turnEnd.length === 0) return false;
    this.#runTurnEnd();
    return true;
  }

  /**
   * Applies the waiting change. Handlers for the end of the turn run first, because a changed component could not run
   * them any more.
   */
  #change(): void {
    if (this.#turnEnd.length > 0) this.#runTurnEndEarly();
    this.#batchMax = eventsPerCheck;
    for (const change of this.#changes.splice(0)) change();
  }

  /** @internal */
  observer(observer: Observer): () => void {
    const end = this.#ensureObservers().add(observer);
    this.changed();
    return end;
  }

  #ensureObservers(): Observers {
    return (this.#observers ??= new Observers(() => {
      this.#observers = undefined;
    }));
  }

  /** @internal Marks a component as changed; without one, any component may have changed. */
  markChanged(instance: Instance | undefined): void {
    if (this.#observers === undefined) return;
    this.#observers.touch(instance);
    this.changed();
  }

  /** @internal Components, channels, a state or an attribute changed. Observers are informed at the end of the turn. */
  changed(): void {
    if (this.#observers === undefined || this.#observers.isStale) return;
    this.#observers.isStale = true;
    if (!this.#isAwake) this.#wake();
  }

  /** @internal */
  countWaiting(): ReadonlyMap<Instance, number> {
    const counts = new Map<Instance, number>();
    this.#ready.eachListener(({ component }) => counts.set(component, (counts.get(component) ?? 0) + 1));
    return counts;
  }

  /** @internal */
  get isAboutToChange(): boolean {
    return this.#changes.length > 0;
  }

  /** @internal Number of handlers that these components have registered for the end of the turn. */
  countTurnEnd(instances: ReadonlySet<Instance>): number {
    return this.#turnEnd.countOf(instances);
  }

  /** @internal */
  countEvents(): number {
    return this.#ready.length;
  }

  /** @internal */
  dropEventsAfter(count: number): void {
    this.#ready.dropAfter(count);
  }

  /** @internal */
  rateOf(instance: Instance): number | undefined {
    return this.#observers?.rateOf(instance, this.nowMs());
  }

  /** @internal */
  drawGeneration(): number {
    return ++this.#lastGeneration;
  }

  /** @internal */
  setUp(instance: Instance): State<unknown> | undefined {
    const { definition, init } = instance;
    return definition.setup(new RuntimeContext(instance) as unknown as Context<Ports, Ports>, init) ?? undefined;
  }

  /** @internal */
  enqueue(listener: Listener, event: unknown): void {
    this.#ready.push(listener, event);
    if (!this.#isAwake) this.#wake();
  }

  /** @internal Puts an event before all others. */
  enqueueFirst(listener: Listener, event: unknown): void {
    this.#ready.unshift(listener, event);
    if (!this.#isAwake) this.#wake();
  }

  /** @internal */
  handle(listener: Listener, event: unknown): void {
    this.#eventsHandled++;
    try {
      listener.run(event);
    } catch (error) {
      const { component, name } = listener;
      component.fail({ path: component.path, event: name, payload: event, error });
    }
  }

  /** @internal */
  deferToTurnEnd(instance: Instance, handler: () => void): void {
    this.#turnEnd.push({ instance, generation: instance.generation, handler });
    if (!this.#isAwake) this.#wake();
  }

  /** @internal */
  record(fault: Fault): void {
    this.#options.onFault?.(fault);
  }

  /** @internal */
  halt(fault: Fault): void {
    if (this.#halted !== undefined) return;
    this.#halted = fault;
    this.#options.onHalt?.(fault);
  }

  /** @internal */
  nowMs(): number {
    return this.#options.scheduler.nowMs();
  }

  /** @internal */
  after(delayMs: number, run: () => void): void {
    this.#options.scheduler.after(delayMs, () => {
      if (!this.isHalted) run();
    });
  }

  #wake(): void {
    this.#isAwake = true;
    this.#options.scheduler.wake(this.#runOnce);
  }

  /** While event rates are observed, each event is a batch of its own, so that every event is counted. */
  #handleCounted(observers: Observers): boolean {
    for (let i = 0; i < eventsPerCheck && this.#changes.length === 0; i++) {
      const { listener } = this.#ready;
      if (listener !== undefined) observers.count(listener);
      this.#batchMax = 1;
      if (!this.#handleSome()) break;
    }
    if (this.#changes.length === 0) this.#batchMax = eventsPerCheck;
    return this.#ready.length > 0;
  }

  /** Handles a batch of events. Returns false if the queue is empty. */
  #handleSome(): boolean {
    // During a turn no wake-up is needed: the turn handles everything that its own handlers enqueue.
    this.#isAwake = true;
    const ready = this.#ready;
    for (let i = 0; i < this.#batchMax; i++) {
      const { listener, event } = ready;
      if (listener === undefined) {
        this.#isAwake = false;
        return false;
      }

      ready.advance();
      const { component } = listener;
      if (component.isReady) this.handle(listener, event);
      else component.park(listener, event);
      if (this.#halted !== undefined) return true;
    }

    this.#isAwake = false;
    return true;
  }

  /** Also runs between turns, when a wake-up may already be scheduled. */
  #runTurnEndEarly(): void {
    const isAwake = this.#isAwake;
    const isRunning = this.#isRunning;
    this.#isRunning = true;
    this.#runTurnEnd();
    this.#isRunning = isRunning;
    this.#isAwake = isAwake;
  }

  #runTurnEnd(): void {
    this.#isAwake = true;
    const due = this.#turnEnd;
    this.#turnEnd = this.#spareTurnEnd;
    due.empty(endTurn);
    this.#spareTurnEnd = due;
    this.#isAwake = false;
  }
}

function endTurn({ instance, generation, handler }: TurnEnd): void {
  if (instance.generation !== generation || instance.system.isHalted) return;
  if (instance.state === 'passive') return instance.deferToTurnEnd(handler);
  if (!instance.isReady) {
    const later = (): void => (instance.generation === generation ? handler() : undefined);
    return instance.park({ component: instance, name: 'turn end', run: later }, undefined);
  }
  try {
    handler();
  } catch (error) {
    instance.fail({ path: instance.path, event: 'turn end', error });
  }
}
