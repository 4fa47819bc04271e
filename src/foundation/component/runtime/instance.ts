import { assert, must } from '../../base/index.ts';
import type { AnyDefinition, CreateOptions, LifecycleState } from '../definition.ts';
import type { State } from '../state.ts';
import type { Fault, Supervision } from '../supervision.ts';
import type { AttributeValues } from './attributeValues.ts';
import { blueprintOf, planOf } from './blueprint.ts';
import {
  type Children,
  childNamed,
  childrenFrom,
  eachChild,
  listChildren,
  withChild,
  withoutChild,
} from './children.ts';
import { CompositeContent, type SetupResult } from './compositeContent.ts';
import { EventInbox } from './eventInbox.ts';
import { type Hooks, runAllHooks, runHooks } from './hooks.ts';
import { RestartHistory, recover } from './recovery.ts';
import type { Runtime } from './runtime.ts';
import { join } from './runtimeChannel.ts';
import type { RuntimeOccupation } from './runtimeOccupation.ts';
import { type Listener, type PortSide, RuntimePort } from './runtimePort.ts';
import type { TurnEnd } from './turnEnds.ts';

const escalates: Supervision = { on: 'escalate' };

/** A component at run time: its ports, children and state. Rarely used parts are created on demand. */
export class Instance {
  readonly system: Runtime;
  /** The owner; the first one if several share the component. */
  parent: Instance | undefined;
  readonly name: string;
  definition: AnyDefinition;
  init: unknown;
  readonly supervision: Supervision;
  runtimePorts: RuntimePort[];
  /** An event can be handled at once: the component is active, no work blocks it, and no older event waits. */
  isReady = false;
  #state: LifecycleState = 'passive';
  /** Number of setups. References to an earlier setup are stale. */
  generation = 0;
  /** Undefined until an attribute is set or watched. */
  attributes: AttributeValues | undefined = undefined;
  #coOwners: readonly Instance[] | undefined = undefined;
  #children: Children = undefined;
  #startHooks: Hooks = undefined;
  #stopHooks: Hooks = undefined;
  #endHooks: Hooks = undefined;
  #putOff: Pick<TurnEnd, 'generation' | 'handler'>[] | undefined = undefined;
  #eventInbox: EventInbox | undefined = undefined;
  /** The result of `setup`: how the state is transferred. */
  #carried: State<unknown> | undefined = undefined;
  #restartHistory: RestartHistory | undefined = undefined;
  #isWanted = false;

  constructor(
    system: Runtime,
    parent: Instance | undefined,
    definition: AnyDefinition,
    init: unknown,
    options: CreateOptions,
  ) {
    this.system = system;
    this.parent = parent;
    this.definition = definition;
    this.name = options.name ?? definition.name;
    this.supervision = options.supervise ?? escalates;
    this.init = init;

    const { ports } = blueprintOf(definition);
    this.runtimePorts = new Array(ports.length);
    for (let i = 0; i < ports.length; i++) this.runtimePorts[i] = new RuntimePort(this, ports[i]!);
  }

  get state(): LifecycleState {
    return this.#state;
  }

  set state(state: LifecycleState) {
    this.#state = state;
    this.system.markChanged(this);
    this.#decide();
  }

  get occupation(): RuntimeOccupation | undefined {
    return this.#eventInbox?.occupation;
  }

  get path(): string {
    return this.parent === undefined ? this.name : `${this.parent.path}/${this.name}`;
  }

  get children(): Iterable<Instance> {
    return eachChild(this.#children);
  }

  childNamed(name: string): Instance | undefined {
    return childNamed(this.#children, name);
  }

  adopt(child: Instance): void {
    this.#children = withChild(this.#children, child);
    this.system.changed();
  }

  /** All owners: several if the component is shared. */
  get owners(): readonly Instance[] {
    return [...(this.parent === undefined ? [] : [this.parent]), ...(this.#coOwners ?? [])];
  }

  /** Makes another owner's component a child of this one too. */
  share(child: Instance): void {
    assert(child.state !== 'destroyed', () => `${child.path} was killed: ${this.path} cannot share it`);
    if (child.owners.includes(this)) return;

    assert(!this.#isWithin(child), () => `${this.path} is inside ${child.path}: it cannot be its owner`);
    const isFree = this.childNamed(child.name) === undefined;
    assert(isFree, () => `${this.path}/${child.name} already exists: ${child.path} cannot be shared under that name`);
    this.adopt(child);
    child.#coOwners = [...(child.#coOwners ?? []), this];
    if (this.state === 'active') child.start();
  }

  #isWithin(other: Instance): boolean {
    return this === other || this.owners.some((owner) => owner.#isWithin(other));
  }

  /** Handles the stop of an owner. The component continues if another active owner shares it. */
  #stopFor(owner: Instance): void {
    if (this.#coOwners === undefined || !this.owners.some((one) => one !== owner && one.state === 'active'))
      this.stop();
  }

  /** Handles the removal of an owner. A shared component remains, and moves to the path of its next owner. */
  killFor(owner: Instance): void {
    if (this.#coOwners === undefined) return this.kill();

    const others = this.owners.filter((one) => one !== owner);
    if (others.length === 0) return this.kill();

    this.parent = others[0];
    this.system.roots.delete(this);
    this.#coOwners = others.slice(1);
    owner.forget(this);
  }

  onStart(hook: () => void): void {
    this.#startHooks = [...(this.#startHooks ?? []), hook];
  }

  onStop(hook: () => void): void {
    this.#stopHooks = [...(this.#stopHooks ?? []), hook];
  }

  onEnd(hook: () => void): void {
    this.#endHooks = [...(this.#endHooks ?? []), hook];
  }

  /** Runs the definition's `setup`: once for a new component, and again at each restart. */
  setUp(): void {
    this.#carried = this.system.setUp(this);
  }

  start(): void {
    this.#isWanted = true;
    if (this.state !== 'passive' || this.system.isHalted) return;

    this.state = 'active';
    this.system.changed();
    runHooks(this, 'start', this.#startHooks);
    for (const { generation, handler } of this.#putOff ?? [])
      if (generation === this.generation) this.system.deferToTurnEnd(this, handler);
    this.#putOff = undefined;
    for (const child of listChildren(this.#children)) child.start();
    this.#eventInbox?.handleBacklog();
  }

  stop(): void {
    this.#isWanted = false;
    if (this.state !== 'active') return;
    for (const child of listChildren(this.#children).toReversed()) child.#stopFor(this);
    this.state = 'passive';
    this.system.changed();
    runHooks(this, 'stop', this.#stopHooks);
  }

  kill(): void {
    if (this.state === 'destroyed') return;

    // A component whose failure escalated was active until then.
    if (this.state === 'faulty') this.abandon();
    this.stop();
    for (const child of listChildren(this.#children).toReversed()) child.killFor(this);
    this.state = 'destroyed';
    this.generation = this.system.drawGeneration();
    for (const runtimePort of this.runtimePorts) runtimePort.dissolve();
    this.#eventInbox?.dismiss();
    this.#eventInbox = undefined;
    runAllHooks(this, this.#endHooks);
    for (const owner of this.owners) owner.forget(this);
    this.system.roots.delete(this);
    this.system.changed();
  }

  forget(child: Instance): void {
    this.#children = withoutChild(this.#children, child);
    this.system.changed();
  }

  /** If the component is stopped before the end of the turn, the handler runs when it is active again. */
  deferToTurnEnd(handler: () => void): void {
    this.#putOff = [...(this.#putOff ?? []), { generation: this.generation, handler }];
  }

  /** Number of events kept until the component is active. */
  get parked(): number {
    return this.#eventInbox?.waiting ?? 0;
  }

  /** Number of further events, which were dropped. */
  get parkedDropped(): number {
    return this.#eventInbox?.dropped ?? 0;
  }

  /** Detaches a child without changing it. Returns a function that puts it back in its place. */
  release(child: Instance): () => void {
    const before = listChildren(this.#children);
    this.forget(child);
    return () => {
      this.compositeContent = childrenFrom(before);
    };
  }

  /** Sets aside everything that the component contains besides its ports. */
  setAside(): CompositeContent {
    const compositeContent = new CompositeContent(this, this.#children);
    this.compositeContent = undefined;
    return compositeContent;
  }

  /** All children, to replace them at once. */
  set compositeContent(children: Children) {
    this.#children = children;
    this.system.changed();
  }

  /** Keeps an event until the component can handle it. */
  park(listener: Listener, event: unknown): void {
    if (this.#state !== 'destroyed') this.#taking((eventInbox) => eventInbox.enqueue(listener, event));
  }

  /** Blocks the component: all events wait until this work ends. */
  occupy(occupation: RuntimeOccupation): void {
    this.#taking((eventInbox) => eventInbox.occupy(occupation));
  }

  /** The work ended: handles its result first, then the waiting events. */
  finishWork(listener: Listener, event: unknown): void {
    this.#taking((eventInbox) => eventInbox.resume(listener, event));
  }

  #taking(act: (eventInbox: EventInbox) => void): void {
    act((this.#eventInbox ??= new EventInbox(this)));
    this.#decide();
  }

  #decide(): void {
    this.isReady = this.#state === 'active' && (this.#eventInbox?.isFree ?? true);
  }

  /** Creates a runtime port that is connected to a child's provided port. */
  attach(provided: PortSide): RuntimePort {
    const runtimePort = new RuntimePort(this, planOf(provided.path, 'attached', provided.type));
    join(provided, runtimePort.outer, undefined);
    this.runtimePorts.push(runtimePort);
    return runtimePort;
  }

  /** Removes an attached runtime port. The search begins at the most recent ones. */
  detach(runtimePort: RuntimePort): void {
    const index = this.runtimePorts.lastIndexOf(runtimePort);
    if (index >= 0) this.runtimePorts.splice(index, 1);
  }

  /**
   * Handles an error in a handler of this component, or the escalated failure of a child: the owner's supervision
   * decides.
   */
  fail(fault: Fault, escalated?: Instance): void {
    if (escalated === undefined) this.system.record(fault);
    if (this.state !== 'active' && this.state !== 'passive') return;
    recover(this, fault, escalated);
  }

  /** Continues after an escalated failure that the owner chose to ignore, together with the child that caused it. */
  resume(): void {
    if (this.state !== 'faulty') return;
    this.state = 'active';
    this.system.changed();
    for (const child of listChildren(this.#children)) child.resume();
    this.#eventInbox?.handleBacklog();
  }

  /** Number of restarts within the window, including this one. */
  countRestart(withinMs: number): number {
    return (this.#restartHistory ??= new RestartHistory()).countRestart(this.system.nowMs(), withinMs);
  }

  /** Saves the current state for a restart with the last state. */
  keepState(): void {
    const carried = must(this.#carried, () => `${this.path} exports no state: return state(...) from its setup`);
    (this.#restartHistory ??= new RestartHistory()).keptState = { value: carried.dump() };
    this.system.onKeepState?.(this.path);
  }

  /**
   * Removes the children and runs the hooks, ignoring errors because the component has already failed. References to it
   * become stale.
   */
  abandon(): void {
    this.state = 'restarting';
    this.system.changed();
    this.generation = this.system.drawGeneration();
    this.#eventInbox?.dismiss();
    for (const child of listChildren(this.#children).toReversed()) child.killFor(this);
    runAllHooks(this, [...(this.#stopHooks ?? []), ...(this.#endHooks ?? [])]);
    this.#endHooks = undefined;
  }

  /**
   * Sets the component up again on the same ports: channels and waiting events remain. It starts if it should be active
   * and its owner is.
   */
  renew(withLastState: boolean): void {
    this.setUpAnew();
    const kept = this.#restartHistory?.keptState;
    if (withLastState && kept !== undefined) this.#carried?.load(kept.value);
    const { owners } = this;
    if (this.#isWanted && (owners.length === 0 || owners.some(({ state }) => state === 'active'))) this.start();
  }

  /** Runs `setup` on cleared runtime ports, and leaves the component passive. */
  setUpAnew(): void {
    this.clear();
    this.generation = this.system.drawGeneration();
    this.state = 'passive';
    this.system.changed();
    this.setUp();
  }

  /** Removes everything that a setup created in the component. Effects outside remain. */
  clear(): void {
    for (const child of listChildren(this.#children).toReversed()) child.killFor(this);
    for (const runtimePort of this.runtimePorts) {
      if (runtimePort.plan.kind === 'attached') runtimePort.disconnectAll();
      else {
        runtimePort.clearHandlers();
        runtimePort.disconnect(true);
      }
    }

    this.runtimePorts = this.runtimePorts.filter(({ plan }) => plan.kind !== 'attached');
    this.#startHooks = undefined;
    this.#stopHooks = undefined;
    this.#endHooks = undefined;
    this.#carried = undefined;
    this.attributes = this.attributes?.anew(this.definition.attributes);
  }

  /** Whether the component has no children or attached ports, within which events could be pending. */
  get isLeaf(): boolean {
    return this.#children === undefined && this.runtimePorts.every(({ plan }) => plan.kind !== 'attached');
  }

  get setupResult(): SetupResult {
    const { definition, init, state, generation, attributes, runtimePorts } = this;
    return {
      definition,
      init,
      state,
      generation,
      attributes,
      startHooks: this.#startHooks,
      stopHooks: this.#stopHooks,
      endHooks: this.#endHooks,
      carried: this.#carried,
      handlers: runtimePorts.map((runtimePort) => runtimePort.handlers),
    };
  }

  set setupResult(setupResult: SetupResult) {
    this.system.changed();
    this.definition = setupResult.definition;
    this.init = setupResult.init;
    this.state = setupResult.state;
    this.generation = setupResult.generation;
    this.attributes = setupResult.attributes;
    this.#startHooks = setupResult.startHooks;
    this.#stopHooks = setupResult.stopHooks;
    this.#endHooks = setupResult.endHooks;
    this.#carried = setupResult.carried;
    for (const [i, runtimePort] of this.runtimePorts.entries()) runtimePort.handlers = setupResult.handlers[i]!;
  }

  /** Completes a replacement: ends what the old setup created, then starts the new one if the old one was active. */
  commitReplacement(before: SetupResult): void {
    // The saved state has the format of the old definition.
    if (this.#restartHistory?.keptState !== undefined)
      this.#restartHistory.keptState = this.#carried && { value: this.#carried.dump() };
    if (before.state === 'active') runAllHooks(this, before.stopHooks);
    runAllHooks(this, before.endHooks);
    if (before.state === 'active') this.start();
  }
}
